import type { Codes, Column } from '@signaldb/columns';
import { scratchOf } from './scratch.ts';

const takeNumbers = scratchOf(Float64Array);

/** The numbers that some rows have in a column, with `ofNull` for null. The result is valid until the next call. */
export function numbersAt(column: Column | undefined, rows: Uint32Array, ofNull = Number.NaN): Float64Array {
  const numbers = takeNumbers(rows.length);
  const codes = column?.isIdentity ? undefined : column?.codes;
  if (column?.values.kind === 'long') gatherLongs(column.values.words, codes, rows, numbers);
  else if (column?.values.kind === 'double') gatherDoubles(column.values.doubles, codes, rows, numbers);
  else return numbers.fill(ofNull);
  if (codes) for (let i = 0; i < rows.length; i++) if (codes[rows[i]!] === 0) numbers[i] = ofNull;
  return numbers;
}

function gatherLongs(words: Int32Array, codes: Codes | undefined, rows: Uint32Array, numbers: Float64Array): void {
  for (let i = 0; i < rows.length; i++) {
    const code = codes === undefined ? rows[i]! + 1 : codes[rows[i]!]!;
    numbers[i] = words[2 * code + 1]! * 2 ** 32 + (words[2 * code]! >>> 0);
  }
}

function gatherDoubles(
  doubles: Float64Array,
  codes: Codes | undefined,
  rows: Uint32Array,
  numbers: Float64Array,
): void {
  for (let i = 0; i < rows.length; i++) numbers[i] = doubles[codes === undefined ? rows[i]! + 1 : codes[rows[i]!]!]!;
}
