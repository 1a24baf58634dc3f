import { expect, it } from '@jest/globals';
import { chooseWindows, estimatePoints } from './sample.ts';

const byMinute = (counts: readonly number[]) => new Map(counts.map((count, i) => [60 * (i + 1), count]));

it.each<[string, number, number[][], string[]]>([
  ['nothing if few steps have exceptions', 2e6, [[0, 9, 0, 0, 9]], []],
  ['the ends of the first, the middle and the last step', 2e6, [[1, 1, 1, 1, 1]], ['40-60', '160-180', '280-300']],
  [
    'the step of a type that the ends lack',
    2e6,
    [
      [1, 1, 1, 1, 1],
      [0, 1],
    ],
    ['40-60', '100-120', '280-300'],
  ],
])('samples %s', (_, spans, types, seconds) => {
  const steps = { rows: byMinute(Array(5).fill(spans)), stepSeconds: 60 };
  const counts = types.map((one) => ({ points: byMinute(one) }));
  const windows = chooseWindows({ fromMs: 0, toMs: 300_000 }, counts, steps);
  expect(windows.map(({ fromMs, toMs }) => `${fromMs / 1000}-${toMs / 1000}`)).toEqual(seconds);
});

it('gives a storm the records that were not read, but only in the steps near it', () => {
  const old = { records: 2, isWhole: true };
  const estimated = estimatePoints(byMinute([2, 2, 1002, 1002]), [
    { time: 60, records: 2, readings: [old, { records: 0, isWhole: false }] },
    { time: 240, records: 1002, readings: [old, { records: 80, isWhole: false }] },
  ]);
  expect(estimated.map((points) => [...points.values()].map(Math.round))).toEqual([
    [2, 2, 2, 2],
    [0, 0, 1000, 1000],
  ]);
});
