import { type Data, Field, List, makeData } from 'apache-arrow';
import { bitAt } from './bitmap.ts';
import type { Column } from './column.ts';
import { OffsetsColumn } from './nullable.ts';

/** A List column with any column as its child. `add` returns the child's row for a new element. */
export class ListColumn<C extends Column = Column> extends OffsetsColumn implements Column {
  readonly type: List;
  readonly child: C;
  /** The number of elements in all rows. */
  count = 0;

  constructor(child: C, type = new List(new Field('element', child.type, false))) {
    super();
    this.child = child;
    this.type = type;
  }

  get byteLength(): number {
    return this.rows * 4 + (this.rows >> 3) + this.child.byteLength;
  }

  /** Adds an element to the list of `row`, which is created if necessary. Returns the element's row in the child. */
  add(row: number): number {
    this.touch(row);
    const element = this.count++;
    this.offsets[row + 1] = this.count;
    return element;
  }

  /** Creates an empty list in `row` if it has none. */
  touch(row: number): void {
    if (this.rows > row) return;
    if (row >= this.capacity) this.grow(row + 1);
    if (this.rows < row) this.pad(row);
    this.offsets[row + 1] = this.count;
    this.valid[row >> 3]! |= 1 << (row & 7);
    this.rows = row + 1;
  }

  protected clearValues(from: number): void {
    this.count = this.offsets[from]!;
    this.child.truncate(this.count);
  }

  rowBytes(row: number): number {
    if (row >= this.rows) return 0;
    let bytes = 4;
    for (let i = this.offsets[row]!; i < this.offsets[row + 1]!; i++) bytes += this.child.rowBytes(i);
    return bytes;
  }

  repeat(from: number, to: number): void {
    const start = this.offsets[from]!;
    const length = this.count - start;
    for (let row = from + 1; row < to; row++) {
      this.touch(row);
      this.child.copy(start, length, this.count);
      this.count += length;
      this.offsets[row + 1] = this.count;
    }
  }

  copy(from: number, count: number, at: number): void {
    for (let i = 0; i < count; i++) {
      if (!bitAt(this.valid, from + i)) continue;
      const start = this.offsets[from + i]!;
      const length = this.offsets[from + i + 1]! - start;
      this.touch(at + i);
      this.child.copy(start, length, this.count);
      this.count += length;
      this.offsets[at + i + 1] = this.count;
    }
  }

  take(rows: number): Data<List> {
    const child = this.child.take(this.count);
    this.count = 0;
    return makeData({ type: this.type, ...this.takeOffsets(rows), child });
  }
}
