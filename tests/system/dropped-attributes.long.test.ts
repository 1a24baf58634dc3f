// Another engine drops one attribute column and renames another, and senders go on using the old names.
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { createRestCatalogClient, currentSchema, currentSnapshot } from '@signaldb/iceberg';
import { type Cluster, startCluster } from './cluster.ts';
import { until } from './until.ts';

const dir = mkdtempSync(join(tmpdir(), 'signaldb-dropped-attributes-'));
/** A whole hour that has passed, in Unix seconds. */
const hour = (Math.floor(Date.now() / 3_600_000) - 3) * 3600;
const oldRows = 20_000;
const tables = ['logs', 'traces', 'metrics_gauge'];
let cluster: Cluster;

afterAll(async () => {
  await cluster?.stop('SIGKILL');
  rmSync(dir, { recursive: true, force: true });
}, 60_000);

async function start(maintenanceMs: number): Promise<void> {
  await cluster?.stop();
  const signaldb = [
    '--writer-commit-interval-ms',
    '300',
    '--writer-maintenance-interval-ms',
    String(maintenanceMs),
    '--writer-all-tables-interval-ms',
    '300',
  ];
  cluster = await startCluster({ dir, processes: 'one', ports: 'free', flags: { signaldb } });
  await cluster.ready();
}

const catalog = () => createRestCatalogClient({ uri: `http://127.0.0.1:${cluster.ports.flowctlHttp}` });

/** Sends rows of each signal, 100 a second, and waits until each table has committed `total` rows. */
async function send(seconds: number, rows: number, value: string, total: number): Promise<void> {
  const values = { 'service.name': 'shop', ...(value && { customer: value, zone: value }) };
  const resource = {
    attributes: Object.entries(values).map(([key, stringValue]) => ({ key, value: { stringValue } })),
  };
  const times = Array.from({ length: rows }, (_, i) => BigInt(seconds * 1000 + 10 * (i + 1)) * 1_000_000n);
  const logRecords = times.map((ns) => ({ timeUnixNano: String(ns), body: { stringValue: 'line' } }));
  const dataPoints = times.map((ns) => ({ timeUnixNano: String(ns), asDouble: 1 }));
  const spans = times.map((ns) => ({
    ...{ traceId: ns.toString(16).padStart(32, '0'), spanId: ns.toString(16).padStart(16, '0'), name: 'buy' },
    ...{ startTimeUnixNano: String(ns), endTimeUnixNano: String(ns + 1000n) },
  }));
  const requests = {
    logs: { resourceLogs: [{ resource, scopeLogs: [{ logRecords }] }] },
    traces: { resourceSpans: [{ resource, scopeSpans: [{ spans }] }] },
    metrics: {
      resourceMetrics: [{ resource, scopeMetrics: [{ metrics: [{ name: 'queue', gauge: { dataPoints } }] }] }],
    },
  };
  for (const [signal, request] of Object.entries(requests)) {
    const options = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(request) };
    expect((await fetch(`http://127.0.0.1:${cluster.ports.otlpHttp}/v1/${signal}`, options)).status).toBe(200);
  }
  for (const table of tables) {
    const load = () =>
      catalog()
        .loadTable('default', table)
        .catch(() => undefined);
    await until(
      load,
      (loaded) => Number(loaded && currentSnapshot(loaded.metadata)?.summary['total-records']) === total,
    );
  }
}

/** Commits what PyIceberg does. */
async function alter(table: string): Promise<void> {
  const { metadata } = await catalog().loadTable('default', table);
  const schema = currentSchema(metadata);
  const fields = schema.fields
    .filter(({ name }) => name !== 'resource.customer')
    .map((field) => (field.name === 'resource.zone' ? { ...field, name: 'resource.area' } : field));
  const mapping = metadata.properties['schema.name-mapping.default']!.replace('"resource.zone"', '$&,"resource.area"');
  await catalog().commitTable('default', table, {
    requirements: [],
    updates: [
      { action: 'add-schema', schema: { ...schema, 'schema-id': schema['schema-id'] + 1, fields } },
      { action: 'set-current-schema', 'schema-id': -1 },
      { action: 'set-properties', updates: { 'schema.name-mapping.default': mapping } },
    ],
  });
}

async function get(path: string, params: Readonly<Record<string, string>>) {
  const response = await fetch(`http://127.0.0.1:${cluster.ports.routerHttp}${path}?${new URLSearchParams(params)}`);
  expect(response.status).toBe(200);
  return JSON.parse(await response.text());
}

/** Expects the number of rows for each value of an attribute, in all languages and in their lists of values. */
async function expectCounts(label: string, expected: Readonly<Record<string, number>>): Promise<void> {
  const range = { start: String(hour), end: String(hour + 7200) };
  const counts = async (api: string, query: string) => {
    const { result } = (await get(`${api}/query`, { query, time: range.end })).data;
    type Series = { metric: Record<string, string>; value: string[] };
    return Object.fromEntries(result.map(({ metric, value }: Series) => [metric[label], Number(value[1])]));
  };
  const q = `{ resource.${label} != nil } | count_over_time() by (resource.${label})`;
  const { series = [] } = await get('/api/metrics/query', { q, ...range });
  type SpanSeries = { labels: { value: { stringValue: string } }[]; value: number };
  expect({
    label,
    logql: await counts(
      '/loki/api/v1',
      `sum by (${label}) (count_over_time({service_name="shop"} | ${label}!="" [2h]))`,
    ),
    promql: await counts('/prometheus/api/v1', `sum by (${label}) (count_over_time(queue{${label}!=""}[2h]))`),
    traceql: Object.fromEntries(series.map(({ labels, value }: SpanSeries) => [labels[0]!.value.stringValue, value])),
    values: (await get(`/prometheus/api/v1/label/${label}/values`, range)).data,
  }).toEqual({ label, logql: expected, promql: expected, traceql: expected, values: Object.keys(expected).sort() });
}

async function expectAltered(fresh: Readonly<Record<string, number>>): Promise<void> {
  await expectCounts('customer', fresh);
  await expectCounts('zone', fresh);
  await expectCounts('area', { old: oldRows });
}

it('shows old values only in the renamed column, and new ones under the old names', async () => {
  await start(300);
  await send(hour, oldRows, 'old', oldRows);
  for (const [table, kinds] of Object.entries({ traces: ['spanSummary'], logs: ['logSummary'] })) {
    const updates = Object.fromEntries(kinds.map((kind) => [`signaldb.wanted.${kind}`, 'true']));
    await catalog().commitTable('default', table, {
      requirements: [],
      updates: [{ action: 'set-properties', updates }],
    });
  }
  const names = async () => readdirSync(join(dir, 'warehouse'), { recursive: true, encoding: 'utf8' });
  for (const side of [/logs-.*\.summaries$/, /traces-.*\.summaries$/, /\.series$/])
    await until(names, (all) => all.some((name) => side.test(name)));
  // Compaction would rewrite the files.
  await start(0);
  await send(hour + 3600, 1, '', oldRows + 1);
  for (const label of ['customer', 'zone']) await expectCounts(label, { old: oldRows });
  for (const table of tables) await alter(table);
  await send(hour + 3700, 2, 'new', oldRows + 3);
  await expectAltered({ new: 2 });
  await start(0);
  await expectAltered({ new: 2 });
}, 240_000);
