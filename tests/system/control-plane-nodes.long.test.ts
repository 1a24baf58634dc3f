import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { connectFlight } from '@signaldb/flight';
import { createSystemClient, type SystemClient } from './client.ts';
import { type Cluster, type ProcessName, startCluster } from './cluster.ts';
import { programOf } from './programs.ts';
import { shopTrace } from './shop-trace.ts';
import { isShort } from './short-form.ts';
import { firstAnswer, until } from './until.ts';

const flowctlProgram = programOf('flowctl');
const names: readonly ProcessName[] = ['flowctl', 'flowctl-2', 'flowctl-3'];

/**
 * The three nodes of the control plane fail one after the other. Nothing may stop for long, and no data may be lost.
 */
describe('a control plane on three nodes', () => {
  let dir: string;
  let cluster: Cluster;
  let user: SystemClient;
  const acknowledged = new Set<string>();
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'signaldb-nodes-'));
    cluster = await startCluster({ dir, ports: 'free', isPatient: true, controlPlanes: 3 });
    await cluster.ready();
    user = createSystemClient({ ports: cluster.ports });
  });
  afterAll(async () => {
    await user?.close();
    await cluster?.stop('SIGKILL');
    rmSync(dir, { recursive: true, force: true });
  });

  /** The node whose own metrics say that it serves the control plane. */
  async function leader(): Promise<ProcessName> {
    const running = names.filter((name) => cluster.process(name).running);
    const metrics = async (name: ProcessName) => {
      const url = `http://127.0.0.1:${cluster.portsOf(name).ops.flowctl}/metrics`;
      return fetch(url).then(
        (response) => response.text(),
        () => '',
      );
    };
    const found = await until(
      async () => {
        const texts = await Promise.all(running.map(metrics));
        return running.filter((_, i) => /^signaldb_flowctl_leader(\{.*\})? 1$/m.test(texts[i]!));
      },
      ({ length }) => length === 1,
    );
    return found[0]!;
  }

  async function write(): Promise<void> {
    const { traceId, request } = shopTrace();
    await user.sendTracesGrpc(request);
    acknowledged.add(traceId);
  }

  /** SQL answers only if nothing is missing, and needs the control plane to know that. */
  async function expectAll(): Promise<void> {
    const rows = await firstAnswer(() => user.sql('SELECT trace_id, count(*) AS spans FROM traces GROUP BY 1'));
    expect(rows.map(({ trace_id: id, spans }) => `${id} ${spans}`).sort()).toEqual(
      [...acknowledged].map((id) => `${id} 3`).sort(),
    );
  }

  it('serves through every node', async () => {
    await write();
    await expectAll();
    for (const name of names) {
      const { flowctlHttp } = cluster.portsOf(name);
      // A query can see the rows before their table exists.
      await firstAnswer(async () => {
        const response = await fetch(`http://127.0.0.1:${flowctlHttp}/v1/namespaces`);
        expect(await response.json()).toEqual({ namespaces: [['default']] });
      });
    }
  });

  it('goes on when the node that serves it is killed, and takes it back without its disk', async () => {
    for (let round = 0; round < (isShort ? 1 : 3); round++) {
      const lost = await leader();
      await cluster.process(lost).kill('SIGKILL');
      await write();
      await expectAll();
      expect(await leader()).not.toBe(lost);
      rmSync(cluster.dataDirOf(lost), { recursive: true });
      cluster.process(lost).start();
      await cluster.process(lost).ready();
      await write();
      await expectAll();
    }
  });

  it('hands over in order', async () => {
    const former = await leader();
    await cluster.process(former).kill('SIGTERM');
    await write();
    await expectAll();
    cluster.process(former).start();
    await cluster.process(former).ready();
    await expectAll();
  });
});

it('turns one node into three, and goes back to one from what a single node has', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-nodes-'));
  const acknowledged: string[] = [];
  const use = async (controlPlanes: number, check: (cluster: Cluster, user: SystemClient) => Promise<void>) => {
    const cluster = await startCluster({ dir, ports: 'free', isPatient: true, controlPlanes });
    const user = createSystemClient({ ports: cluster.ports });
    try {
      await cluster.ready();
      const { traceId, request } = shopTrace();
      await user.sendTracesGrpc(request);
      acknowledged.push(traceId);
      const rows = await until(
        () => user.sql('SELECT DISTINCT trace_id FROM traces').catch(() => []),
        ({ length }) => length > 0,
      );
      expect(rows.map(({ trace_id: id }) => id).sort()).toEqual([...acknowledged].sort());
      await check(cluster, user);
    } finally {
      await user.close();
      await cluster.stop();
    }
  };
  try {
    await use(1, async () => {});
    await use(3, async (cluster) => {
      for (const name of names) expect(cluster.process(name).running).toBe(true);
    });
    if (!isShort) await use(3, async () => {});
    const restore = (...args: string[]) =>
      execFileSync(process.execPath, [flowctlProgram, 'restore', ...args], { encoding: 'utf8' });
    rmSync(join(dir, 'flowctl'), { recursive: true });
    renameSync(join(dir, 'flowctl-2'), join(dir, 'flowctl'));
    const printed = restore('--data-dir', join(dir, 'flowctl'), '--store-url', join(dir, 'warehouse'), '--apply');
    expect(printed).toContain('delete their data directories');
    await use(1, async () => {});
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
});

it('replicates with TLS and authentication only among its own nodes', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-nodes-'));
  const certificate = join(import.meta.dirname, '../../packages/grpc/src/testdata/localhost');
  const tls = ['--tls-cert-file', `${certificate}.crt`, '--tls-key-file', `${certificate}.key`];
  const cluster = await startCluster({
    dir,
    ports: 'free',
    isPatient: true,
    controlPlanes: 3,
    without: ['writer', 'acceptor', 'querier', 'router'],
    auth: { tokens: [{ name: 'root', token: 'a token of some length', tenants: '*', write: true }] },
    flags: { flowctl: [...tls, '--tls-ca-file', `${certificate}.crt`] },
  });
  try {
    await cluster.ready();
    const { flowctlNodes } = cluster.ports;
    const ca = readFileSync(`${certificate}.crt`);
    const stranger = connectFlight(`grpc+tls://127.0.0.1:${flowctlNodes}`, { tls: { ca } });
    const join = async () => {
      for await (const _ of stranger.doAction({ type: 'raft_join', body: new Uint8Array(0) }));
    };
    await expect(join()).rejects.toThrow('UNAVAILABLE');
    await stranger.close();
  } finally {
    await cluster.stop('SIGKILL');
    rmSync(dir, { recursive: true, force: true });
  }
});
