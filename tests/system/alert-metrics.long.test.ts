import { mkdtempSync, openSync, readdirSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { createSystemClient, type SystemClient } from './client.ts';
import { type Cluster, type ServiceName, startCluster } from './cluster.ts';
import { freeClusterPorts } from './ports.ts';
import { shopTrace } from './shop-trace.ts';
import { until } from './until.ts';

/** A metric has to show a condition within this time. */
const shownWithinMs = 30_000;
/** Makes the clock of a process six minutes fast. */
const fastClock = '--import=data:text/javascript,const{now}=Date;Date.now=()=>now()+360000';

let dir: string;
let cluster: Cluster;
let client: SystemClient;
beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), 'signaldb-system-'));
  cluster = await startCluster({
    dir,
    ports: await freeClusterPorts(),
    store: 's3',
    flags: { querier: ['--querier-sql-memory-bytes-max', String(200 << 20)] },
    environment: (name) => (name === 'router' ? { NODE_OPTIONS: fastClock } : {}),
  });
  await cluster.ready();
  client = createSystemClient({ ports: cluster.ports });
});
afterAll(async () => {
  await client?.close();
  await cluster?.stop();
  rmSync(dir, { recursive: true, force: true });
});

/** The sum of a service's metric over all series whose labels match a pattern. Undefined if there are none. */
async function metric(service: ServiceName, name: string, labels = ''): Promise<number | undefined> {
  const response = await fetch(`http://127.0.0.1:${cluster.ports.ops[service]}/metrics`);
  const lines = (await response.text()).matchAll(
    new RegExp(`^signaldb_${name}(?:\\{[^}]*${labels}[^}]*\\})? (\\S+)$`, 'gm'),
  );
  const values = [...lines].map(([, value]) => Number(value));
  return values.length === 0 ? undefined : values.reduce((sum, value) => sum + value, 0);
}

async function shows(
  wanted: (value: number | undefined) => boolean,
  ...asked: Parameters<typeof metric>
): Promise<void> {
  await until(() => metric(...asked), wanted, shownWithinMs);
}
const above = (least: number) => (value: number | undefined) => value !== undefined && value > least;
const is = (wanted: number) => (value: number | undefined) => value === wanted;

it('requests that fail', async () => {
  const wrong = await fetch(`http://127.0.0.1:${cluster.ports.otlpHttp}/v1/traces`, { method: 'POST', body: 'x' });
  expect(wrong.status).toBe(415);
  await shows(is(1), 'acceptor', 'request_duration_seconds_count', 'route="/v1/traces",status="415"');
  expect((await client.tempo('/api/search?q=%7B')).status).toBe(400);
  await shows(is(1), 'router', 'request_duration_seconds_count', 'route="/api/search",status="400"');
});

it('a wrong clock', () => shows(above(359), 'router', 'clock_offset_seconds'), shownWithinMs);

it('SQL that takes too much memory', async () => {
  await expect(client.sql('SELECT len(range(300000000))')).rejects.toThrow();
  await shows(is(1), 'querier', 'querier_sql_processes_ended_total', 'reason="memory"');
});

it('rows that don’t reach their table, and an object store that is unavailable', async () => {
  await cluster.process('s3').kill();
  await client.sendTracesGrpc(shopTrace().request);
  await shows(above(3), 'acceptor', 'acceptor_oldest_uncommitted_row_age_seconds');
  await shows(above(0), 'writer', 'object_store_errors_total', 'code="unavailable"');
  await shows(is(0), 'writer', 'ready', 'check="writer.store"');
  cluster.process('s3').start();
  await shows(is(0), 'acceptor', 'acceptor_oldest_uncommitted_row_age_seconds');
  await shows(is(1), 'writer', 'ready', 'check="writer.store"');
}, 150_000);

it('a damaged write-ahead log', async () => {
  for (let i = 0; i < 3; i++) await client.sendTracesGrpc(shopTrace().request);
  await cluster.process('acceptor').kill();
  const folder = join(cluster.dataDirOf('acceptor'), 'wal');
  const segment = readdirSync(folder)
    .filter((name) => name.endsWith('.wal'))
    .sort()
    .findLast((name) => readFileSync(join(folder, name)).includes('SDBR', 600))!;
  writeSync(openSync(join(folder, segment), 'r+'), Buffer.alloc(64, 0xff), 0, 64, 600);
  cluster.process('acceptor').start();
  await cluster.process('acceptor').ready();
  await shows(is(1), 'acceptor', 'acceptor_log_damaged_parts_total');
});

it('a control plane that is unavailable', async () => {
  await cluster.process('flowctl').kill();
  for (const service of ['acceptor', 'writer', 'querier', 'router'] as const)
    await shows(is(0), service, 'control_plane_connected');
});
