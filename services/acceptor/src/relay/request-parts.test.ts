import { expect, it } from '@jest/globals';
import { Refusal } from '../refusal.ts';
import { divisibleSeries, joinResults, partsOf } from './request-parts.ts';

const sumWith = (aggregationTemporality: number) => {
  const metrics = [{ name: 'orders', sum: { aggregationTemporality, dataPoints: [{ asInt: 1 }] } }];
  return JSON.stringify({ resourceMetrics: [{ scopeMetrics: [{ metrics }] }] });
};

it.each([
  ['cumulative sums', true, sumWith(2)],
  ['deltas', false, sumWith(1)],
  ['invalid JSON', false, '{'],
])('a request with %s is divided: %s', (_, isDivided, json) => {
  const request = { tenant: 'default', protocol: 'http', encoding: 'json' } as const;
  for (const read of [divisibleSeries, partsOf]) expect(read(request, Buffer.from(json)) !== undefined).toBe(isDivided);
});

const resultOf = (rows: number, count: number) => ({
  rows,
  tables: [],
  written: { samples: rows, histograms: 2 * rows, exemplars: 3 * rows },
  ...(count > 0 && { rejected: { reason: 'too old', count } }),
});

it.each([
  [0, 0],
  [0, 2],
  [3, 2],
])('adds up parts with %i and %i rejected rows', async (a, b) => {
  expect(await joinResults([resultOf(1, a), resultOf(10, b)].map(async (one) => one))).toEqual(resultOf(11, a + b));
});

it.each([
  [['invalid'], 'invalid'],
  [['invalid', 'log_full'], 'log_full'],
  [['log_full', 'invalid'], 'log_full'],
] as const)('if parts fail with %j, the client gets %s', async (reasons, reason) => {
  const failures = reasons.map((one) => Promise.reject(new Refusal(one, one)));
  await expect(joinResults([Promise.resolve(resultOf(1, 0)), ...failures])).rejects.toMatchObject({ reason });
});
