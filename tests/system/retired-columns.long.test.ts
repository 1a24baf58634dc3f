// Rows that have expired no longer decide which attributes have a column, and with which type.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { columnRevisionOf, createRestCatalogClient, currentSchema } from '@signaldb/iceberg';
import { type Cluster, startCluster } from './cluster.ts';
import { pipelineClient, pipelineFile } from './pipeline-client.ts';
import { isShort } from './short-form.ts';
import { until } from './until.ts';

const flags = [
  '--writer-retention=*=3d',
  '--writer-commit-interval-ms=200',
  '--writer-maintenance-interval-ms=500',
  '--writer-snapshot-age-ms-max=1s',
];
const tables = { logs: 'log', traces: 'span', metrics_gauge: 'metric' };
let cluster: Cluster;
let dir: string;

afterEach(async () => {
  await cluster?.stop('SIGKILL');
  rmSync(dir, { recursive: true, force: true });
});

/** Sends one row of each signal. */
async function send(daysAgo: number, values: Record<string, string | number>): Promise<void> {
  const attributes = Object.entries(values).map(([key, value]) => ({
    key,
    value: typeof value === 'string' ? { stringValue: value } : { intValue: value },
  }));
  const timeUnixNano = `${Date.now() - daysAgo * 86_400_000}000000`;
  const span = { traceId: timeUnixNano.padStart(32, '0'), spanId: '1'.repeat(16), name: 'buy', attributes };
  const gauge = { dataPoints: [{ timeUnixNano, asDouble: 1, attributes }] };
  const requests = {
    logs: { resourceLogs: [{ scopeLogs: [{ logRecords: [{ timeUnixNano, attributes }] }] }] },
    traces: { resourceSpans: [{ scopeSpans: [{ spans: [{ ...span, startTimeUnixNano: timeUnixNano }] }] }] },
    metrics: { resourceMetrics: [{ scopeMetrics: [{ metrics: [{ name: 'queue', gauge }] }] }] },
  };
  for (const [signal, request] of Object.entries(requests)) {
    const options = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(request) };
    expect((await fetch(`http://127.0.0.1:${cluster.ports.otlpHttp}/v1/${signal}`, options)).status).toBe(200);
  }
}

async function attributesOf(table: string): Promise<Record<string, unknown>> {
  const catalog = createRestCatalogClient({ uri: `http://127.0.0.1:${cluster.ports.flowctlHttp}` });
  const metadata = (await catalog.loadTable('default', table).catch(() => undefined))?.metadata;
  if (!metadata) return {};
  expect(columnRevisionOf(metadata)).toBe('');
  const fields = currentSchema(metadata).fields.filter(({ name }) => name.includes('.'));
  return Object.fromEntries(fields.map(({ name, type }) => [name.slice(name.indexOf('.') + 1), type]));
}

const allAttributes = () => Promise.all(Object.keys(tables).map(attributesOf));

it.each(isShort ? (['one'] as const) : (['one', 'five'] as const))('with processes: %s', async (processes) => {
  dir = mkdtempSync(join(tmpdir(), 'signaldb-retired-columns-'));
  cluster = await startCluster({
    dir,
    processes,
    runners: 1,
    ports: 'free',
    flags: { signaldb: flags, writer: flags },
  });
  await cluster.ready(180_000);
  const url = `http://127.0.0.1:${cluster.ports.routerHttp}`;
  const client = pipelineClient(url);

  await send(0, { zone: 'north' });
  await until(allAttributes, (all) => all.every((one) => 'zone' in one));
  const ids = Object.fromEntries(Array.from({ length: 198 }, (_, i) => [`item.${i}`, 'x']));
  await send(10, { status: '200', ...ids });
  await until(allAttributes, (all) => all.every((one) => Object.keys(one).length === 200));

  let sent = 0;
  const sendNew = async () => {
    await send(0, { status: 500, provider: 'card' });
    sent++;
    return allAttributes();
  };
  const wanted = { zone: 'string', status: 'long', provider: 'string' };
  const last = await until(sendNew, (all) => all.every((one) => one.status === 'long' && 'provider' in one), 60_000);
  expect(last).toEqual([wanted, wanted, wanted]);

  for (const [table, scope] of Object.entries(tables)) {
    const counts = `count(*)::INT AS n, count("${scope}.zone")::INT AS zones, count("${scope}.item.7")::INT AS items`;
    const where = `"${scope}.status" + 1 = 501 AND "${scope}.provider" = 'card' OR "${scope}.zone" = 'north'`;
    expect(await client.sql(`SELECT ${counts} FROM ${table} WHERE ${where}`)).toEqual([
      { n: sent + 1, zones: 1, items: 0 },
    ]);
    await expect(client.sql(`SELECT "${scope}.never" FROM ${table}`)).rejects.toThrow(/no column/);
  }
  const sumOf = async (path: string, query: string) => {
    const response = await fetch(`${url}${path}?${new URLSearchParams({ query })}`);
    return ((await response.json()) as { data: { result: { value: string[] }[] } }).data.result[0]?.value[1];
  };
  expect(await sumOf('/prometheus/api/v1/query', 'sum(count_over_time(queue{status="500"}[1h]))')).toBe(`${sent}`);
  const lines = 'sum(count_over_time({service_name=~".+"} | status = 500 [1h]))';
  expect(await sumOf('/loki/api/v1/query', lines)).toBe(`${sent}`);
  const search = await fetch(`${url}/api/search?${new URLSearchParams({ q: '{ span.status = 500 }', limit: '999' })}`);
  expect(((await search.json()) as { traces: unknown[] }).traces).toHaveLength(sent);

  const query = 'SELECT name, "span.item.7" AS item FROM input';
  const spec = {
    sources: [{ id: 'spans', type: 'table', config: { table: 'traces', from: 'beginning' } }],
    processors: [{ id: 'items', type: 'sql', inputs: ['spans'], config: { query } }],
    sinks: [{ id: 'out', type: 'table', inputs: ['items'], config: { table: 'items' } }],
  };
  await client.start('items', pipelineFile('items', spec));
  const copied = () => client.sql('SELECT count(*)::INT AS n FROM items WHERE item IS NULL').catch(() => []);
  await until(copied, (rows) => rows[0]?.n === sent + 1);
});
