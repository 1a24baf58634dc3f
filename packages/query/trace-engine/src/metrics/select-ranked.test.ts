import { expect, it } from '@jest/globals';
import { selectRanked } from './select-ranked.ts';

it.each([
  ['different numbers', (i: number) => (i * 7919) % 1009],
  ['few different numbers', (i: number) => i % 3],
  ['equal numbers', () => 5],
  ['sorted numbers', (i: number) => i - 500],
])('finds each rank among %s', (_name, numberOf) => {
  const numbers = Float64Array.from({ length: 1000 }, (_, i) => numberOf(i));
  const sorted = numbers.slice().sort();
  for (const position of [999, 0, 1, 500, 499, 990]) expect(selectRanked(numbers, position)).toBe(sorted[position]);
});
