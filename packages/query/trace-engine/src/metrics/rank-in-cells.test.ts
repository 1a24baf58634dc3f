import { expect, it } from '@jest/globals';
import { rankInCells } from './rank-in-cells.ts';

const count = 5000;

/** Numbers that are different on each run of the loop, but the same on each run of the test. */
const scattered = (i: number): number => Math.imul(i + 1, 0x9e3779b1) >>> 0;

it.each([
  ['durations', 20, (i: number) => scattered(i) * 1000],
  ['negative numbers and fractions', 3, (i: number) => (scattered(i) - 2 ** 31) / 1e7],
  ['numbers of all sizes', 5, (i: number) => (i % 2 === 0 ? 1 : -1) * 10 ** ((scattered(i) % 600) - 300)],
  ['infinite numbers and zeros', 4, (i: number) => [0, -0, 1, Infinity, -Infinity][i % 5]!],
  ['equal numbers', 2, () => 7],
  ['more cells than there are buckets', 2 ** 20, (i: number) => i],
])('finds numbers by their position among %s', (_name, cellCount, numberOf) => {
  const numbers = Float64Array.from({ length: count }, (_, i) => numberOf(i));
  const cells = Uint32Array.from({ length: count }, (_, i) => scattered(i * 7) % cellCount);
  const expected: (readonly [cell: number, index: number, value: number])[] = [];
  const positionsOf = (total: number) => [0, total >> 1, total - 1];
  for (const [cell, own] of Map.groupBy(numbers.keys(), (i) => cells[i]!)) {
    const sorted = Float64Array.from(own, (i) => numbers[i]!).sort();
    for (const [index, position] of positionsOf(sorted.length).entries())
      expected.push([cell, index, sorted[position]!]);
  }
  const found: (readonly [cell: number, index: number, value: number])[] = [];
  const parts = [0, 1000, 1000, count].flatMap((from, i, all) =>
    i === 0 ? [] : { cells: cells.slice(all[i - 1], from), numbers: numbers.slice(all[i - 1], from) },
  );
  rankInCells(parts, positionsOf, (...one) => found.push(one));
  const inOrder = (a: readonly number[], b: readonly number[]) => a[0]! - b[0]! || a[1]! - b[1]!;
  expect(found.sort(inOrder)).toEqual(expected.sort(inOrder));
});

it('finds nothing if there are no numbers', () => {
  rankInCells(
    [],
    () => [0],
    () => expect(true).toBe(false),
  );
});
