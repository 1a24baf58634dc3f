import { clearBits, resizedBitmap, takeValidity } from './bitmap.ts';
import { grown, nextCapacity } from './column.ts';

/** The rows and the validity of a column whose values have a fixed width. Subclasses store the values. */
export abstract class FixedWidthColumn {
  rows = 0;
  protected capacity = 0;
  protected valid: Uint8Array<ArrayBuffer> = new Uint8Array(0);
  /** The capacity that the previous batch needed. */
  #expected = 0;

  /** Makes room for the values of `capacity` rows. Further values are lost. */
  protected abstract resizeValues(capacity: number): void;
  /** Sets the values of the rows [from, to) to zero. */
  protected abstract clearValues(from: number, to: number): void;

  /** Makes room for at least `rows` rows. */
  protected grow(rows: number): void {
    this.#resize(grown(Math.max(this.capacity, this.#expected), rows));
  }

  #resize(capacity: number): void {
    this.capacity = capacity;
    this.resizeValues(capacity);
    this.valid = resizedBitmap(this.valid, capacity);
  }

  truncate(rows: number): void {
    if (rows >= this.rows) return;
    clearBits(this.valid, rows, this.rows);
    this.clearValues(rows, this.rows);
    this.rows = rows;
  }

  /** Returns the length and validity of `rows` rows and starts again. Call it after handing over the values. */
  protected finish(rows: number): { length: number } & ReturnType<typeof takeValidity> {
    const validity = takeValidity(this.valid, rows);
    this.#expected = nextCapacity(this.capacity, rows);
    this.#resize(0);
    this.rows = 0;
    return { length: rows, ...validity };
  }
}
