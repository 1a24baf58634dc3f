import { expect, it } from '@jest/globals';
import { showsCounts } from './promql-text.ts';

it.each([
  ['latency_seconds', false],
  ['sum by (job) (rate(requests_total[1m]))', true],
  ['COUNT by (job) (up)', true],
  ['increase(requests_total[1h]) / 60', true],
  ['histogram_quantile(0.9, sum by (le) (rate(latency_bucket[1m])))', false],
  ['count(histogram_quantile(0.9, latency) > 1)', true],
  ['latency_seconds{call="rate(x)"}', false],
  ['rate(requests_total{call="histogram_quantile"}[1m])', true],
  ['latency_seconds # rate(', false],
  ['rate(unfinished', true],
])('%s shows counts: %s', async (query, expected) => expect(await showsCounts(query)).toBe(expected));
