// Collects samples by series and segment, and computes the value of each window from its segments.
import { counterRate, quantileOf, type RangeAggregation } from '@signaldb/logql';
import { highOf, lowOf } from '../select/times.ts';
import type { Segments, Window } from './segments.ts';

export interface Collector {
  /** Whether `add` needs the words of the sample's time. */
  readonly needsTimes: boolean;
  /** Makes room for the next series. They are numbered from 0. */
  addSeries(): void;
  add(series: number, segment: number, value: number, high: number, low: number): void;
  /** Adds equal samples at once. Only collectors of sums have it. */
  readonly addEqual?: ((series: number, segment: number, value: number, count: number) => void) | undefined;
  /** Returns a function that gives the value of a window, if it has samples. It has to be asked in the order of the steps. */
  windowsOf(series: number): (window: Window) => number | undefined;
}

/** Told the memory that a collector is about to take in addition. */
type Reserve = (bytes: number) => void;

/**
 * A summary is `width` numbers: the count of samples, a value, and what else the function needs. Two summaries that
 * have samples can be merged in any order.
 */
interface Summary {
  readonly width: number;
  /** Merges `from[j…]` into `into[i…]`, except for the count. */
  readonly merge: (into: Float64Array, i: number, from: Float64Array, j: number) => void;
}

const sum: Summary = {
  width: 2,
  merge(into, i, from, j) {
    into[i + 1]! += from[j + 1]!;
  },
};

/** NaN loses against any number. */
const extreme = (sign: 1 | -1): Summary => ({
  width: 2,
  merge(into, i, from, j) {
    if (sign * from[j + 1]! > sign * into[i + 1]! || Number.isNaN(into[i + 1])) into[i + 1] = from[j + 1]!;
  },
});

/** The value with the two words of its time. */
const outermost = (sign: 1 | -1): Summary => ({
  width: 4,
  merge(into, i, from, j) {
    const later = from[j + 2]! - into[i + 2]! || from[j + 3]! - into[i + 3]! || 0.5;
    if (sign * later > 0) for (let k = 1; k < 4; k++) into[i + k] = from[j + k]!;
  },
});

/** The mean and the sum of squared deviations, merged by Chan's method. */
const spread: Summary = {
  width: 3,
  merge(into, i, from, j) {
    const share = from[j]! / (into[i]! + from[j]!);
    const distance = from[j + 1]! - into[i + 1]!;
    into[i + 1]! += distance * share;
    into[i + 2]! += from[j + 2]! + distance * distance * into[i]! * share;
  },
};

/** Keeps a summary of fixed size for each segment. */
class Summaries implements Collector {
  readonly needsTimes: boolean;
  readonly addEqual: Collector['addEqual'];
  readonly #summary: Summary;
  readonly #result: (summary: Float64Array) => number;
  readonly #segments: number;
  readonly #reserve: Reserve;
  readonly #one = Float64Array.of(1, 0, 0, 0);
  #cells = new Float64Array(0);
  #size = 0;

  constructor(summary: Summary, result: (summary: Float64Array) => number, segments: number, reserve: Reserve) {
    this.needsTimes = summary.width === 4;
    this.addEqual = summary === sum ? (...sample) => this.#addToSum(...sample) : undefined;
    this.#summary = summary;
    this.#result = result;
    this.#segments = segments;
    this.#reserve = reserve;
  }

  addSeries(): void {
    this.#size += this.#segments * this.#summary.width;
    if (this.#size <= this.#cells.length) return;
    const length = Math.ceil(this.#size * 1.5);
    this.#reserve(8 * (length - this.#cells.length));
    const cells = new Float64Array(length);
    cells.set(this.#cells);
    this.#cells = cells;
  }

  #addToSum(series: number, segment: number, value: number, count: number): void {
    const at = (series * this.#segments + segment) * sum.width;
    this.#cells[at]! += count;
    this.#cells[at + 1]! += count * value;
  }

  add(series: number, segment: number, value: number, high: number, low: number): void {
    if (this.#summary === sum) {
      this.#addToSum(series, segment, value, 1);
      return;
    }
    const at = (series * this.#segments + segment) * this.#summary.width;
    const one = this.#one;
    one[1] = value;
    one[2] = this.needsTimes ? high : value - value;
    one[3] = low;
    this.#merge(this.#cells, at, one, 0);
  }

  #merge(into: Float64Array, i: number, from: Float64Array, j: number): void {
    if (from[j] === 0) return;
    if (into[i] === 0) for (let k = 1; k < this.#summary.width; k++) into[i + k] = from[j + k]!;
    else this.#summary.merge(into, i, from, j);
    into[i]! += from[j]!;
  }

  /**
   * A window is the segments before a pivot, each of which has been merged with all up to the pivot, and a tail after it.
   * So each segment is merged twice, however many windows it is in.
   */
  windowsOf(series: number): (window: Window) => number | undefined {
    const { width } = this.#summary;
    const cells = this.#cells;
    const base = series * this.#segments * width;
    const [tail, whole] = [new Float64Array(width), new Float64Array(width)];
    let [pivot, next] = [0, 0];
    return ({ from, to }) => {
      if (from === to) return undefined;
      if (from >= pivot) {
        for (let s = to - 2; s >= from; s--) this.#merge(cells, base + s * width, cells, base + (s + 1) * width);
        pivot = next = to;
        tail[0] = 0;
      }
      for (; next < to; next++) this.#merge(tail, 0, cells, base + next * width);
      whole[0] = 0;
      this.#merge(whole, 0, cells, base + from * width);
      this.#merge(whole, 0, tail, 0);
      return whole[0] === 0 ? undefined : this.#result(whole);
    };
  }
}

/** The memory of a list, and of a number in it with its spare room and its copy in a window. */
const listBytes = 120;
const numberBytes = 20;

/** Keeps every sample. With `needsTimes`, a sample is its value and the two words of its time. */
class Samples implements Collector {
  readonly needsTimes: boolean;
  readonly #result: (samples: Float64Array, endNs: bigint) => number;
  readonly #reserve: Reserve;
  readonly #series: Map<number, number[]>[] = [];

  constructor(needsTimes: boolean, result: (samples: Float64Array, endNs: bigint) => number, reserve: Reserve) {
    this.needsTimes = needsTimes;
    this.#result = result;
    this.#reserve = reserve;
  }

  addSeries(): void {
    this.#reserve(2 * listBytes);
    this.#series.push(new Map());
  }

  add(series: number, segment: number, value: number, high: number, low: number): void {
    const lists = this.#series[series]!;
    let list = lists.get(segment);
    this.#reserve((list ? 0 : listBytes) + numberBytes * (this.needsTimes ? 3 : 1));
    if (!list) {
      list = [];
      lists.set(segment, list);
    }
    if (this.needsTimes) list.push(value, high, low);
    else list.push(value);
  }

  windowsOf(series: number): (window: Window) => number | undefined {
    const lists = [...this.#series[series]!].sort(([a], [b]) => a - b);
    const all = new Float64Array(lists.reduce((length, [, list]) => length + list.length, 0));
    const starts = [0];
    for (const [, list] of lists) {
      all.set(list, starts.at(-1));
      starts.push(starts.at(-1)! + list.length);
    }
    let [first, end] = [0, 0];
    let value: number | undefined;
    return ({ from, to, endNs }) => {
      const before = first + end;
      while (first < lists.length && lists[first]![0] < from) first++;
      while (end < lists.length && lists[end]![0] < to) end++;
      if (first + end > before || this.needsTimes)
        value = first < end ? this.#result(all.slice(starts[first], starts[end]), endNs) : undefined;
      return value;
    };
  }
}

/** `rate_counter` of samples with times. */
function rateOf(samples: Float64Array, endNs: bigint, rangeSeconds: number): number {
  const places = Uint32Array.from({ length: samples.length / 3 }, (_, i) => 3 * i);
  places.sort((a, b) => samples[a + 1]! - samples[b + 1]! || samples[a + 2]! - samples[b + 2]! || a - b);
  const ageOf = (at: number) =>
    ((highOf(endNs) - samples[at + 1]!) * 2 ** 32 + (lowOf(endNs) - samples[at + 2]!)) / 1e9;
  const values = Float64Array.from(places, (at) => samples[at]!);
  return counterRate({ values, firstAge: ageOf(places[0]!), lastAge: ageOf(places.at(-1)!), rangeSeconds });
}

export function collectorOf(
  { operator, parameter, rangeNs }: RangeAggregation,
  { count }: Segments,
  reserve: Reserve,
): Collector {
  const seconds = Number(rangeNs) / 1e9;
  const of = (summary: Summary, result = (cell: Float64Array) => cell[1]!) =>
    new Summaries(summary, result, count, reserve);
  switch (operator) {
    case 'count_over_time':
    case 'absent_over_time':
    case 'bytes_over_time':
    case 'sum_over_time':
      return of(sum);
    case 'rate':
    case 'bytes_rate':
      return of(sum, (cell) => cell[1]! / seconds);
    case 'avg_over_time':
      return of(sum, (cell) => cell[1]! / cell[0]!);
    case 'min_over_time':
    case 'max_over_time':
      return of(extreme(operator === 'max_over_time' ? 1 : -1));
    case 'first_over_time':
    case 'last_over_time':
      return of(outermost(operator === 'last_over_time' ? 1 : -1));
    case 'stdvar_over_time':
      return of(spread, (cell) => cell[2]! / cell[0]!);
    case 'stddev_over_time':
      return of(spread, (cell) => Math.sqrt(cell[2]! / cell[0]!));
    case 'quantile_over_time':
      return new Samples(false, (values) => quantileOf(parameter!, values), reserve);
    case 'rate_counter':
      return new Samples(true, (samples, endNs) => rateOf(samples, endNs, seconds), reserve);
  }
}
