import { expect, it } from '@jest/globals';
import type { Series } from './prometheus-api.ts';
import { resultDifference } from './result-difference.ts';

const times = Array.from({ length: 11 }, (_, i) => i);
const series = (at: (time: number) => number, labels = {}, from = 0): Series => ({
  labels,
  values: new Map(times.slice(from).map((time) => [time, at(time)])),
});
const noise = (seed: number) => (time: number) => Math.abs(Math.sin(seed * 977 + time * 131) * 1e4) % 1;
const many = (seed: number) => Array.from({ length: 2000 }, (_, i) => series(noise(seed + i), { pod: `${i}` }));

it.each<[string, Series[], Series[], string | undefined]>([
  ['a counter that is scraped later', [series((t) => t)], [series((t) => t + 1.5)], undefined],
  ['random gauges', many(0), many(5000), undefined],
  ['a series that has just appeared', [series(() => 1, {}, 9)], [], undefined],
  [
    'other labels and spellings',
    [series(() => NaN, { le: '5.0', a: 'a' })],
    [series(() => NaN, { le: '5', b: 'b' })],
    undefined,
  ],
  ['half of a sum', [series((t) => 90 + t)], [series((t) => 45 + t / 2)], '{} is 100 in Prometheus and 50 in SignalDB'],
  ['NaN for a number', [series(() => 1)], [series(() => NaN)], '{} is 1 in Prometheus and NaN in SignalDB'],
  ['missing series', many(0), many(0).slice(2), '{pod="0"} is only in Prometheus (2 of 2000 series differ)'],
  ['a further series', [], [series(() => 1, { job: 'a' })], '{job="a"} is only in SignalDB'],
])('judges %s', (_, theirs, ours, expected) => {
  expect(resultDifference([theirs, ours], times, true)).toBe(expected);
});
