import { expect, it } from '@jest/globals';
import { selectedMetric, unitOfQuery } from './promql-text.ts';

it.each([
  ['rate(a_total[1m])', '', true, true],
  ['SUM by (job) (rate(net_bytes_total[1m]))', 'bytes', true, true],
  ['increase(net_bytes_total[1m])', 'bytes', false, true],
  ['count(heap_bytes)', '', false, true],
  ['rate(a_seconds_count[1m])', '', true, true],
  ['histogram_quantile(0.95, sum by (le) (rate(a_seconds_bucket[1m])))', 'seconds', false, false],
  ['max(heap_bytes{job="rate(x)"}) # rate(', 'bytes', false, false],
  ['heap_bytes / 1024', '', false, false],
  ['process_start_time_seconds', '', false, false],
  ['rate', '', false, false],
])('finds the unit of %s', async (query, unit, isPerSecond, showsCounts) =>
  expect(await unitOfQuery(query)).toEqual({ unit, isPerSecond, showsCounts }),
);

it.each([
  [' up ', 'up'],
  ['a:b{job="}", x=~"\\""}', 'a:b'],
  ['a{x="1"} + b{y="2"}', undefined],
  ['a offset 5m', undefined],
  ['{__name__=~"a|b"}', undefined],
])('finds the metric that %s selects', (query, name) => expect(selectedMetric(query)).toBe(name));

it.each([
  ['COUNT by (job) (up)', true],
  ['increase(requests_total[1h]) / 60', true],
  ['count(histogram_quantile(0.9, latency) > 1)', true],
  ['rate(requests_total{call="histogram_quantile"}[1m])', true],
  ['rate(unfinished', true],
])('%s shows counts: %s', async (query, expected) => expect((await unitOfQuery(query)).showsCounts).toBe(expected));
