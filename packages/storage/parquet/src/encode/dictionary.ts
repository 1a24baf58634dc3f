// Finds equal values of a column, for dictionary pages and for sorting. Values are hashed without being copied.
import { HashIndex, hashBytes, mix, sameBytes } from '@signaldb/hash';
import { getBit } from '../format/bits.ts';
import { PhysicalType } from '../format/format.ts';
import { giveInts, takeInts } from './int-pool.ts';
import type { PackedColumn } from './pack.ts';

export interface Dictionary {
  /** For each row, the number of its entry, or -1 if it is null. */
  readonly ids: Int32Array;
  readonly count: number;
  /** For each entry, its first row. */
  readonly rows: Int32Array;
}

/** Call this when the dictionary is no longer needed. */
export function releaseDictionary({ ids, rows }: Dictionary): void {
  giveInts(ids);
  giveInts(rows);
}

/**
 * If few values have repeated after this many, the dictionary is abandoned. Ids of users and sessions often repeat only
 * after some ten thousand rows, and data pages are too small for the compression to find such repetitions.
 */
const probationValuesDefault = 32_768;
const distinctShareMax = 0.7;

/** The distinct values of a column, or undefined if few values repeat (unless `always` is set). */
export function buildDictionary(
  column: PackedColumn,
  physical: number,
  always = false,
  probationValues = probationValuesDefault,
): Dictionary | undefined {
  const probation = always ? -1 : probationValues;
  switch (physical) {
    case PhysicalType.BYTE_ARRAY:
      return bytesDictionary(column, probation);
    case PhysicalType.INT32:
    case PhysicalType.FLOAT:
      return wordsDictionary(column, words(column), 1, probation);
    case PhysicalType.INT64:
    case PhysicalType.DOUBLE:
      return wordsDictionary(column, words(column), 2, probation);
    default:
      return undefined;
  }
}

const words = ({ values }: PackedColumn): Int32Array =>
  new Int32Array(values!.buffer, values!.byteOffset, values!.byteLength >> 2);

/** All dictionaries of a thread are built in this index, one after another, so that they don't allocate memory. */
const index = new HashIndex(1024);

/** `rows` has room for every row. The dictionary gets a copy of its used part, because many are kept at once. */
function finish(ids: Int32Array, rows: Int32Array): Dictionary {
  const used = takeInts(Math.max(1, index.size));
  used.set(rows.subarray(0, index.size));
  giveInts(rows);
  return { ids, count: index.size, rows: used };
}

function abandon(ids: Int32Array, rows: Int32Array): undefined {
  giveInts(ids);
  giveInts(rows);
}

function bytesDictionary(column: PackedColumn, probation: number): Dictionary | undefined {
  const { length, validity } = column;
  const offsets = column.offsets!;
  const bytes = column.values as Uint8Array;
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const ids = takeInts(length);
  const rows = takeInts(length);
  index.clear();
  let seen = 0;
  let previous = -1; // the last row with a value
  let streak = 0; // the number of consecutive rows that equal the one before
  let block = blockRowsMin;
  for (let row = 0; row < length; row++) {
    if (validity !== undefined && ((validity[row >> 3]! >> (row & 7)) & 1) === 0) {
      ids[row] = -1;
      continue;
    }
    const start = offsets[row]!;
    const size = offsets[row + 1]! - start;
    if (
      previous >= 0 &&
      offsets[previous + 1]! - offsets[previous]! === size &&
      sameBytes(view, start, view, offsets[previous]!, size)
    ) {
      ids[row] = ids[previous]!;
      previous = row;
      if (++streak < blockRowsMin || size === 0) continue;
      const alike = rowsAlike(buffer, column, row, Math.min(block, length - row - 1));
      ids.fill(ids[row]!, row + 1, row + 1 + alike);
      row += alike;
      previous = row;
      streak = alike > 0 ? streak : 0;
      block = alike > 0 ? Math.min(block * 2, blockRowsMax) : blockRowsMin;
      continue;
    }
    streak = 0;
    const hash = hashBytes(view, start, size, size);
    let id = index.find(hash);
    for (; id >= 0; id = index.findNext(id)) {
      const first = rows[id]!;
      if (offsets[first + 1]! - offsets[first]! === size && sameBytes(view, start, view, offsets[first]!, size)) break;
    }
    if (id < 0) {
      id = index.add(hash);
      rows[id] = row;
    }
    ids[row] = id;
    previous = row;
    if (++seen === probation && index.size > seen * distinctShareMax) return abandon(ids, rows);
  }
  return finish(ids, rows);
}

/**
 * After this many equal rows, whole blocks of rows are compared at once, because the rows of one sender have the same
 * resource attributes.
 */
const blockRowsMin = 8;
const blockRowsMax = 1024;

/** How many of the next `count` rows equal `row`: either all or none. */
function rowsAlike(bytes: Buffer, { offsets, validity }: PackedColumn, row: number, count: number): number {
  const start = offsets![row]!;
  const size = offsets![row + 1]! - start;
  for (let k = row + 1; k <= row + count; k++) {
    if (offsets![k + 1]! - offsets![k]! !== size || (validity && !getBit(validity, k))) return 0;
  }
  const end = start + count * size;
  return bytes.compare(bytes, start, end, start + size, end + size) === 0 ? count : 0;
}

/**
 * Numbers of one or two 32-bit words, which are distinguished by their bits. So 0 and -0 stay different, and so do
 * different NaNs.
 */
function wordsDictionary(
  column: PackedColumn,
  values: Int32Array,
  width: 1 | 2,
  probation: number,
): Dictionary | undefined {
  const { length, validity } = column;
  const ids = takeInts(length);
  const rows = takeInts(length);
  index.clear();
  let seen = 0;
  let id = -1;
  let previousLow = 0;
  let previousHigh = 0;
  for (let row = 0; row < length; row++) {
    if (validity !== undefined && !getBit(validity, row)) {
      ids[row] = -1;
      continue;
    }
    const low = values[row * width]!;
    const high = width === 2 ? values[row * 2 + 1]! : 0;
    // Times, hours and flags usually equal those of the previous row.
    if (id < 0 || low !== previousLow || high !== previousHigh) {
      // Values with the same hash and the same lower word have the same upper word.
      const hash = low ^ mix(high);
      id = index.find(hash);
      while (id >= 0 && values[rows[id]! * width] !== low) id = index.findNext(id);
      if (id < 0) {
        id = index.add(hash);
        rows[id] = row;
      }
      previousLow = low;
      previousHigh = high;
    }
    ids[row] = id;
    if (++seen === probation && index.size > seen * distinctShareMax) return abandon(ids, rows);
  }
  return finish(ids, rows);
}
