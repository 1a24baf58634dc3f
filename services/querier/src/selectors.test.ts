// Runs the table of selectors through every language, on each form in which rows are stored. The cases share a querier,
// so a cache that mixes accounts up fails them too.
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { TestHead } from '@signaldb/metric-engine/testing/test-head';
import { ask, batchesOf, storeOf } from '@signaldb/metric-engine/testing/test-store';
import { parsePromqlResult } from '@signaldb/protocol';
import { policyOf } from '@signaldb/query-kit/policy';
import { type SelectorRow, selectorCases, selectorRows } from '@signaldb/query-kit/testing/selector-cases';
import { attributesOf, epochNs, spanIdOf, traceIdOf } from './testing/spans.ts';
import { TestQuerier, type TestTicket } from './testing/test-querier.ts';
import { TestWorld } from './testing/test-world.ts';

const hourNs = 3_600_000_000_000n;
const range = { start: epochNs - hourNs, end: epochNs + hourNs };
const timeMs = Number(epochNs / 1_000_000n) + 1000;
const timeOf = (i: number): string => String(epochNs + BigInt(i + 1));
const nameOf = ({ id }: SelectorRow): string => `row-${id}`;
const resourceOf = (row: SelectorRow) => ({
  attributes: attributesOf({ ...row.resource, 'k8s.pod.name': nameOf(row) }),
});

function metricsOf(rows: readonly SelectorRow[]): object {
  const resourceMetrics = rows.map((row) => {
    const point = { timeUnixNano: timeOf(0), asInt: 1, attributes: attributesOf({ ...row.own, id: nameOf(row) }) };
    const exemplars = [{ timeUnixNano: timeOf(0), asInt: 1, traceId: traceIdOf('1') }];
    const sum = { isMonotonic: true, aggregationTemporality: 2, dataPoints: [{ ...point, exemplars }] };
    return { resource: resourceOf(row), scopeMetrics: [{ metrics: [{ name: row.metric, sum }] }] };
  });
  return { resourceMetrics };
}

/** Each copy of the rows is one trace. */
async function writeRecords(tenant: string, rows: readonly SelectorRow[], copies: number): Promise<void> {
  const repeat = (row: SelectorRow, fields: (i: number) => object) =>
    Array.from({ length: copies }, (_, i) => ({ attributes: attributesOf(row.own ?? {}), ...fields(i) }));
  const resourceSpans = rows.map((row) => {
    const spanId = spanIdOf(String(row.id.charCodeAt(0)));
    const times = { startTimeUnixNano: timeOf(0), endTimeUnixNano: timeOf(1) };
    const spans = repeat(row, (i) => ({ traceId: traceIdOf(String(i + 1)), spanId, name: nameOf(row), ...times }));
    return { resource: resourceOf(row), scopeSpans: [{ spans }] };
  });
  const resourceLogs = rows.map((row) => {
    const logRecords = repeat(row, (i) => ({ timeUnixNano: timeOf(i), body: { stringValue: nameOf(row) } }));
    return { resource: resourceOf(row), scopeLogs: [{ logRecords }] };
  });
  await world.write('traces', { resourceSpans }, tenant);
  await world.write('logs', { resourceLogs }, tenant);
}

let world: TestWorld;
let querier: TestQuerier;
const head = new TestHead();

beforeAll(async () => {
  world = await TestWorld.open();
  world.hasSeriesIndexes = true;
  world.hasSummaries = true;
  await writeRecords('indexed', selectorRows.slice(0, 5), 1700);
  await writeRecords('indexed', selectorRows.slice(5), 1);
  world.rowGroupRowsMax = 2;
  await world.write('metrics', metricsOf(selectorRows), 'indexed');
  await world.commit();
  await world.forgetHot();
  world.rowGroupRowsMax = 100;
  await writeRecords('hot', selectorRows, 1);
  await world.write('metrics', metricsOf(selectorRows), 'hot');
  // With many series for each label, the head starts from the permitted labels.
  const copies = selectorRows.flatMap((row) =>
    Array.from({ length: 20 }, (_, copy) => ({ ...row, own: { ...row.own, copy } })),
  );
  for (const { table, batch } of batchesOf([metricsOf(copies)])) await head.add(table, [batch]);
  querier = new TestQuerier(world, { engineThreadsMax: 0 });
});
afterAll(async () => {
  await querier.close();
  await world.close();
});

/** The rows that any part of a response names. */
function idsIn(response: unknown): string {
  const text = JSON.stringify(response, (_, value) => (typeof value === 'bigint' ? 0 : value));
  return selectorRows.map((row) => (text.includes(nameOf(row)) ? row.id : '')).join('');
}

async function visibleIds(tenant: string, selectors: string[], ticket: TestTicket): Promise<string> {
  const { rows, batches } = await querier.get({ ...ticket, tenant, restrictions: [{ tenant, selectors }] });
  return idsIn(['promql', 'log_metrics', 'log_volume'].includes(ticket.kind) ? parsePromqlResult(batches) : rows);
}

const lines = { ...range, q: '{k8s_pod_name=~".+"}' };
const lineCounts = `sum by (k8s_pod_name) (count_over_time(${lines.q}[1h]))`;
const recordTickets: TestTicket[] = [
  { kind: 'trace', traceId: traceIdOf('1') },
  { kind: 'search', q: '{ trace:id = "1" } | select(name)', spss: 10 },
  { kind: 'tag_values', tag: 'name' },
  { kind: 'metrics', q: '{} | count_over_time() by (name)', ...range, step: hourNs, exemplars: 0 },
  { kind: 'log_search', ...lines, limit: 10, direction: 'forward' },
  { kind: 'log_metrics', ...range, q: lineCounts, stepNs: hourNs, seriesMax: 10, isPartialAllowed: false },
  { kind: 'log_streams', ...range, match: [lines.q] },
  { kind: 'log_label_values', ...range, q: '', label: 'k8s_pod_name' },
  { kind: 'log_volume', ...lines, aggregateBy: 'series' },
];
const counters = '{__name__=~".+_total"}';
const seriesTickets: TestTicket[] = [
  { kind: 'promql', q: counters, startMs: timeMs, endMs: timeMs },
  { kind: 'metric_series', match: [counters] },
  { kind: 'metric_label_values', match: [], label: 'id' },
  { kind: 'metric_exemplars', match: [counters] },
];

describe.each(selectorCases)('%j', (selectors, records, series) => {
  it.each(['hot', 'indexed'])('in TraceQL, LogQL and PromQL on %s files', async (tenant) => {
    for (const ticket of [...recordTickets, ...seriesTickets]) {
      const expected = recordTickets.includes(ticket) ? records : series;
      expect([ticket.kind, await visibleIds(tenant, selectors, ticket)]).toEqual([ticket.kind, expected]);
    }
  });

  it.each(['hot', 'indexed'])('in the names of metrics in %s files', async (tenant) => {
    const restricted = { tenant, restrictions: [{ tenant, selectors }] };
    const names = await querier.get({ kind: 'metric_label_values', match: [], label: '__name__', ...restricted });
    const metadata = await querier.get({ kind: 'metric_metadata', ...restricted });
    const expected = new Set(selectorRows.filter(({ id }) => series.includes(id)).map(({ labels }) => labels.__name__));
    for (const listed of [names.rows.map(({ text }) => text), metadata.rows.map(({ name }) => name)])
      expect(new Set(listed.filter((name) => name !== 'target_info'))).toEqual(expected);
  });

  it('in a writer’s head', async () => {
    for (const reader of head.readers)
      expect(idsIn(await ask(storeOf([], { head: reader, policy: policyOf(selectors) }), counters, timeMs))).toBe(
        series,
      );
  });

  it('in SQL', async () => {
    const sql = `SELECT (SELECT list(name) FROM traces)::VARCHAR AS spans, (SELECT list(body) FROM logs)::VARCHAR AS lines,
      (SELECT list("metric.id") FROM metrics_sum)::VARCHAR AS points`;
    const { rows } = await querier.sql(sql, { tenant: 'hot', restrictions: [{ tenant: 'hot', selectors }] });
    expect(Object.values(rows[0]!).map(idsIn)).toEqual([records, records, series]);
  });
});

it('applies to each tenant of a query its own selectors', async () => {
  const restrictions = [
    { tenant: 'indexed', selectors: ['{service_name="pay"}'] },
    { tenant: 'hot', selectors: ['{namespace="shop-eu"}'] },
  ];
  const tenants = { tenant: 'hot', otherTenants: ['indexed'], restrictions };
  expect(idsIn((await querier.get({ kind: 'log_streams', ...range, match: [lines.q], ...tenants })).rows)).toBe('bf');
  expect(idsIn((await querier.get({ kind: 'metric_series', match: [counters], ...tenants })).rows)).toBe('bf');
});

it('raises no error that quotes a hidden row', async () => {
  const sql = `SELECT body FROM logs WHERE CASE WHEN body = 'row-b' THEN true ELSE body::INT > 0 END`;
  expect(await visibleIds('hot', ['{service_name="pay"}'], { kind: 'sql', sql })).toBe('b');
  await expect(visibleIds('hot', [], { kind: 'sql', sql: 'EXPLAIN FROM logs' })).rejects.toThrow('has selectors');
});

it.each([undefined, 1000])('hides the series of teams from shared rules, with the step %s', async (stepMs) => {
  const ticket = {
    kind: 'promql',
    tenant: 'hot',
    q: 'orders_total',
    startMs: timeMs,
    endMs: timeMs + 9000,
    stepMs,
  } as const;
  for (const [hidesTeams, ids] of [
    [undefined, 'acej'],
    [true, 'ace'],
  ] as const)
    expect(idsIn(parsePromqlResult((await querier.get({ ...ticket, hidesTeams })).batches))).toBe(ids);
});
