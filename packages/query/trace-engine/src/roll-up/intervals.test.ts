import { expect, it } from '@jest/globals';
import type { SpanRollUp } from '../run/span-roll-up.ts';
import { daySeconds, hourAt, hourNs, intervalOf, isWhole, tickOf, timesOfIntervals } from './intervals.ts';

/** Hour 2 has no spans. */
const rollUpOf = (hours: number[]) =>
  ({
    baseHour: 0,
    hours,
    times: { max: 3n * hourNs - 1n },
    summary: { blocks: [{ info: { rows: [5, 5, 0] } }] },
  }) as unknown as SpanRollUp;

const edges = [0, 60, 300, 3600, 3660, 7200].flatMap((seconds) => [-1, 0, 1].map((ns) => seconds * 1e9 + ns)).slice(1);

it.each([60, 300, 3600, daySeconds])(
  'a span is counted in the only interval of %i seconds that has its time',
  (seconds) => {
    const intervals = timesOfIntervals(rollUpOf([0, 1, 2]), seconds);
    const containing = (ns: number) => intervals.flatMap((times, i) => (times!.min <= ns && ns <= times!.max ? i : []));
    expect(edges.map((ns) => [intervalOf(tickOf(ns), seconds)])).toEqual(edges.map(containing));
  },
);

it.each([
  [[0, 1], true],
  [[0, 2], false],
  [[1], false],
])('only the intervals of the hours %j count; these have all spans: %s', (hours, expected) => {
  const counted = timesOfIntervals(rollUpOf(hours), 3600).flatMap((times) => (times ? hourAt(Number(times.max)) : []));
  expect([[...new Set(counted)], isWhole(rollUpOf(hours))]).toEqual([hours, expected]);
});
