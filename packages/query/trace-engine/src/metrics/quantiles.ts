import { type BucketCounts, bucketAt, bucketOf, bucketsMax, sumCounts, valueIn } from './bucket-counts.ts';
import { CountTable } from './count-table.ts';
import { type CellNumbers, type GiveNumber, rankInCells } from './rank-in-cells.ts';
import { joinSorted, numbersIn, rankedIn, type SortedCells, sortCells } from './sorted-cells.ts';

/** Up to this many numbers are stored exactly. If there are more, they are counted in buckets. */
export const exactMax = 2 ** 20;
/** The same for sorted numbers of other objects, which aren't copied. Most of them are in the column cache anyway. */
export const sharedMax = 2 ** 24;
/** If the cells of another object have fewer numbers on average, these are copied. A list for each cell would take more memory. */
const listLengthMin = 16;

/** Quantiles of the numbers in many cells. They are exact, unless there are very many numbers. */
export class Quantiles {
  #exact: CellNumbers[] = [];
  #exactCount = 0;
  /** The counts of added numbers. The key is the cell × `bucketsMax` + the bucket. */
  readonly #counts = new CountTable();
  /** The sorted numbers of other quantiles, by cell. */
  readonly #merged = new Map<number, Float64Array[]>();
  #mergedCount = 0;
  /** The counts of merged numbers, by cell. */
  readonly #mergedCounts = new Map<number, BucketCounts>();
  #sorted: SortedCells | undefined;

  /** Adds a number to each cell. Keeps both arrays, and changes that of the cells. */
  add(cells: Uint32Array, numbers: Float64Array): void {
    this.#exact.push({ cells: withoutRest(cells), numbers: withoutRest(numbers) });
    this.#exactCount += cells.length;
    if (this.#exactCount > exactMax) this.#countExact();
  }

  /**
   * Adds the numbers of another object, which has at most `exactMax` and gets no more. `cells` has the cell here for each
   * cell there, or -1 for those to leave out.
   */
  merge(other: Quantiles, cells: Int32Array): void {
    const sorted = other.#sort();
    const { starts, numbers } = sorted;
    if (numbers.length < listLengthMin * (starts.length - 1)) {
      const { cells: own, numbers: wanted } = numbersIn(sorted, cells);
      this.add(own, wanted);
      return;
    }
    for (let i = 0; i < starts.length - 1; i++) {
      if (cells[i]! < 0 || starts[i] === starts[i + 1]) continue;
      this.#mergeList(cells[i]!, numbers.subarray(starts[i], starts[i + 1]));
      this.#mergedCount += starts[i + 1]! - starts[i]!;
    }
    if (this.#mergedCount > sharedMax) this.#countMerged();
  }

  /** The approximate memory of the numbers that are stored exactly. */
  get bytes(): number {
    return 12 * this.#exactCount;
  }

  #mergeList(cell: number, numbers: Float64Array): void {
    const lists = this.#merged.get(cell);
    if (lists) lists.push(numbers);
    else this.#merged.set(cell, [numbers]);
  }

  #sort(): SortedCells {
    this.#sorted ??= sortCells(this.#exact);
    this.#exact = [];
    return this.#sorted;
  }

  #countExact(): void {
    for (const { cells, numbers } of this.#exact)
      for (let i = 0; i < cells.length; i++) this.#counts.add(cells[i]! * bucketsMax + bucketOf(numbers[i]!));
    this.#exact = [];
    this.#exactCount = 0;
  }

  #countMerged(): void {
    for (const [cell, lists] of this.#merged) this.#addCounts(cell, [], lists);
    this.#merged.clear();
    this.#mergedCount = 0;
  }

  #addCounts(cell: number, counts: readonly BucketCounts[], lists: readonly Float64Array[]): void {
    const known = this.#mergedCounts.get(cell);
    this.#mergedCounts.set(cell, sumCounts(known ? [known, ...counts] : counts, lists));
  }

  /**
   * Calls `give` with the quantiles of each cell: the smallest of its numbers that is at least as large as a fraction
   * `q` of them. May be called once.
   */
  read(quantiles: readonly number[], give: GiveNumber): void {
    const rankOf = (q: number, total: number): number => Math.max(1, Math.ceil(q * total));
    const isExact = this.#counts.size === 0 && this.#mergedCounts.size === 0;
    if (isExact && this.#merged.size === 0) {
      rankInCells(this.#exact, (total) => quantiles.map((q) => rankOf(q, total) - 1), give);
      return;
    }
    if (isExact) {
      const { starts, numbers } = this.#sort();
      for (let cell = 0; cell < starts.length - 1; cell++)
        if (starts[cell]! < starts[cell + 1]!) this.#mergeList(cell, numbers.subarray(starts[cell], starts[cell + 1]));
      for (const [cell, parts] of this.#merged) {
        const total = parts.reduce((sum, { length }) => sum + length, 0);
        const lists = parts.length ** 2 > total ? [joinSorted(parts, total)] : parts;
        quantiles.forEach((q, index) => {
          give(cell, index, rankedIn(lists, rankOf(q, total)));
        });
      }
      return;
    }
    this.#countExact();
    this.#countMerged();
    for (const [cell, entries] of Map.groupBy(this.#counts.entries(), ([key]) => Math.floor(key / bucketsMax))) {
      const buckets = entries.map(([key]) => key % bucketsMax);
      this.#addCounts(cell, [{ buckets, counts: entries.map(([, count]) => count) }], []);
    }
    for (const [cell, counts] of this.#mergedCounts) {
      const total = Array.from(counts.counts).reduce((sum, count) => sum + count, 0);
      quantiles.forEach((q, index) => {
        give(cell, index, valueIn(bucketAt(counts, rankOf(q, total))));
      });
    }
  }
}

/** Copies an array if it uses only a small part of its memory. */
function withoutRest<T extends Uint32Array | Float64Array>(array: T): T {
  return array.byteLength * 2 < array.buffer.byteLength ? (array.slice() as T) : array;
}
