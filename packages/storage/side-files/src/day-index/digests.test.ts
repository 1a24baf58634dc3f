import { expect, it } from '@jest/globals';
import { digestOfHour, type HourRange, hourRangeOf, periodsOf, sumByHours } from './digests.ts';
import { hourMs, hoursOfSegment, type RollUpSegment } from './roll-up.ts';

const [from, until] = [Date.UTC(2000, 0), Date.UTC(2100, 0)];
const [first, end] = [from / hourMs, until / hourMs];

it.each([
  [from, from + hourMs - 1, true, [first, first]],
  [from, from + hourMs, true, [first, first + 1]],
  [from - 1, from, true, [first - 1, first]],
  [until - 1, until, true, [end - 1, end]],
  [from - 1, until, true, [0, 0]],
  [from - 1, until, false, [first - 1, end]],
])('a file from %i to %i ms, own: %s, has the hours %j', (minMs, maxMs, isOwn, hours) => {
  expect(hourRangeOf({ id: '000000000002afff', minMs, maxMs, isOwn })).toEqual([...hours, 42]);
  expect(hourRangeOf({ id: undefined, minMs, maxMs, isOwn })).toEqual([...hours, NaN]);
});

/** Reads ranges of the form `first-last:digest`. */
const rangesOf = (text: string) =>
  text.split(' ').map((range) => range.split(/[-:]/).map(Number) as unknown as HourRange);

it.each([
  ['2-2:1 1-1:2', '1-1:2 2-2:1'],
  ['1-1:1 1-1:2', '1-1:3'],
  ['1-2:1 2-3:2', '1-3:3'],
  ['1-5:1 2-2:2 4-4:4', '1-5:7'],
  ['1-1:1 1-1:NaN 2-2:2', '1-1:NaN 2-2:2'],
  [`1-1:${2 ** 52 - 1} 1-1:3`, '1-1:2'],
])('%s add up to %s', (ranges, sums) => {
  expect(sumByHours(rangesOf(ranges))).toEqual(rangesOf(sums));
});

it.each([
  [false, [1, 2, 4, 8]],
  [true, [3, 7, 6, 8]],
])('a kind that reads neighbours: %s, needs the digests %j', (readsNeighbours, digests) => {
  const periods = periodsOf(rangesOf('1-1:1 2-3:2 4-4:4 6-6:8'));
  expect(periods.map((_, i) => digestOfHour({ name: '', readsNeighbours }, periods, i))).toEqual(digests);
});

it('a segment has the hours with a digest', () => {
  expect(hoursOfSegment({ baseHour: 5, digests: [0, null, 7] } as unknown as RollUpSegment)).toEqual([5, 7]);
});
