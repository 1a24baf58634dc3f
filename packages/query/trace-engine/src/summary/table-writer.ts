// Encodes the cells of a table in pages of consecutive groups. A query fetches only the pages of the groups that it selects.
import { withCapacity } from '@signaldb/hash';
import { encodePart, type PartInput } from '@signaldb/side-files/summary';
import { type CellTable, partNames, type SetName, type TableShape } from '../run/summary-format.ts';
import { bucketCount, gapFlag } from './sketch.ts';

class NumberList {
  array = new Float64Array(8);
  length = 0;

  push(value: number): void {
    if (this.length === this.array.length) this.array = withCapacity(this.array, this.length + 1);
    this.array[this.length++] = value;
  }

  /** Empties the list. The result is valid until the next `push`. */
  take(): Float64Array {
    const all = this.array.subarray(0, this.length);
    this.length = 0;
    return all;
  }
}

/** Receives the encoded parts of a block. */
export type AddPart = (name: string, bytes: Uint8Array) => void;

/** Up to this many buckets of a cell are sorted by insertion. More are found by a pass over their range. */
const insertedMax = 40;

/** The buckets of the open cell. All writers share them, so a cell has to be written without a pause. */
const countOfBucket = new Float64Array(bucketCount);
const usedBuckets = new Uint16Array(bucketCount);

/** Takes the cells in the order of their groups and intervals. */
export class TableWriter {
  readonly #set: SetName;
  readonly #shape: TableShape;
  readonly #pageSize: number;
  readonly #addPart: AddPart;
  readonly #cells = { lengths: new NumberList(), distances: new NumberList(), counts: new NumberList() };
  readonly #totals = { sums: new NumberList(), maxima: new NumberList(), isNegative: new NumberList() };
  readonly #sketch = {
    entriesOfGroup: new NumberList(),
    furtherOfCell: new NumberList(),
    buckets: new NumberList(),
    further: new NumberList(),
  };
  readonly #pages: number[] = [];
  /** The open group. */
  #group = { cells: 0, entries: 0, interval: 0 };
  /** Totals that the open cell can't take. They become further cells of its interval. */
  readonly #spilled: { count: number; sum: number; max: number }[] = [];
  /** The open cell. */
  readonly #cell = { count: 0, sum: 0, max: 0, buckets: 0 };

  /** @param pageSize a page ends after the group with which it reaches this many cells and entries */
  constructor(set: SetName, shape: TableShape, pageSize: number, addPart: AddPart) {
    this.#set = set;
    this.#shape = shape;
    this.#pageSize = pageSize;
    this.#addPart = addPart;
  }

  /** Adds spans to the open cell of a table of counts or totals. */
  addSpans(count: number, sum: number, max: number): void {
    const cell = this.#cell;
    const isExact = sum < 0 === cell.sum < 0 && Math.abs(cell.sum + sum) <= Number.MAX_SAFE_INTEGER;
    if (cell.count > 0 && !isExact) {
      this.#spilled.push({ ...cell });
      cell.count = cell.sum = 0;
    }
    if (cell.count === 0 || max > cell.max) cell.max = max;
    cell.count += count;
    cell.sum += sum;
  }

  /** The same for a table with buckets. */
  addBucket(bucket: number, count: number): void {
    if (countOfBucket[bucket] === 0) usedBuckets[this.#cell.buckets++] = bucket;
    countOfBucket[bucket]! += count;
    this.#cell.count += count;
  }

  endCell(interval: number): void {
    this.#writeCell(interval);
    while (this.#spilled.length > 0) {
      Object.assign(this.#cell, this.#spilled.pop());
      this.#writeCell(interval);
    }
  }

  #writeCell(interval: number): void {
    const cell = this.#cell;
    this.#cells.distances.push(interval - this.#group.interval);
    this.#cells.counts.push(cell.count);
    this.#group.interval = interval;
    this.#group.cells++;
    if (cell.buckets > 0) this.#writeBuckets();
    else if (this.#shape.measure === 'totals') {
      this.#totals.sums.push(Math.abs(cell.sum));
      this.#totals.maxima.push(Math.abs(cell.max));
      this.#totals.isNegative.push(cell.sum < 0 ? 1 : 0);
    }
    cell.count = cell.sum = cell.max = cell.buckets = 0;
  }

  endGroup(): void {
    this.#cells.lengths.push(this.#group.cells);
    this.#sketch.entriesOfGroup.push(this.#group.entries);
    this.#group = { cells: 0, entries: 0, interval: 0 };
    if (this.#cells.counts.length + this.#sketch.buckets.length >= this.#pageSize) this.#endPage();
  }

  finish(): CellTable {
    if (this.#cells.lengths.length > 0) this.#endPage();
    return { ...this.#shape, pages: this.#pages };
  }

  #writeBuckets(): void {
    const { buckets: size, count } = this.#cell;
    const { buckets, further, furtherOfCell } = this.#sketch;
    const used = usedBuckets;
    const hasGaps = this.#shape.measure === 'sketch';
    sortBuckets(used, size, countOfBucket);
    for (let i = 0; i < size; i++) {
      buckets.push(hasGaps && i > 0 ? gapFlag + used[i - 1]! - used[i]! : used[i]!);
      further.push(countOfBucket[used[i]!]! - 1);
      countOfBucket[used[i]!] = 0;
    }
    furtherOfCell.push(count - size);
    this.#group.entries += size;
  }

  #endPage(): void {
    const name = partNames.page(this.#set, this.#shape, this.#pages.length);
    this.#pages.push(this.#cells.lengths.length);
    const measures = { counts: {}, totals: this.#totals, sketch: this.#sketch, powers: this.#sketch };
    const lists = Object.entries({ ...this.#cells, ...measures[this.#shape.measure] });
    const part: PartInput = Object.fromEntries(lists.map(([array, list]) => [array, list.take()]));
    this.#addPart(name, encodePart(part));
  }
}

/** Sorts the buckets that have a count, the greatest first. */
function sortBuckets(used: Uint16Array, size: number, counts: Float64Array): void {
  if (size > insertedMax) {
    let bucket = 0;
    for (let i = 0; i < size; i++) if (used[i]! > bucket) bucket = used[i]!;
    for (let i = 0; i < size; bucket--) if (counts[bucket] !== 0) used[i++] = bucket;
    return;
  }
  for (let i = 1; i < size; i++) {
    const bucket = used[i]!;
    let to = i;
    for (; to > 0 && used[to - 1]! < bucket; to--) used[to] = used[to - 1]!;
    used[to] = bucket;
  }
}
