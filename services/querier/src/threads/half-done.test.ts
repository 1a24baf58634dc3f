// The engines report each row group of a scan's second half, so the number of reports tells when the first one came.
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { epochNs, tracesOf } from '../testing/spans.ts';
import { TestQuerier, type TestTicket } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';
import { QueryPlacement } from './place-queries.ts';

const hourNs = 3_600_000_000_000n;
/** Each hour has a file. A search for lines opens 32 of them first. */
const hours = 80;
const range = { start: epochNs, end: epochNs + BigInt(hours) * hourNs };
let world: TestWorld;
let querier: TestQuerier;

beforeAll(async () => {
  world = await TestWorld.open();
  const offsets = Array.from({ length: hours }, (_, hour) => BigInt(hour) * hourNs + hourNs / 2n);
  const logRecords = offsets.map((at) => ({ timeUnixNano: `${epochNs + at}`, body: { stringValue: 'paid' } }));
  const resource = { attributes: [{ key: 'service.name', value: { stringValue: 'shop' } }] };
  await world.write('logs', { resourceLogs: [{ resource, scopeLogs: [{ logRecords }] }] });
  await world.write('traces', tracesOf(offsets.map((at, i) => ({ trace: `${i + 1}`, id: '1', at }))));
  await world.commit();
  await world.forgetHot();
  querier = new TestQuerier(world, { engineThreadsMax: 0 });
}, 60_000);
afterAll(async () => {
  await querier.close();
  await world.close();
});

const lines = '{service_name="shop"} |= "paid"';
const count = `count_over_time(${lines} [1h])`;
const logSearch = { kind: 'log_search', q: lines, ...range, direction: 'backward' } as const;
const logMetrics = { kind: 'log_metrics', ...range, stepNs: hourNs, seriesMax: 9, isPartialAllowed: false } as const;
const spanMetrics = { kind: 'metrics', ...range, step: hourNs, exemplars: 0 } as const;

it.each<[string, number, TestTicket]>([
  ['a search for lines', 40, { ...logSearch, limit: 1000 }],
  ['a search for the first lines', 0, { ...logSearch, direction: 'forward', limit: 20 }],
  ['a count of lines', 40, { ...logMetrics, q: count }],
  ['a ratio of lines', 80, { ...logMetrics, q: `bytes_over_time(${lines} [1h]) / bytes_rate(${lines} [1h])` }],
  ['a search for traces', 40, { kind: 'search', q: '{}', ...range }],
  ['a search for the newest traces', 0, { kind: 'search', q: '{}', ...range, limit: 20 }],
  ['a rate of spans', 40, { ...spanMetrics, q: '{} | rate()' }],
  ['a ratio of spans', 80, { ...spanMetrics, q: '({} | count_over_time()) / ({} | max_over_time(duration))' }],
])('%s reports %d row groups as its second half', async (_, expected, ticket) => {
  let reports = 0;
  const { answer } = QueryPlacement.prototype;
  using _spy = jest.spyOn(QueryPlacement.prototype, 'answer').mockImplementation(function (this: unknown, own, run) {
    return answer.call(this, own, { ...run, onHalfDone: () => reports++ });
  });
  expect((await querier.get(ticket)).outcome.status).toBe('COMPLETE');
  expect(Math.abs(reports - expected)).toBeLessThanOrEqual(expected / 40);
});
