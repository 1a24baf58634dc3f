import { expect, it } from '@jest/globals';
import { columnOf } from '@signaldb/columns';
import { maskOf, rowsIn, rowsOfElements } from './mask.ts';

it.each([1, 7, 40, 333, 2999])('finds the rows of every %ith element, among many empty lists', (distance) => {
  const sizes = Array.from({ length: 3000 }, (_, row) => (row % 100 < 50 ? 0 : row % 5));
  const rowOf = sizes.flatMap((size, row) => Array<number>(size).fill(row));
  const offsets = new Uint32Array(sizes.length + 1);
  for (const [row, size] of sizes.entries()) offsets[row + 1] = offsets[row]! + size;
  const column = { ...columnOf({ kind: 'bool', count: 2 }, new Uint8Array(rowOf.length)), lists: [offsets] };
  const elements = maskOf(rowOf.length, (element) => Number(element % distance === 0));
  const expected = new Set(rowOf.filter((_, element) => elements[element] === 1));
  expect([...rowsIn(rowsOfElements(column, elements))]).toEqual([...expected]);
});
