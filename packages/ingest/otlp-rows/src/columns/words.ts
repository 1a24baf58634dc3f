import { type Data, type DataType, makeData } from 'apache-arrow';
import { bitAt, setBits } from './bitmap.ts';
import { type Column, handedOver, resized } from './column.ts';
import { NullableColumn } from './nullable.ts';

/**
 * A column of 64-bit values (Int64, Float64, Timestamp). They are written as two 32-bit halves, which avoids bigints.
 */
export class WordsColumn extends NullableColumn implements Column {
  readonly type: DataType;
  #words = new Int32Array(0);

  constructor(type: DataType) {
    super();
    this.type = type;
  }

  get byteLength(): number {
    return this.rows * 8 + (this.rows >> 3);
  }

  append(row: number, lo: number, hi: number): void {
    if (row >= this.capacity) this.grow(row + 1);
    const words = this.#words;
    words[row * 2] = lo;
    words[row * 2 + 1] = hi;
    this.valid[row >> 3]! |= 1 << (row & 7);
    this.rows = row + 1;
  }

  /** Sets the value of a row, even if later rows have been written. */
  set(row: number, lo: number, hi: number): void {
    const { rows } = this;
    this.append(row, lo, hi);
    this.rows = Math.max(rows, row + 1);
  }

  /** A lower bound of the signed integers of some rows, in steps of 2^32. Infinity if there are no rows. */
  lowerBound(from: number, to: number): number {
    let high = Number.POSITIVE_INFINITY;
    for (let row = from; row < to; row++) high = Math.min(high, this.#words[row * 2 + 1] ?? 0);
    return high * 2 ** 32;
  }

  /** The greatest of the signed integers of some rows, as a double. 0 if none is positive. */
  max(from: number, to: number): number {
    const words = this.#words;
    let max = 0;
    for (let row = from; row < to; row++) {
      const value = words[row * 2 + 1]! * 2 ** 32 + (words[row * 2]! >>> 0);
      if (value > max) max = value;
    }
    return max;
  }

  protected resizeValues(capacity: number): void {
    this.#words = resized(this.#words, capacity * 2);
  }

  protected clearValues(from: number, to: number): void {
    this.#words.fill(0, from * 2, to * 2);
  }

  rowBytes(row: number): number {
    return row < this.rows ? 8 : 0;
  }

  repeat(from: number, to: number): void {
    if (to > this.capacity) this.grow(to);
    const words = this.#words;
    const lo = words[from * 2]!;
    const hi = words[from * 2 + 1]!;
    for (let row = from + 1; row < to; row++) {
      words[row * 2] = lo;
      words[row * 2 + 1] = hi;
    }
    setBits(this.valid, from + 1, to);
    this.rows = Math.max(this.rows, to);
  }

  copy(from: number, count: number, at: number): void {
    for (let i = 0; i < count; i++) {
      if (!bitAt(this.valid, from + i)) continue;
      this.append(at + i, this.#words[(from + i) * 2]!, this.#words[(from + i) * 2 + 1]!);
    }
  }

  take(rows: number): Data {
    if (rows > this.capacity) this.grow(rows);
    const words = handedOver(this.#words, rows * 2);
    const Values = this.type.ArrayType === Float64Array ? Float64Array : BigInt64Array;
    const data = new Values(words.buffer, words.byteOffset, rows);
    return makeData({ type: this.type, ...this.takeValidity(rows), data } as Parameters<typeof makeData>[0]) as Data;
  }
}
