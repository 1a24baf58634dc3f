import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { GrpcError, Status } from '@signaldb/grpc';
import { metricsRows, parsePromqlResult } from '@signaldb/protocol';
import { epochNs, tracesOf } from '../testing/spans.ts';
import { TestQuerier, type TestTicket } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

const second = 1_000_000_000n;
const [start, end] = [epochNs + 7n * second, epochNs + 620n * second];
const [startMs, endMs] = [start, end].map((ns) => Number(ns / 1_000_000n)) as [number, number];
let world: TestWorld;
let onMain: TestQuerier;

/** Each third of the rows is spread over all times. `early` and `late` exist only in the first and in the last part. */
async function write(third: number): Promise<void> {
  const rows = Array.from({ length: 100 }, (_, n) => 3 * n + third).map((i) => {
    const service = i < 20 ? 'early' : i > 280 ? 'late' : `shop${i % 4}`;
    const resource = { attributes: [{ key: 'service.name', value: { stringValue: service } }] };
    const at = BigInt(2 * i) * second;
    return { i, service, resource, at, timeUnixNano: String(epochNs + at) };
  });
  const spans = rows.flatMap(({ i, service, at }) => {
    const span = { trace: String(i + 1), service, durationNs: 1000 * i, attributes: { n: i, route: `/${i % 13}` } };
    const child = { ...span, id: '2', parent: '1', at: at + 40n * second, status: i % 5 === 0 ? 2 : 0 };
    return [{ ...span, id: '1', at }, child];
  });
  await world.write('traces', tracesOf(spans));
  const resourceLogs = rows.map(({ i, resource, timeUnixNano }) => {
    const body = { stringValue: `n=${i} even=${i % 2 === 0}` };
    return { resource, scopeLogs: [{ logRecords: [{ timeUnixNano, body }] }] };
  });
  await world.write('logs', { resourceLogs });
  const resourceMetrics = rows.map(({ i, resource, timeUnixNano }) => {
    const gauge = { dataPoints: [{ timeUnixNano, asDouble: i }] };
    return { resource, scopeMetrics: [{ metrics: [{ name: 'orders', gauge }] }] };
  });
  await world.write('metrics', { resourceMetrics });
}

beforeAll(async () => {
  world = await TestWorld.open();
  for (const third of [0, 1]) await write(third);
  await world.commit();
  await write(2);
  onMain = new TestQuerier(world, { engineThreadsMax: 0 });
});
afterAll(async () => {
  await onMain.close();
  await world.close();
});

async function ask(querier: TestQuerier, ticket: TestTicket) {
  const { batches, rows, outcome } = await querier.get(ticket);
  const { status, isCut = false, ranks } = outcome;
  if (ticket.kind === 'promql' || ticket.kind === 'log_metrics') return parsePromqlResult(batches);
  if (ticket.kind !== 'metrics') return { status, isCut, ranks, rows: rows.map((row) => Object.values(row).join()) };
  const series = metricsRows.parse(batches[0]!).map(({ labels, firstTime, step, samples }) => {
    const values = samples.flatMap((value, i) => (value ? [`${firstTime + BigInt(i) * step} ${value}`] : []));
    return JSON.stringify([labels, values]);
  });
  return { status, isCut, series: series.sort() };
}

const spans = (q: string, step?: bigint): TestTicket => ({ kind: 'metrics', q, start, end, step, exemplars: 0 });
const lines = (q: string, stepNs = 0n): TestTicket => {
  const range = { start: stepNs === 0n ? end : start, end };
  return { kind: 'log_metrics', q, ...range, stepNs, seriesMax: 20, isPartialAllowed: false };
};
const all = '{service_name=~".+"}';
const tickets: TestTicket[] = [
  spans('{} | rate() by (resource.service.name)', 15n * second),
  spans('{} >> {} | quantile_over_time(duration, .5) by (rootServiceName)', 15n * second),
  spans('{} | rate() by (resource.service.name) | bottomk(2)', 15n * second),
  spans('{} | compare({ status = error }, 3)', 60n * second),
  spans('{} | rate() by (resource.service.name)'),
  spans('{} >> {} | histogram_over_time(duration)'),
  spans('{} | max_over_time(span.n) by (span.route)'),
  spans('{} | avg_over_time(span.n)'),
  { kind: 'search', q: '{ status = error }', start, end, limit: 40 },
  { kind: 'search', q: '{}', start, end, limit: 100, part: { end: end - 200n * second } },
  { kind: 'tag_values', tag: 'span.route' },
  { kind: 'log_search', q: `${all} |= "true"`, start, end, limit: 120, direction: 'backward' },
  lines(`sum by (even) (count_over_time(${all} | logfmt [1m]))`, 15n * second),
  lines(`sum by (service_name) (count_over_time(${all} [9m] offset 10s))`),
  lines(`topk(2, sum by (service_name) (bytes_rate(${all} |= "true" [8m1ms])))`),
  lines(`sum without (n) (rate(${all} | logfmt [7m])) * 60`),
  lines(`sum(rate(${all} | logfmt | unwrap n [7m]))`),
  lines(`min_over_time(${all} | logfmt | unwrap n [1h]) by (even)`),
  lines(`count_over_time(${all} [10m]) / rate(${all} [5m])`),
  { kind: 'promql', q: 'sum by (job) (rate(orders[1m]))', startMs, endMs, stepMs: 15_000 },
  { kind: 'promql', q: 'avg_over_time(orders[10m])', startMs, endMs },
  { kind: 'metric_label_values', label: 'job', match: [] },
];

describe.each([
  ['a local directory', 3],
  ['a store and a writer on other machines', 1],
])('threads that read %s', (kind, engineThreadsMax) => {
  let querier: TestQuerier;
  beforeAll(() => {
    const isLocal = kind === 'a local directory';
    const store = isLocal ? world.store : { ...world.store, uri: (key: string) => `s3://bucket/${key}` };
    if (!isLocal)
      world.cluster.addService('writer', 'writer-1', {
        hot_files: ({ tenant, tables }) => [
          { files: world.hotFiles(tenant, tables).map((file) => ({ ...file, path: `/elsewhere/${file.name}` })) },
        ],
        fetch_hot_file: async ({ name }) => [
          await readFile(join(world.dir, 'hot', name)).catch(() =>
            Promise.reject(new GrpcError(Status.NOT_FOUND, name)),
          ),
        ],
      });
    const config = { engineThreadsMax, engineThreadAfterMs: 0 };
    querier = new TestQuerier(Object.create(world, { store: { value: store } }), config, join(world.dir, kind));
  });
  afterAll(() => querier.close());

  it.each(tickets.map((ticket) => [ticket.kind, 'q' in ticket ? ticket.q : '', ticket] as const))(
    'give the result of the main thread: %s %s',
    async (_kind, _q, ticket) => {
      const expected = await ask(onMain, ticket);
      expect(expected).toHaveProperty('series' in expected ? 'series.0' : 'rows.0');
      expect(await ask(querier, ticket)).toEqual(expected);
    },
  );

  it('report an invalid query as the main thread does', async () => {
    const errors = [onMain, querier].map((each) => each.get(spans('{ nope', second)).catch((error) => error));
    const [expected, found] = await Promise.all(errors);
    expect([found.code, found.details]).toEqual([Status.INVALID_ARGUMENT, expected.details]);
  });

  it('are counted', async () => {
    expect(String(await querier.metrics.text())).toContain(`signaldb_querier_threads ${engineThreadsMax}\n`);
  });
});
