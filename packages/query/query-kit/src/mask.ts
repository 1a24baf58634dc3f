import type { Column } from '@signaldb/columns';
import { countUpTo } from './sorted.ts';

/** A byte for each row: 1 for selected rows, otherwise 0. */
export type Mask = Uint8Array;

/** A mask of the rows for which `test` returns 1. */
export function maskOf(rows: number, test: (row: number) => number): Mask {
  const mask = new Uint8Array(rows);
  for (let row = 0; row < rows; row++) mask[row] = test(row);
  return mask;
}

export const noRows = (rows: number): Mask => new Uint8Array(rows);
export const allRows = (rows: number): Mask => new Uint8Array(rows).fill(1);

/** The rows of a mask in groups of four; the last ones may be left over. Undefined if the mask isn't aligned in memory. */
const wordsOf = ({ buffer, byteOffset, length }: Mask): Int32Array | undefined =>
  byteOffset % 4 === 0 ? new Int32Array(buffer, byteOffset, length >> 2) : undefined;

const noWords = new Int32Array(0);

/** Removes from `mask` the rows that aren't in `other`. */
export function and(mask: Mask, other: Mask): Mask {
  const [words, others] = [wordsOf(mask), wordsOf(other)];
  const done = words && others ? words.length : 0;
  for (let i = 0; i < done; i++) words![i]! &= others![i]!;
  for (let row = done * 4; row < mask.length; row++) mask[row]! &= other[row]!;
  return mask;
}

/** Adds the rows of `other` to `mask`. */
export function or(mask: Mask, other: Mask): Mask {
  const [words, others] = [wordsOf(mask), wordsOf(other)];
  const done = words && others ? words.length : 0;
  for (let i = 0; i < done; i++) words![i]! |= others![i]!;
  for (let row = done * 4; row < mask.length; row++) mask[row]! |= other[row]!;
  return mask;
}

export const andNot = (mask: Mask, other: Mask): Mask => and(mask, not(other.slice()));

export function not(mask: Mask): Mask {
  const words = wordsOf(mask) ?? noWords;
  for (let i = 0; i < words.length; i++) words[i]! ^= 0x01010101;
  for (let row = words.length * 4; row < mask.length; row++) mask[row]! ^= 1;
  return mask;
}

/** Searches like `includes`, but much faster. */
export const isEmpty = ({ buffer, byteOffset, length }: Mask): boolean =>
  Buffer.from(buffer, byteOffset, length).indexOf(1) < 0;

export function count(mask: Mask): number {
  const words = wordsOf(mask) ?? noWords;
  let sum = 0;
  // The multiplication adds the four bytes of a word in its highest one.
  for (let i = 0; i < words.length; i++) sum += Math.imul(words[i]!, 0x01010101) >>> 24;
  for (let row = words.length * 4; row < mask.length; row++) sum += mask[row]!;
  return sum;
}

/** The numbers of the selected rows. `memory` gives the array for them. */
export function rowsIn(mask: Mask, memory = (length: number): Uint32Array => new Uint32Array(length)): Uint32Array {
  const rows = memory(count(mask));
  listRows(mask, wordsOf(mask) ?? noWords, rows);
  return rows;
}

/** Has no branch for each row, because selected rows are unpredictable. */
function listRows(mask: Mask, words: Int32Array, rows: Uint32Array): void {
  let [row, i] = [0, 0];
  for (; row < 4 * words.length && i + 4 <= rows.length; row += 4) {
    const word = words[row >> 2]!;
    if (word === 0) continue;
    rows[i] = row;
    i += word & 1;
    rows[i] = row + 1;
    i += (word >> 8) & 1;
    rows[i] = row + 2;
    i += (word >> 16) & 1;
    rows[i] = row + 3;
    i += word >> 24;
  }
  for (; i < rows.length; row++) {
    rows[i] = row;
    i += mask[row]!;
  }
}

/** The elements of a column whose values are marked with 1 in `hits`, by value number. */
export function elementsWith(column: Pick<Column, 'codes' | 'length' | 'isIdentity'>, hits: Uint8Array): Mask {
  if (column.isIdentity) return hits.slice(1, column.length + 1);
  const { codes } = column;
  const mask = new Uint8Array(column.length);
  for (let i = 0; i < mask.length; i++) mask[i] = hits[codes[i]!]!;
  return mask;
}

/** The rows whose lists contain at least one of the elements. */
export function rowsOfElements(column: Column, elements: Mask): Mask {
  return column.lists.reduceRight((selected, offsets) => itemsWith(offsets, rowsIn(selected)), elements);
}

/** An element that is more than this many items further is found by a binary search. */
const nearItemsMax = 16;

/** Takes time only for the given elements, which ascend. */
function itemsWith(offsets: Uint32Array, elements: Uint32Array): Mask {
  const items = new Uint8Array(offsets.length - 1);
  for (let i = 0, item = 0; i < elements.length; i++) {
    const element = elements[i]!;
    if (element < offsets[0]!) continue;
    if (item + nearItemsMax < items.length && offsets[item + nearItemsMax]! <= element)
      item = countUpTo(offsets, element, item + nearItemsMax) - 1;
    while (item < items.length && offsets[item + 1]! <= element) item++;
    if (item < items.length) items[item] = 1;
  }
  return items;
}
