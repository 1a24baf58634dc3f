// The times of rows. They are compared as two 32-bit words, which is exact and much faster than with BigInts.

import type { Codes, RowGroup } from '@signaldb/columns';
import type { BoundedRange } from '@signaldb/query-kit/time';
import { firstRows, type Rows } from './rows.ts';

/** The time of row r is `longs[codes[r]]`. `words` is the same memory, with the lower word first. */
export interface Times {
  readonly codes: Codes;
  readonly longs: BigInt64Array;
  readonly words: Int32Array;
}

export async function readTimes(rows: RowGroup, signal: AbortSignal | undefined): Promise<Times> {
  const column = (await rows.read(['time'], signal)).get('time');
  if (column?.values.kind !== 'long') throw new TypeError('the times of log records have to be 64-bit integers');
  const { longs, words } = column.values;
  return { codes: column.isIdentity ? firstRows(rows.rows + 1).subarray(1) : column.codes, longs, words };
}

/** The upper word of a time. It is beyond 32 bits for a time that no row can have. */
export const highOf = (ns: bigint): number => Number(ns >> 32n);
/** The lower word of a time, without a sign. */
export const lowOf = (ns: bigint): number => Number(BigInt.asUintN(32, ns));

/** The rows whose time is in a range. */
export function rowsWithin({ codes, words }: Times, rows: Rows, { min, max }: BoundedRange): Rows {
  const [minHigh, minLow, maxHigh, maxLow] = [highOf(min), lowOf(min), highOf(max), lowOf(max)];
  const kept = new Uint32Array(rows.length);
  let count = 0;
  for (let i = 0; i < rows.length; i++) {
    const at = 2 * codes[rows[i]!]!;
    const high = words[at + 1]!;
    const low = words[at]! >>> 0;
    if (
      (high > minHigh || (high === minHigh && low >= minLow)) &&
      (high < maxHigh || (high === maxHigh && low <= maxLow))
    )
      kept[count++] = rows[i]!;
  }
  return kept.subarray(0, count);
}
