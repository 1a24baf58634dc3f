// Separate services roll up a tenant's hours in the background, and answer like those of a twin without roll-ups.
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { createRestCatalogClient } from '@signaldb/iceberg';
import { hoursOfSegment } from '../../../packages/storage/side-files/src/day-index/index.ts';
import { parseRoot, rootNameOf } from '../../../packages/storage/side-files/src/trace-index/index.ts';
import { type Cluster, startCluster } from '../cluster.ts';
import { attributesOf, sendOtlp } from '../teams/rows.ts';
import { patientQueries, until } from '../until.ts';

const hours = 14;
/** In seconds. The rows are in one day. */
const start = (Math.floor(Date.now() / 86_400_000) - 2) * 86_400;
const tables = ['traces', 'logs', 'metrics_gauge'];
const dir = mkdtempSync(join(tmpdir(), 'signaldb-roll-ups-'));
let cluster: Cluster;

/** Sends a row of each signal for each time to both tenants. */
async function send(seconds: readonly number[]): Promise<void> {
  const resource = { attributes: attributesOf({ 'service.name': 'cart' }) };
  const times = seconds.map((second) => `${start + second}000000000`);
  const spans = times.map((time) => ({
    ...{ traceId: time.padStart(32, '0'), spanId: time.slice(0, 16), name: 'get' },
    ...{ startTimeUnixNano: time, endTimeUnixNano: time },
  }));
  const logRecords = times.map((timeUnixNano) => ({ timeUnixNano, body: { stringValue: 'served' } }));
  const dataPoints = times.map((timeUnixNano, i) => ({ timeUnixNano, asDouble: seconds[i] }));
  const requests = {
    traces: { resourceSpans: [{ resource, scopeSpans: [{ spans }] }] },
    logs: { resourceLogs: [{ resource, scopeLogs: [{ logRecords }] }] },
    metrics: {
      resourceMetrics: [{ resource, scopeMetrics: [{ metrics: [{ name: 'queue', gauge: { dataPoints } }] }] }],
    },
  };
  for (const tenant of ['twin', 'default']) await sendOtlp(cluster.ports, { 'x-scope-orgid': tenant }, requests);
}

async function resultsOf(tenant: string): Promise<unknown[][]> {
  const range = `start=${start}&end=${start + hours * 3600}&step=3600`;
  const paths = [
    '/loki/api/v1/query_range?query=sum(count_over_time({service_name="cart"}[1h]))',
    '/prometheus/api/v1/query_range?query=sum(count_over_time(queue[1h]))',
    '/api/metrics/query_range?exemplars=0&q={} | count_over_time()',
  ];
  async function valuesOf(path: string): Promise<unknown[]> {
    const url = `http://127.0.0.1:${cluster.ports.routerHttp}${path}&${range}`;
    const response = await fetch(url, { headers: { 'x-scope-orgid': tenant } });
    const text = await response.text();
    expect([response.status, text]).toEqual([200, text]);
    const { data, series } = JSON.parse(text);
    return data?.result[0].values ?? series[0].samples;
  }
  return Promise.all(paths.map(valuesOf));
}

const filesLike = (pattern: string): string[] => globSync(join(cluster.storeFolder!, '**/default', pattern));

beforeAll(async () => {
  const writer = [
    '--writer-maintenance-interval-ms=500',
    '--writer-all-tables-interval-ms=1s',
    '--writer-commit-interval-ms=5s',
    '--writer-merged-hours-bytes-max=0',
  ];
  const flags = { writer, querier: [patientQueries], router: ['--router-split-after-ms=0'] };
  cluster = await startCluster({ dir, processes: 'five', ports: 'free', queriers: 2, flags });
  await cluster.ready(120_000);
}, 180_000);

afterAll(async () => {
  await cluster?.stop('SIGKILL');
  rmSync(dir, { recursive: true, force: true });
}, 60_000);

it('needs no file of the hours between a late row and a new one', async () => {
  await send(Array.from({ length: hours * 60 }, (_, minute) => 60 * minute + 7));
  await resultsOf('twin');
  const catalog = createRestCatalogClient({ uri: `http://127.0.0.1:${cluster.ports.flowctlHttp}` });
  const updates = [{ action: 'set-properties' as const, updates: { 'signaldb.wanted.rollUps': 'true' } }];
  await until(
    async () => (await catalog.listTables('default').catch(() => [])).length >= tables.length,
    'the tables exist',
  );
  for (const table of tables) await catalog.commitTable('default', table, { requirements: [], updates });
  for (const table of tables) {
    async function isRolledUp(): Promise<boolean> {
      const name = rootNameOf((await catalog.loadTable('default', table)).metadata.properties);
      const roots = filesLike(`${table}*/trace-index/${name}`).map((path) => parseRoot(readFileSync(path)));
      const kinds = [...Map.groupBy(roots[0]?.rollUps ?? [], ({ kind }) => kind).values()];
      return kinds.length > 0 && kinds.every((own) => new Set(own.flatMap(hoursOfSegment)).size === hours);
    }
    await until(isRolledUp, Boolean, 180_000);
  }
  const middle = new Date((start + 7 * 3600) * 1000).toISOString().slice(0, 13).replace('T', '-');
  const removed = filesLike(`*/data/*${middle}/*`);
  expect(removed.length).toBeGreaterThanOrEqual(tables.length);
  for (const path of removed) rmSync(path, { force: true });
  const before = await resultsOf('twin');
  // The first row is sent again.
  await send([3607, 3630, (hours - 1) * 3600 + 30]);
  const results = await resultsOf('default');
  expect(results).toEqual(await resultsOf('twin'));
  for (const [i, result] of results.entries()) expect(result).not.toEqual(before[i]);
}, 600_000);
