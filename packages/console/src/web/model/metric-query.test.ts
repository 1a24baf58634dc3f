import { expect, it } from '@jest/globals';
import { metricQuery } from './metric-query.ts';

const choice = { by: 'job', aggregation: 'avg', filters: [], intervalSeconds: 15, stepSeconds: 1 };

it.each([
  ['a_total', 'counter', {}, 'sum by (job) (rate(a_total[120s]))'],
  ['a_bucket', undefined, {}, 'histogram_quantile(0.95, sum by (le, job) (rate(a_bucket[120s])))'],
  ['a', 'histogram', {}, 'histogram_quantile(0.95, sum by (job) (rate(a[120s])))'],
  ['a.b_count', 'gauge', {}, 'avg by (job) ({"a.b_count"})'],
  ['a', 'gauge', { aggregation: 'sum' }, 'sum by (job) (a)'],
  ['a_total', 'counter', { intervalSeconds: 300 }, 'sum by (job) (rate(a_total[660s]))'],
  ['a_total', 'counter', { intervalSeconds: 300, stepSeconds: 1800 }, 'sum by (job) (rate(a_total[2100s]))'],
  ['a', 'gauge', { intervalSeconds: 600, by: '' }, 'last_over_time(a[1260s])'],
])('suits %s of the type %s with %j', (name, type, more, query) => {
  expect(metricQuery({ ...choice, name, type, ...more })).toBe(query);
});
