import { clearBits, resizedBitmap, takeValidity } from './bitmap.ts';
import { grown, handedOver, nextCapacity, resized } from './column.ts';

/** The rows and the validity of a column. Subclasses store the values. */
export abstract class NullableColumn {
  rows = 0;
  protected capacity = 0;
  protected valid: Uint8Array<ArrayBuffer> = new Uint8Array(0);
  /** The capacity that the previous batch needed. */
  #expected = 0;

  /** Makes room for the values of `capacity` rows. Further values are lost. */
  protected abstract resizeValues(capacity: number): void;
  /** Removes the values of the rows [from, to). */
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
  protected takeValidity(rows: number): { length: number } & ReturnType<typeof takeValidity> {
    const validity = takeValidity(this.valid, rows);
    this.#expected = nextCapacity(this.capacity, rows);
    this.#resize(0);
    this.rows = 0;
    return { length: rows, ...validity };
  }
}

/** A column whose values differ in length. Each row has the offset at which its value begins. */
export abstract class OffsetsColumn extends NullableColumn {
  protected offsets = new Int32Array(1);

  protected resizeValues(capacity: number): void {
    this.offsets = resized(this.offsets, capacity + 1);
  }

  /** Makes the rows before `row` empty if they have no value. */
  protected pad(row: number): void {
    const { offsets, rows } = this;
    const end = offsets[rows]!;
    if (row - rows > 64) offsets.fill(end, rows + 1, row + 1);
    else for (let i = rows + 1; i <= row; i++) offsets[i] = end;
    this.rows = row;
  }

  /** Like `takeValidity`, with the offsets. */
  protected takeOffsets(rows: number): ReturnType<NullableColumn['takeValidity']> & { valueOffsets: Int32Array } {
    if (rows > this.capacity) this.grow(rows);
    if (this.rows < rows) this.pad(rows);
    return { valueOffsets: handedOver(this.offsets, rows + 1), ...this.takeValidity(rows) };
  }
}
