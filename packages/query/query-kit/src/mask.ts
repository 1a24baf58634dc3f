import type { Column } from '@signaldb/columns';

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
  const words = wordsOf(mask) ?? new Int32Array(0);
  for (let i = 0; i < words.length; i++) words[i]! ^= 0x01010101;
  for (let row = words.length * 4; row < mask.length; row++) mask[row]! ^= 1;
  return mask;
}

/** Searches like `includes`, but much faster. */
export const isEmpty = ({ buffer, byteOffset, length }: Mask): boolean =>
  Buffer.from(buffer, byteOffset, length).indexOf(1) < 0;

export function count(mask: Mask): number {
  let sum = 0;
  for (let row = 0; row < mask.length; row++) sum += mask[row]!;
  return sum;
}

/** The numbers of the selected rows. */
export function rowsIn(mask: Mask): Uint32Array {
  const rows = new Uint32Array(count(mask));
  // Without a branch, because selected rows are unpredictable.
  for (let row = 0, i = 0; i < rows.length; row++) {
    rows[i] = row;
    i += mask[row]!;
  }
  return rows;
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
  let selected = elements;
  for (let level = column.lists.length - 1; level >= 0; level--) {
    const offsets = column.lists[level]!;
    const outer = new Uint8Array(offsets.length - 1);
    for (let item = 0; item < outer.length; item++) {
      for (let i = offsets[item]!; i < offsets[item + 1]!; i++) {
        if (selected[i] === 0) continue;
        outer[item] = 1;
        break;
      }
    }
    selected = outer;
  }
  return selected;
}
