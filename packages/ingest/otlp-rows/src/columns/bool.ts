import { Bool, type Data, makeData } from 'apache-arrow';
import { bitAt, clearBits, resizedBitmap, setBits } from './bitmap.ts';
import { type Column, handedOver } from './column.ts';
import { NullableColumn } from './nullable.ts';

/** A Bool column with one bit per value. */
export class BoolColumn extends NullableColumn implements Column {
  readonly type = new Bool();
  #values: Uint8Array<ArrayBuffer> = new Uint8Array(0);

  get byteLength(): number {
    return this.rows >> 2;
  }

  append(row: number, value: boolean): void {
    if (row >= this.capacity) this.grow(row + 1);
    if (value) this.#values[row >> 3]! |= 1 << (row & 7);
    this.valid[row >> 3]! |= 1 << (row & 7);
    this.rows = row + 1;
  }

  protected resizeValues(capacity: number): void {
    this.#values = resizedBitmap(this.#values, capacity);
  }

  protected clearValues(from: number, to: number): void {
    clearBits(this.#values, from, to);
  }

  rowBytes(row: number): number {
    return row < this.rows ? 1 : 0;
  }

  repeat(from: number, to: number): void {
    if (to > this.capacity) this.grow(to);
    if (bitAt(this.#values, from)) setBits(this.#values, from + 1, to);
    setBits(this.valid, from + 1, to);
    this.rows = Math.max(this.rows, to);
  }

  copy(from: number, count: number, at: number): void {
    for (let i = 0; i < count; i++) {
      if (bitAt(this.valid, from + i)) this.append(at + i, bitAt(this.#values, from + i));
    }
  }

  take(rows: number): Data<Bool> {
    if (rows > this.capacity) this.grow(rows);
    const data = handedOver(this.#values, (rows + 7) >> 3);
    return makeData({ type: this.type, ...this.takeValidity(rows), data });
  }
}
