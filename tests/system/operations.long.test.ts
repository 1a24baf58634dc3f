import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { createSystemClient, type SystemClient } from './client.ts';
import { type Cluster, startCluster } from './cluster.ts';
import { freeClusterPorts } from './ports.ts';
import { portFlags } from './service-flags.ts';
import { shopTrace } from './shop-trace.ts';
import { until } from './until.ts';

let dir: string;
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), 'signaldb-system-'));
});
afterAll(() => rmSync(dir, { recursive: true, force: true }));

const sharedFile = `
log: { level: info }
store: { region: eu-west-1 }
auth: { bearerLifetimeMs: 60000 }
controlPlane: { address: "grpc://127.0.0.1:1" } # flags say where it is
acceptor: { requestBytesMax: 1000000 }
writer: { host: "::1" }
querier: { sqlTenantsMax: 2 }
router: { searchLimitMax: 50 }
flowctl: { leaseMs: 3000 }
`;

describe('five services that share a configuration file and an environment', () => {
  let cluster: Cluster;
  let client: SystemClient;
  beforeAll(async () => {
    writeFileSync(join(dir, 'signaldb.yaml'), sharedFile);
    cluster = await startCluster({
      dir,
      ports: 'free',
      flags: { writer: ['--writer-host', '::1'], router: ['--router-stop-delay-ms', '2000'] },
      environment: () => ({
        SIGNALDB_CONFIG: 'signaldb.yaml',
        SIGNALDB_ROUTER_TAGS_MAX: '7',
        SIGNALDB_STORE_SECRET_KEY: 'x',
      }),
    });
    await cluster.ready();
    client = createSystemClient({ ports: cluster.ports });
  });
  afterAll(async () => {
    await client?.close();
    await cluster?.stop();
  });

  it('reach a writer that listens on an IPv6 address', async () => {
    const { request, traceId } = shopTrace();
    await client.sendTracesGrpc(request);
    expect((await client.tempo(`/api/traces/${traceId}`)).status).toBe(200);
  });

  it('stop a router only after load balancers could notice', async () => {
    const router = cluster.process('router');
    router.signal('SIGTERM');
    const isReady = async () => (await fetch(`http://127.0.0.1:${cluster.ports.ops.router}/readyz`)).ok;
    await until(isReady, (ready) => !ready);
    expect((await client.tempo('/api/search?limit=1')).status).toBe(200);
    expect(await router.exited).toBe(0);
  });
});

it.each(['SIGTERM', 'SIGKILL'] as const)(
  'a server ends with the npm start that gets %s',
  async (signal) => {
    const ports = await freeClusterPorts();
    const flags = [
      ...(['acceptor', 'router', 'flowctl'] as const).flatMap((service) => portFlags(service, ports, '127.0.0.1')),
      ...['--ops-port', String(ports.ops.acceptor), '--data-dir', join(dir, signal)],
    ];
    // Starts npm as from a terminal. The tests run under npm, which has added a wrapper around node to the PATH.
    const path = (process.env.PATH ?? '').split(delimiter).filter((folder) => !folder.includes('node_modules'));
    const env = { HOME: process.env.HOME, PATH: path.join(delimiter) };
    const cwd = join(import.meta.dirname, '../..');
    const npm = spawn('npm', ['start', '--', ...flags], { cwd, env, stdio: 'ignore' });
    const answers = () =>
      fetch(`http://127.0.0.1:${ports.ops.acceptor}/readyz`).then(
        ({ ok }) => ok,
        () => undefined,
      );
    await until(answers, (ready) => ready === true, 60_000);
    const server = Number(readFileSync(join(dir, signal, 'lock.pid'), 'utf8'));
    npm.kill(signal);
    await once(npm, 'exit');
    try {
      await until(answers, (ready) => ready === undefined);
    } catch (error) {
      process.kill(server, 'SIGKILL');
      throw error;
    }
  },
  90_000,
);
