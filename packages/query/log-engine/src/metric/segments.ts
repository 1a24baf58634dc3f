// The windows of a query may overlap. Their ends divide time into segments, so that each window is a run of segments,
// and each sample is added once, to its segment.

import type { RangeAggregation } from '@signaldb/logql';
import type { BoundedRange } from '@signaldb/query-kit/time';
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
  readonly range: BoundedRange;
  /** Interval i is (bounds[i − 1], bounds[i]]. The first and the last are open at one end. */
  readonly #bounds: readonly bigint[];
  readonly #highs: Float64Array;
  readonly #lows: Float64Array;
  /** For each interval, the words of its first and of its last time. */
  readonly #extents: Int32Array;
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
    this.#highs = Float64Array.from(bounds, highOf);
    this.#lows = Float64Array.from(bounds, lowOf);
    this.#extents = Int32Array.from([
      ...wordsOf(earliest),
      ...bounds.flatMap((ns) => [...wordsOf(ns), ...wordsOf(ns + 1n)]),
      ...wordsOf(latest),
    ]);
    this.#numbers = numbers;
  }

  #intervalOf(high: number, low: number): number {
    let [from, to] = [0, this.#bounds.length];
    while (from < to) {
      const middle = (from + to) >> 1;
      if ((high - this.#highs[middle]! || low - this.#lows[middle]!) > 0) from = middle + 1;
      else to = middle;
    }
    return from;
  }

  /** The segment that has all of a range, or -1 if the range is in no window. Undefined if neither holds. */
  ofRange({ min, max }: BoundedRange): number | undefined {
    const first = this.#intervalOf(highOf(min), lowOf(min));
    return first === this.#intervalOf(highOf(max), lowOf(max)) ? this.#numbers[first] : undefined;
  }

  /** Writes the segment of each of the rows, or -1 if it is in no window. */
  ofRows(times: Times, rows: Rows, segments: Int16Array): void {
    for (let from = 0; from < rows.length; ) {
      const at = 2 * times.codes[rows[from]!]!;
      const interval = this.#intervalOf(times.words[at + 1]!, times.words[at]! >>> 0);
      // Most rows are in the interval of the row before them.
      const to = endOfRun(times, rows, from + 1, this.#extents, 4 * interval);
      segments.fill(this.#numbers[interval]!, from, to);
      from = to;
    }
  }
}

/** With this bit flipped, lower words compare correctly as signed integers, which is faster. */
const signBit = 1 << 31;
const [earliest, latest] = [-(2n ** 63n), 2n ** 63n - 1n];

/** The upper and the flipped lower word of the nearest time that a row can have. */
function wordsOf(ns: bigint): number[] {
  const nearest = ns < earliest ? earliest : ns > latest ? latest : ns;
  return [highOf(nearest), lowOf(nearest) ^ signBit];
}

/** The position of the first row whose time is outside the extent at `at`. */
function endOfRun({ codes, words }: Times, rows: Rows, from: number, extents: Int32Array, at: number): number {
  const minHigh = extents[at]!;
  const minLow = extents[at + 1]!;
  const maxHigh = extents[at + 2]!;
  const maxLow = extents[at + 3]!;
  for (let i = from; i < rows.length; i++) {
    const word = 2 * codes[rows[i]!]!;
    const high = words[word + 1]!;
    if (high > minHigh && high < maxHigh) continue;
    const low = words[word]! ^ signBit;
    if (high < minHigh || high > maxHigh || (high === minHigh && low < minLow) || (high === maxHigh && low > maxLow))
      return i;
  }
  return rows.length;
}
