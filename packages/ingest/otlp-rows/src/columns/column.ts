import type { Data, DataType } from 'apache-arrow';

/**
 * A growing Arrow column. Rows are written in ascending order, each at most once. Skipped rows are null. `rows` is the
 * last written row plus one, so `rows === row + 1` means that `row` has a value.
 */
export interface Column {
  readonly type: DataType;
  readonly rows: number;
  /** The current size of the values in bytes. */
  readonly byteLength: number;
  /** Removes all rows from `rows` on. */
  truncate(rows: number): void;
  /** Copies the value of row `from`, which must be the last written one, to all rows up to `to`, exclusive. */
  repeat(from: number, to: number): void;
  /** Appends a copy of the rows [from, from + count) at row `at`. */
  copy(from: number, count: number, at: number): void;
  /** The size of a row in bytes. */
  rowBytes(row: number): number;
  /** Returns `rows` rows as Arrow data and starts again. The buffers belong to the receiver. */
  take(rows: number): Data;
}

/** The initial capacity of a column. */
const ROWS_MIN = 64;

/** The next capacity that is at least `needed`. */
export function grown(capacity: number, needed: number): number {
  let next = Math.max(capacity, ROWS_MIN);
  while (next < needed) next *= 2;
  return next;
}

/** Returns the values with room for `capacity` of them. Further values are lost. */
export function resized(values: Int32Array, capacity: number): Int32Array<ArrayBuffer> {
  const next = new Int32Array(capacity);
  next.set(values.subarray(0, capacity));
  return next;
}

/** The first `used` elements of a finished buffer. Returns the buffer itself if it is mostly used, or else a copy. */
export function handedOver<T extends Int32Array<ArrayBuffer> | Uint8Array<ArrayBuffer>>(buffer: T, used: number): T {
  return (used * 2 >= buffer.length ? buffer.subarray(0, used) : buffer.slice(0, used)) as T;
}

/** The initial capacity for the next batch: a little more than recent ones needed. Spare room stays with a batch. */
export function nextCapacity(capacity: number, used: number): number {
  const wanted = Math.ceil(used * 1.125);
  return used * 1.5 < capacity ? Math.max(wanted, Math.floor(capacity * 0.7)) : Math.max(wanted, capacity);
}
