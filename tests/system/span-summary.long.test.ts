import { randomBytes } from 'node:crypto';
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import type { TableMetadata } from '@signaldb/iceberg';
import { createSystemClient } from './client.ts';
import { type Cluster, startCluster } from './cluster.ts';
import { shopTrace } from './shop-trace.ts';
import { until } from './until.ts';

const dir = mkdtempSync(join(tmpdir(), 'signaldb-summary-'));
let cluster: Cluster;
afterEach(async () => {
  await cluster.stop('SIGKILL');
  rmSync(dir, { recursive: true, force: true });
});

it('counts spans from the summaries that queries have asked for, and scans if these are damaged', async () => {
  const flags = { signaldb: ['maintenance', 'all-tables', 'commit'].map((name) => `--writer-${name}-interval-ms=500`) };
  cluster = await startCluster({ dir, processes: 'one', ports: 'free', flags });
  await cluster.ready();
  const user = createSystemClient({ ports: cluster.ports });
  // All spans are in one hour, and thus in one file.
  const hour = Math.floor(Date.now() / 3_600_000) * 3600 - 3600;
  const resourceSpans = Array.from({ length: 7000 }, (_, i) => shopTrace(i % 7 === 0 ? 'cart' : 'shop'))
    .flatMap(({ request }) => request.resourceSpans)
    .map((ofResource, i) => {
      const start = BigInt(hour + 60 + (i % 100)) * 1_000_000_000n;
      for (const span of ofResource.scopeSpans[0]!.spans)
        Object.assign(span, { startTimeUnixNano: start, endTimeUnixNano: start + 5n });
      return ofResource;
    });
  await user.sendTracesHttp({ resourceSpans }, 'protobuf');
  const seriesOf = async (query: string) => {
    const q = encodeURIComponent(query);
    const { body } = await user.tempo(`/api/metrics/query_range?q=${q}&start=${hour}&end=${hour + 600}&step=60s`);
    return body.series.map(({ labels, samples }: Record<string, unknown>) => ({ labels, samples }));
  };
  const counts = '{ status = error } | count_over_time() by (resource.service.name)';
  const findFiles = async (suffix: string) => globSync(join(dir, 'warehouse', '**', `*.${suffix}`));
  const scanned = await seriesOf(counts);
  // Only a query of committed files asks for side files.
  const [summary] = await until(
    () => seriesOf(counts).then(() => findFiles('summaries')),
    ({ length }) => length > 0,
  );
  const data = summary!.replace(/\.summaries$/, '');
  const sums = scanned.map(({ samples }: { samples: { value?: number }[] }) =>
    samples.reduce((sum, { value = 0 }) => sum + value, 0),
  );
  expect(sums).toEqual([1000, 6000]);

  /** Asks after a restart, while a file has zeros between its first bytes and its last tenth. */
  const askWithout = async (file: string) => {
    const bytes = readFileSync(file);
    await cluster.process('signaldb').kill('SIGTERM');
    writeFileSync(file, Buffer.from(bytes).fill(0, 4, Math.floor(bytes.length * 0.9)));
    await cluster.process('signaldb').restart();
    return seriesOf(counts).finally(() => writeFileSync(file, bytes));
  };
  for (const file of [data, summary!]) expect(await askWithout(file)).toEqual(scanned);

  // Version 0.3 has other side files in place of the summary.
  await cluster.process('signaldb').kill('SIGTERM');
  rmSync(`${data}.summaries`);
  const former = [`${data}.summary`, `${data}.values`];
  for (const file of former) writeFileSync(file, 'SDB');
  await cluster.process('signaldb').restart();
  expect(await seriesOf(counts)).toEqual(scanned);
  await until(async () => existsSync(`${data}.summaries`), Boolean);
  expect(former.filter(existsSync)).toEqual([]);
  await user.close();
});

it('summarizes imported logs at once but no spans unasked, and at light load writes one hot file for each commit', async () => {
  const flags = { signaldb: ['--writer-maintenance-interval-ms', '1h', '--writer-commit-interval-ms', '2s'] };
  cluster = await startCluster({ dir, processes: 'one', ports: 'free', flags });
  await cluster.ready();
  const user = createSystemClient({ ports: cluster.ports });
  const filesIn = (...pattern: string[]) => globSync(join(dir, ...pattern));
  const committed = async () => filesIn('warehouse', '**', '*.trace-filter');
  const { request } = shopTrace();
  const { spans } = request.resourceSpans[0]!.scopeSpans[0]!;
  const send = (count: number) => {
    const hour = BigInt(Math.floor(Date.now() / 3_600_000) - 1) * 3_600_000_000_000n;
    const times = { startTimeUnixNano: hour, endTimeUnixNano: hour + 1n };
    spans.splice(0, spans.length, { ...spans[0]!, ...times, attributes: [], events: [], traceId: randomBytes(16) });
    for (let i = 1; i < count; i++) spans.push({ ...spans[0]!, spanId: randomBytes(8) });
    return user.sendTracesHttp({ resourceSpans: request.resourceSpans.slice(0, 1) }, 'protobuf');
  };
  await until(
    () => send(1).then(committed),
    ({ length }) => length >= 2,
  );
  // The rows of the next commit may have their file too.
  const hot = filesIn('writer', '**', '*.parquet');
  expect(hot.length).toBeLessThanOrEqual((await committed()).length + 1);

  for (let i = 0; i < 10; i++) await send(26_000);
  const spansUrl = `http://127.0.0.1:${cluster.ports.flowctlHttp}/v1/namespaces/default/tables/traces`;
  await until(async () => {
    const { metadata } = (await (await fetch(spansUrl)).json()) as { metadata: TableMetadata };
    return metadata.snapshots.some(({ summary }) => Number(summary['total-records']) > 260_000);
  }, 'the commit of the spans');
  const logRecords = new Array(26_000).fill({ body: { stringValue: 'imported' } });
  for (let i = 0; i < 10; i++) {
    logRecords[0] = { body: { stringValue: `request ${i}` } }; // Equal requests would be stored once.
    const response = await fetch(`http://127.0.0.1:${cluster.ports.otlpHttp}/v1/logs`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ resourceLogs: [{ scopeLogs: [{ logRecords }] }] }),
    });
    expect(response.status).toBe(200);
  }
  // Maintenance has visited the spans before the logs.
  const summaries = await until(
    async () => filesIn('warehouse', '**', '*.summaries'),
    ({ length }) => length > 0,
  );
  expect(summaries.filter((path) => !path.includes('/logs'))).toEqual([]);
  await user.close();
});
