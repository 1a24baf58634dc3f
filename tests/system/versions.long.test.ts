import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { createSystemClient, type SystemClient } from './client.ts';
import { type Cluster, type ProcessName, startCluster } from './cluster.ts';
import { compileServices } from './programs.ts';
import { shopTrace } from './shop-trace.ts';
import { signaldbCommand } from './signaldb-command.ts';
import { until } from './until.ts';

const readyWithinMs = 90_000;

let dir: string;
let cluster: Cluster;
let user: SystemClient;
/** The version of processes that start for the first time. */
let newest = '7.1.0';

const versionFile = (name: ProcessName) => join(dir, `${name}.version`);

/** Replaces a process by one of another version, with the same data folder, as Kubernetes replaces a pod. */
async function replace(name: ProcessName, version: string): Promise<void> {
  const process = cluster.process(name);
  await process.kill('SIGTERM');
  writeFileSync(versionFile(name), version);
  process.start();
  await process.ready(readyWithinMs);
}

/** Compiled programs have their version built in. Returns the directory of copies that read it from a file instead. */
function withClaimedVersions(programs: string): string {
  const copies = join(import.meta.dirname, '../../node_modules/.cache/claimed-versions');
  rmSync(copies, { recursive: true, force: true });
  const file = 'process.env.CLAIMED_VERSION_FILE';
  const claimed = `programVersion=${file} ? require('node:fs').readFileSync(${file}, 'utf8') : $1`;
  cpSync(programs, copies, { recursive: true });
  for (const path of globSync(join(copies, '*.js')))
    writeFileSync(path, readFileSync(path, 'utf8').replace(/programVersion=\s*(\w+\.\s*version)/, claimed));
  return copies;
}

beforeAll(async () => {
  process.env.TEST_PROGRAMS = withClaimedVersions(compileServices());
  dir = mkdtempSync(join(tmpdir(), 'signaldb-versions-'));
  cluster = await startCluster({
    dir,
    ports: 'free',
    isPatient: true,
    environment(name) {
      writeFileSync(versionFile(name), newest);
      return { CLAIMED_VERSION_FILE: versionFile(name) };
    },
  });
  await cluster.ready(readyWithinMs);
  user = createSystemClient({ ports: cluster.ports });
});
afterAll(async () => {
  await user?.close();
  await cluster?.stop('SIGKILL');
  rmSync(dir, { recursive: true, force: true });
});

it('services of neighbouring minor versions work together, during an upgrade and on the way back', async () => {
  const steps = [
    ...(['flowctl', 'writer', 'acceptor', 'querier', 'router'] as const).map((name) => [name, '7.2.0'] as const),
    ...(['flowctl', 'acceptor'] as const).map((name) => [name, '7.1.0'] as const),
  ];
  for (const [step, [name, version]] of steps.entries()) {
    await replace(name, version);
    const { request, traceId } = shopTrace();
    await user.sendTracesGrpc(request);
    // The router may hear of a new querier a moment after that is ready.
    const answer = await until(
      () => user.tempo(`/api/traces/${traceId}`),
      ({ status }) => status !== 503,
    );
    expect(answer.status).toBe(200);
    const [row] = await user.sql('SELECT count(DISTINCT trace_id) AS traces FROM traces');
    expect(Number(row!.traces)).toBe(step + 1);
  }
  const catalog = `--control-plane-catalog-uri=http://127.0.0.1:${cluster.ports.flowctlHttp}`;
  const { services } = JSON.parse(await signaldbCommand(cluster, 'status', '--json', catalog));
  const versions = services.map(({ role, version }: Record<string, string>) => [role, version]);
  expect(Object.fromEntries(versions)).toEqual({
    acceptor: '7.1.0',
    writer: '7.2.0',
    querier: '7.2.0',
    router: '7.2.0',
  });
}, 600_000);

it('services that are two minor versions apart are kept apart', async () => {
  newest = '7.3.0';
  const name = await cluster.add('router');
  const { ops } = cluster.portsOf(name);
  const readiness = async () => {
    const response = await fetch(`http://127.0.0.1:${ops.router}/readyz`).catch(() => undefined);
    return response?.text();
  };
  const refusedBeside = (whose: string) =>
    until(
      readiness,
      (text) => text?.includes(`SignalDB 7.3.0 can't join a cluster whose ${whose}`) === true,
      readyWithinMs,
    );
  await refusedBeside('control plane is SignalDB 7.1.0');
  await replace('flowctl', '7.2.0');
  await refusedBeside('acceptor ');
  await replace('acceptor', '7.2.0');
  await cluster.process(name).ready(readyWithinMs);

  // The services have registered with the former control plane.
  await replace('flowctl', '7.4.0');
  const writer = cluster.process('writer');
  await until(
    async () => writer.output,
    (output) => output.includes('the control plane rejects this service'),
    readyWithinMs,
  );
}, 600_000);
