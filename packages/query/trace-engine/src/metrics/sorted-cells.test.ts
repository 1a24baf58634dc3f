import { expect, it } from '@jest/globals';
import { seededRandom } from '@signaldb/traceql/reference';
import { joinSorted, rankedIn, sortCells } from './sorted-cells.ts';

it('sorts the numbers of each cell', () => {
  const parts = [
    { cells: Uint32Array.of(3, 0, 3), numbers: Float64Array.of(5, 7, -1) },
    { cells: Uint32Array.of(0, 3), numbers: Float64Array.of(2, 4) },
  ];
  const { starts, numbers } = sortCells(parts);
  expect([...starts]).toEqual([0, 2, 2, 2, 5]);
  expect([...numbers]).toEqual([2, 7, -1, 4, 5]);
  expect([...sortCells([]).starts]).toEqual([0]);
});

it('finds every rank in several lists of different lengths', () => {
  const random = seededRandom(1);
  for (let round = 0; round < 200; round++) {
    const lists = Array.from({ length: 1 + random(5) }, () =>
      Float64Array.from({ length: 1 + random(30) }, () =>
        random(20) === 0 ? Number.POSITIVE_INFINITY : random(25),
      ).sort(),
    );
    const all = lists.flatMap((list) => [...list]).sort((a, b) => (a === b ? 0 : a - b));
    expect(all.map((_, i) => rankedIn(lists, i + 1))).toEqual(all);
    expect([...joinSorted(lists, all.length)]).toEqual(all);
  }
});
