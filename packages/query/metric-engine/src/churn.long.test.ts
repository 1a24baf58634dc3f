// Aggregations over long windows with many times the series that a query may hold.
import { expect, it } from '@jest/globals';
import { rangeQuery } from '@signaldb/promql';
import { hourMs } from '@signaldb/side-files/day-index';
import { seriesSourceOf } from './series-source.ts';
import { otlpMetric, otlpRequest } from './testing/otlp-points.ts';
import { inBatches, storeOf } from './testing/test-store.ts';

const t0 = Date.UTC(2026, 0, 1);

// Ten pods in each of 24 hours, from two replicas. Those of the first hours return in the last ones.
const points = Array.from({ length: 240 }, (_, i) =>
  ['a', 'b'].flatMap((replica) =>
    [1, 2].map((minute) => ({
      timeMs: t0 + Math.floor(i / 10) * hourMs + minute * 60_000,
      asInt: i * minute,
      attributes: { pod: `p${i % 200}`, replica },
    })),
  ),
).flat();
const metrics = [otlpMetric('counter', 'c', points), otlpMetric('deltaCounter', 'd', points)];
const source = seriesSourceOf(storeOf(inBatches(otlpRequest({}, ...metrics)), { replicaLabels: ['replica'] }));
const range = { startMs: t0 + 12 * hourMs, endMs: t0 + 24 * hourMs, stepMs: 6 * hourMs };
const limits = { seriesMax: 70, samplesMax: 1500 };

it.each([
  'sum(increase(c_total[1d]))',
  'sum(max_over_time(c_total[7h]))',
  'sum(changes(c_total[1d]))',
  'sum(increase(d_total[1d]))',
])('evaluates %s', async (query) => {
  const expected = await rangeQuery(query, range, { source: { select: source.select } });
  expect(expected).toMatchObject({ series: [{ labels: [] }] });
  expect(await rangeQuery(query, range, { source, limits })).toEqual(expected);
});

it.each(['increase(c_total[1d])', 'sum by (pod) (increase(c_total[1d]))', 'sum by (pod) (changes(c_total[1d]))'])(
  'rejects %s, whose result has too many series',
  (query) =>
    expect(rangeQuery(query, range, { source, limits: { seriesMax: 70 } })).rejects.toThrow('more than 70 series'),
);

it('evaluates an aggregation with more groups than the limit of series, within another', async () => {
  const query = 'sum(max by (pod) (increase(c_total[1d])))';
  const expected = await rangeQuery(query, range, { source: { select: source.select } });
  expect(await rangeQuery(query, range, { source, limits: { seriesMax: 70, samplesMax: 4000 } })).toEqual(expected);
});
