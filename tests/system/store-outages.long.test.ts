// Queries of the last hour while the object store is down, by processes that have read nothing before.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { type Cluster, type ProcessName, type StartClusterOptions, startCluster } from './cluster.ts';
import { lokiClient } from './loki-client.ts';
import { prometheusClientOf } from './prometheus-client.ts';
import { signaldbCommand } from './signaldb-command.ts';
import { firstAnswer, until } from './until.ts';

let cluster: Cluster;
let sent = 0;
afterEach(async () => {
  await cluster.stop('SIGKILL');
  rmSync(cluster.dir, { recursive: true, force: true });
});

const hourMs = 3_600_000;
/** More files than a table has that writers keep whole. */
const oldTimes = Array.from({ length: 20 }, (_, i) => Date.now() - (5 + 2 * i) * hourMs);
const writerFlags = ['--writer-commit-interval-ms', '200', '--writer-merged-hours-bytes-max', '0'];
/** A table's maintainer may be a writer that doesn't receive its rows. */
const compacting = [
  '--writer-all-tables-interval-ms',
  '1000',
  '--writer-maintenance-interval-ms',
  '500',
  '--writer-compact-files-min',
  '2',
];

async function start(options: Omit<StartClusterOptions, 'dir'>): Promise<void> {
  const dir = mkdtempSync(join(tmpdir(), 'signaldb-store-outages-'));
  const writer = [...writerFlags, ...compacting];
  const flags = { writer, signaldb: writer, acceptor: ['--acceptor-rebalance-delay-ms=200'] };
  cluster = await startCluster({ dir, ports: 'free', isPatient: true, store: 's3', flags, ...options });
  await cluster.ready();
  sent = 0;
}

async function call(port: number, path: string, body?: object, headers = {}) {
  const response = await fetch(`http://127.0.0.1:${port}/${path}`, {
    headers: { 'content-type': 'application/json', ...headers },
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`${response.status} for ${path}: ${text}`);
  return { ...JSON.parse(text), partial: response.headers.get('x-signaldb-partial') };
}

/** Sends a span, a line and a sample for each time. */
async function send(times: readonly number[], ports = cluster.ports): Promise<void> {
  const spans = times.map((ms) => ({
    traceId: String(++sent).padStart(32, 'a'),
    spanId: 'b'.repeat(16),
    name: 'order',
    startTimeUnixNano: `${ms}000000`,
    endTimeUnixNano: `${ms + 1}000000`,
  }));
  await call(ports.otlpHttp, 'v1/traces', { resourceSpans: [{ scopeSpans: [{ spans }] }] });
  const entries = times.map((ms) => [BigInt(ms) * 1_000_000n, 'an order'] as const);
  await lokiClient(ports).push([{ labels: { service_name: 'shop' }, entries }]);
  await prometheusClientOf(ports).write(
    times.map((ms) => ({ labels: { __name__: 'orders', id: String(ms) }, samples: [[ms, 1]] })),
  );
}

async function summaryOf(table: string): Promise<Record<string, string>> {
  const { metadata } = await call(cluster.ports.flowctlHttp, `v1/namespaces/default/tables/${table}`);
  return metadata.snapshots.at(-1).summary;
}

async function committed(): Promise<void> {
  for (const table of ['traces', 'logs', 'metrics_gauge'])
    await firstAnswer(async () => expect((await summaryOf(table))['total-records']).toBe(String(sent)));
}

/** In each language, the number of rows in the last hours, and why it is partial. */
function counts(hours: number, headers = {}): Promise<[number, string | null]>[] {
  const { routerHttp } = cluster.ports;
  const get = (path: string, params: Record<string, string>) =>
    call(routerHttp, `${path}?${new URLSearchParams(params)}`, undefined, headers);
  const instant = (api: string, query: string) =>
    get(`${api}/api/v1/query`, { query }).then(({ data, partial }) => [Number(data.result[0]?.value[1]), partial]);
  const end = Math.ceil(Date.now() / 1000);
  const search = { q: '{ name = "order" }', limit: '100', start: String(end - 3600 * hours), end: String(end) };
  const sql = `SELECT count(body)::INT AS n FROM logs WHERE time > ago('${hours} hours')`;
  return [
    instant('prometheus', `sum(count_over_time(orders[${hours}h]))`),
    instant('loki', `sum(count_over_time({service_name="shop"} |= "order" [${hours}h]))`),
    get('api/search', search).then(({ traces, partial }) => [traces.length, partial]),
    call(routerHttp, 'api/sql', { sql }, headers).then(({ rows, partial }) => [rows[0].n, partial]),
  ] as Promise<[number, string | null]>[];
}

/** Processes may still be starting, but the first result has to be right. */
async function expectCounts(hours: number, count: number): Promise<void> {
  expect(await firstAnswer(() => Promise.all(counts(hours)))).toEqual(Array(4).fill([count, null]));
}

async function restart(name: ProcessName, lostDirectory?: string): Promise<void> {
  await cluster.process(name).kill();
  if (lostDirectory) rmSync(join(cluster.dataDirOf(name), lostDirectory), { recursive: true });
  cluster.process(name).start();
}

it('serves the last hour in one process that restarts while the store rejects connections', async () => {
  await start({ processes: 'one' });
  const earlier = Date.now() - hourMs / 2;
  for (const times of [[...oldTimes, earlier], [earlier + 1], [Date.now()]]) await send(times).then(committed);
  // The copies are lost, and fetched again.
  await restart('signaldb', 'writer/store-copies');
  await cluster.ready();
  await firstAnswer(async () =>
    expect(cluster.process('signaldb').output).toMatch(/bytes\W+[1-9]\d{5}.*isStoreFailing/),
  );
  await send([Date.now()]).then(committed);

  await cluster.process('s3').kill();
  await send([Date.now()]);
  await restart('signaldb', 'querier');
  await expectCounts(1, 5);

  // Its table doesn't exist yet.
  const dataPoints = [{ timeUnixNano: `${Date.now()}000000`, asInt: 7 }];
  const metrics = [{ name: 'new', sum: { aggregationTemporality: 2, isMonotonic: true, dataPoints } }];
  await call(cluster.ports.otlpHttp, 'v1/metrics', { resourceMetrics: [{ scopeMetrics: [{ metrics }] }] });
  const { data } = await prometheusClientOf(cluster.ports).ask('query', { query: 'new_total' });
  expect(data.result[0].value[1]).toBe('7');

  await Promise.all(counts(48).map((count) => expect(count).rejects.toThrow(/^503 .*the object store failed/)));
  expect(await Promise.all(counts(48, { 'x-signaldb-allow-partial': 'true' }))).toEqual(
    Array(4).fill([5, expect.stringContaining('data before the last hour may be missing')]),
  );

  cluster.process('s3').start();
  await committed();
  await expectCounts(48, sent);
  expect(await firstAnswer(() => summaryOf('metrics_sum'))).toMatchObject({ 'total-records': '1' });
});

it('serves the last hour in a cluster whose store hangs, after a writer has lost its disk', async () => {
  await start({ acceptors: 2, writers: 2 });
  // A writer notices the outage when it uploads, so each needs a WAL, and rows during the outage.
  await until(
    async (): Promise<{ writerId: string }[]> => JSON.parse(await signaldbCommand(cluster, 'logs', 'list', '--json')),
    (logs) => new Set(logs.flatMap(({ writerId }) => writerId || [])).size === 2,
  );
  await send([...oldTimes, Date.now()]).then(committed);
  await send([Date.now()], cluster.portsOf('acceptor-2')).then(committed);
  await send([Date.now()]).then(committed);
  await until(
    () => summaryOf('traces'),
    (summary) => Number(summary['total-data-files']) < sent,
  );

  // A short stall may have counted as an outage before.
  const lastCopying = () =>
    cluster
      .process('writer-2')
      .output.match(/.*isStoreFailing\W+true.*/g)
      ?.at(-1);
  const earlier = lastCopying();
  cluster.process('s3').signal('SIGSTOP');
  await send([Date.now()]);
  await send([Date.now()], cluster.portsOf('acceptor-2'));
  expect(await Promise.all(counts(1))).toEqual(Array(4).fill([5, null]));

  await firstAnswer(async () => expect([undefined, earlier]).not.toContain(lastCopying()));
  await Promise.all([restart('writer', '.'), restart('querier', '.'), restart('flowctl')]);
  await expectCounts(1, 5);

  cluster.process('s3').signal('SIGCONT');
  await committed();
  await expectCounts(48, sent);
});
