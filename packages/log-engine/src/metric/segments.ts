// The windows of a query may overlap. Their ends divide time into segments, so that each window is a run of segments,
// and each sample is added once, to its segment.
import type { RangeAggregation } from '@signaldb/logql';
import type { TimeRange } from '../select/log-group.ts';
import type { Rows } from '../select/rows.ts';
import { highOf, lowOf, type Times } from '../select/times.ts';

/** The segments from `from` up to, but not including, `to`. */
export interface Window {
  readonly from: number;
  readonly to: number;
  readonly endNs: bigint;
}

export class Segments {
  /** One for each step. */
  readonly windows: readonly Window[];
  /** The number of segments that are in some window. Only these have a number. */
  readonly count: number;
  readonly range: TimeRange;
  /** Interval i is (bounds[i − 1], bounds[i]]. The first and the last are open at one end. */
  readonly #bounds: readonly bigint[];
  readonly #highs: Float64Array;
  readonly #lows: Float64Array;
  /** For each interval, the number of its segment, or -1. */
  readonly #numbers: Int32Array;

  constructor({ rangeNs, offsetNs }: RangeAggregation, timesNs: readonly bigint[]) {
    const ends = timesNs.map((ns) => ns - offsetNs);
    const bounds = [...new Set([...ends.map((ns) => ns - rangeNs), ...ends])].sort((a, b) => (a < b ? -1 : 1));
    const places = new Map(bounds.map((ns, i) => [ns, i + 1]));
    const numbers = new Int32Array(bounds.length + 1).fill(-1);
    let [count, next] = [0, 0];
    this.windows = ends.map((ns) => {
      const [first, end] = [places.get(ns - rangeNs)!, places.get(ns)!];
      for (next = Math.max(next, first); next < end; next++) numbers[next] = count++;
      return { from: count - (end - first), to: count, endNs: ns };
    });
    this.count = count;
    this.range = { min: bounds[0]! + 1n, max: bounds.at(-1)! };
    this.#bounds = bounds;
    this.#highs = Float64Array.from([-Infinity, ...bounds.map(highOf), Infinity]);
    this.#lows = Float64Array.from([0, ...bounds.map(lowOf), 0]);
    this.#numbers = numbers;
  }

  #intervalOf(high: number, low: number): number {
    let [from, to] = [0, this.#bounds.length];
    while (from < to) {
      const middle = (from + to) >> 1;
      if ((high - this.#highs[middle + 1]! || low - this.#lows[middle + 1]!) > 0) from = middle + 1;
      else to = middle;
    }
    return from;
  }

  /** The segment that has all of a range, or -1 if the range is in no window. Undefined if neither holds. */
  ofRange({ min, max }: TimeRange): number | undefined {
    const first = this.#intervalOf(highOf(min), lowOf(min));
    return first === this.#intervalOf(highOf(max), lowOf(max)) ? this.#numbers[first] : undefined;
  }

  /** For each of the rows, its segment, or -1 if it is in no window. */
  ofRows({ codes, words }: Times, rows: Rows): Int16Array {
    const segments = new Int16Array(rows.length);
    // Most rows are in the interval of the row before them.
    let [afterHigh, afterLow, lastHigh, lastLow, segment] = [Infinity, 0, 0, 0, -1];
    for (let i = 0; i < rows.length; i++) {
      const at = 2 * codes[rows[i]!]!;
      const high = words[at + 1]!;
      const low = words[at]! >>> 0;
      if (
        high < afterHigh ||
        high > lastHigh ||
        (high === afterHigh && low <= afterLow) ||
        (high === lastHigh && low > lastLow)
      ) {
        const interval = this.#intervalOf(high, low);
        afterHigh = this.#highs[interval]!;
        afterLow = this.#lows[interval]!;
        lastHigh = this.#highs[interval + 1]!;
        lastLow = this.#lows[interval + 1]!;
        segment = this.#numbers[interval]!;
      }
      segments[i] = segment;
    }
    return segments;
  }
}
