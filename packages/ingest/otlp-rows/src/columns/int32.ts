import { type Data, Int32, makeData } from 'apache-arrow';
import { bitAt, setBits } from './bitmap.ts';
import { type Column, handedOver, resized } from './column.ts';
import { NullableColumn } from './nullable.ts';

/** An Int32 column. */
export class Int32Column extends NullableColumn implements Column {
  readonly type = new Int32();
  #values = new Int32Array(0);

  get byteLength(): number {
    return this.rows * 4 + (this.rows >> 3);
  }

  append(row: number, value: number): void {
    if (row >= this.capacity) this.grow(row + 1);
    this.#values[row] = value;
    this.valid[row >> 3]! |= 1 << (row & 7);
    this.rows = row + 1;
  }

  /** The value of a written row. */
  at(row: number): number {
    return this.#values[row]!;
  }

  protected resizeValues(capacity: number): void {
    this.#values = resized(this.#values, capacity);
  }

  protected clearValues(from: number, to: number): void {
    this.#values.fill(0, from, to);
  }

  rowBytes(row: number): number {
    return row < this.rows ? 4 : 0;
  }

  repeat(from: number, to: number): void {
    if (to > this.capacity) this.grow(to);
    this.#values.fill(this.#values[from]!, from, to);
    setBits(this.valid, from + 1, to);
    this.rows = Math.max(this.rows, to);
  }

  copy(from: number, count: number, at: number): void {
    for (let i = 0; i < count; i++) if (bitAt(this.valid, from + i)) this.append(at + i, this.#values[from + i]!);
  }

  take(rows: number): Data<Int32> {
    if (rows > this.capacity) this.grow(rows);
    const data = handedOver(this.#values, rows);
    return makeData({ type: this.type, ...this.takeValidity(rows), data });
  }
}
