// Range functions that need only a partial aggregate of fixed size for each segment, such as a count and a sum. Windows
// are computed with the two-stacks algorithm for sliding windows, which merges each partial aggregate twice, however
// many windows it is in.
import { StepCells } from '@signaldb/query-kit/series';
import { compareOrders, type LineOrder, orderWidth } from '../select/line-order.ts';
import type { Collector, CollectorOptions, SeriesWindows } from './collector.ts';

/** The offsets in a partial aggregate. The third number is the squares of a variance, or begins the order of a line. */
export const [countAt, valueAt, squaresAt, orderAt] = [0, 1, 2, 2];

/** A kind of partial aggregate. Two that have samples can be merged in any order. */
interface Aggregate {
  readonly width: number;
  /** Merges the one at `from[j]` into the one at `into[i]`, except for the count. */
  readonly merge: (into: Float64Array, i: number, from: Float64Array, j: number) => void;
}

export const sum: Aggregate = {
  width: 2,
  merge(into, i, from, j) {
    into[i + valueAt]! += from[j + valueAt]!;
  },
};

/** The greatest value for the sign 1, and the least for -1. NaN loses against any number. */
export const extreme = (sign: 1 | -1): Aggregate => ({
  width: 2,
  merge(into, i, from, j) {
    const [kept, other] = [into[i + valueAt]!, from[j + valueAt]!];
    if (sign * other > sign * kept || Number.isNaN(kept)) into[i + valueAt] = other;
  },
});

/** The value of the last line for the sign 1, and of the first for -1. */
export const outermost = (sign: 1 | -1): Aggregate => ({
  width: orderAt + orderWidth,
  merge(into, i, from, j) {
    if (sign * compareOrders(from, into, j + orderAt, i + orderAt) <= 0) return;
    for (let k = valueAt; k < orderAt + orderWidth; k++) into[i + k] = from[j + k]!;
  },
});

/** The mean and the sum of squared deviations, merged by the parallel algorithm of Chan, Golub and LeVeque. */
export const variance: Aggregate = {
  width: 3,
  merge(into, i, from, j) {
    const share = from[j + countAt]! / (into[i + countAt]! + from[j + countAt]!);
    const distance = from[j + valueAt]! - into[i + valueAt]!;
    into[i + valueAt]! += distance * share;
    into[i + squaresAt]! += from[j + squaresAt]! + distance * distance * into[i + countAt]! * share;
  },
};

const noCells = new Float64Array(0);

export class PartialAggregates implements Collector {
  readonly needsOrder: boolean;
  readonly isCostly = false;
  readonly addEqual: Collector['addEqual'];
  readonly #aggregate: Aggregate;
  readonly #result: (partial: Float64Array) => number;
  readonly #cells: StepCells;
  /** Work space: one sample, the newer part of a window, and a whole window. */
  readonly #sample: Float64Array;
  readonly #newer: Float64Array;
  readonly #window: Float64Array;

  constructor(aggregate: Aggregate, options: CollectorOptions, result = (partial: Float64Array) => partial[valueAt]!) {
    const { width } = aggregate;
    this.needsOrder = width === orderAt + orderWidth;
    this.addEqual = aggregate === sum ? this.#addToSum : undefined;
    this.#aggregate = aggregate;
    this.#result = result;
    this.#cells = new StepCells({ steps: options.segments, width, onGrow: options.reserve });
    this.#sample = new Float64Array(width).fill(1, countAt, valueAt);
    this.#newer = new Float64Array(width);
    this.#window = new Float64Array(width);
  }

  add(series: number, segment: number, value: number, order: LineOrder): void {
    if (this.#aggregate === sum) {
      this.#addToSum(series, segment, value, 1);
      return;
    }
    const sample = this.#sample;
    sample[valueAt] = value;
    if (this.needsOrder) for (let k = 0; k < orderWidth; k++) sample[orderAt + k] = order[k]!;
    else if (this.#aggregate === variance) sample[squaresAt] = Number.isFinite(value) ? 0 : Number.NaN;
    const at = this.#cells.cellOf(series, segment) * this.#aggregate.width;
    this.#merge(this.#cells.numbers, at, sample, 0);
  }

  /** The partial aggregates of a series. Each follows the number of its segment, counted from `first`. */
  take(series: number, first: number): Float64Array {
    const { width } = this.#aggregate;
    const taken: number[] = [];
    this.#cells.forEach(series, (segment, cell) => {
      taken.push(segment - first);
      for (let k = 0; k < width; k++) taken.push(this.#cells.numbers[cell * width + k]!);
    });
    return taken.length > 0 ? Float64Array.from(taken) : noCells;
  }

  /** Merges what `take` has returned into a series. */
  addTaken(series: number, taken: Float64Array, first: number): void {
    const { width } = this.#aggregate;
    for (let i = 0; i < taken.length; i += 1 + width) {
      const at = this.#cells.cellOf(series, first + taken[i]!) * width;
      this.#merge(this.#cells.numbers, at, taken, i + 1);
    }
  }

  #addToSum(series: number, segment: number, value: number, count: number): void {
    const at = this.#cells.cellOf(series, segment) * sum.width;
    this.#cells.numbers[at + countAt]! += count;
    this.#cells.numbers[at + valueAt]! += count * value;
  }

  #merge(into: Float64Array, i: number, from: Float64Array, j: number): void {
    if (from[j + countAt] === 0) return;
    if (into[i + countAt] === 0) for (let k = valueAt; k < this.#aggregate.width; k++) into[i + k] = from[j + k]!;
    else this.#aggregate.merge(into, i, from, j);
    into[i + countAt]! += from[j + countAt]!;
  }

  /**
   * The older stack is the segments before `pivot`, each of which has been merged with all that follow it up to the pivot.
   * The newer stack is one aggregate of the segments from the pivot on. When the older one is used up, the pivot moves.
   */
  read(series: number): SeriesWindows {
    const [segments, offsets]: [number[], number[]] = [[], []];
    this.#cells.forEach(series, (segment, cell) => {
      segments.push(segment);
      offsets.push(cell * this.#aggregate.width);
    });
    const [partials, newer, window] = [this.#cells.numbers, this.#newer, this.#window];
    let [pivot, newerEnd] = [0, 0];
    const valueIn = (from: number, to: number): number => {
      if (from >= pivot) {
        for (let i = to - 2; i >= from; i--) this.#merge(partials, offsets[i]!, partials, offsets[i + 1]!);
        pivot = newerEnd = to;
        newer[countAt] = 0;
      }
      for (; newerEnd < to; newerEnd++) this.#merge(newer, 0, partials, offsets[newerEnd]!);
      window[countAt] = 0;
      this.#merge(window, 0, partials, offsets[from]!);
      this.#merge(window, 0, newer, 0);
      return this.#result(window);
    };
    return { segments, valueIn };
  }
}
