// Calculations over the numbers in each cell. A cell is one step of one group of spans.
import {
  type AggregateName,
  aggregateOf,
  bucketOf,
  isDuration,
  type Metrics,
  type TimeSteps,
  type Value,
} from '@signaldb/traceql';
import { Quantiles } from './quantiles.ts';
import { TooManySeriesError } from './series-table.ts';

/** One of the series that result from a group of spans. */
export interface Part {
  /** A label that distinguishes it from the group's other series. */
  readonly label?: readonly [name: string, value: Value];
  /** Whether a group of spans has this part. Default: all have it. */
  readonly isOf?: (group: number) => boolean;
  /** Whether a number belongs to this part. Default: all do. */
  readonly includes?: (number: number) => boolean;
  sampleOf(cell: number): number | undefined;
}

export interface Measure {
  /** Numbers are divided by this for the answer. */
  readonly unit: number;
  /**
   * Adds a number to each cell. Durations are in nanoseconds. If spans are only counted, there are no numbers. The measure
   * may keep both arrays, and change that of the cells. For counts and histograms, `weights` can say how often each is added.
   */
  add(cells: Uint32Array, numbers: Float64Array, weights?: Uint32Array): void;
  /**
   * Adds everything that another measure of the same function has, which gets nothing more. `cells` has the cell here for
   * each cell there, or -1 for those to leave out.
   */
  merge(other: Measure, cells: Int32Array): void;
  /** The approximate memory that it takes. */
  readonly bytes: number;
  parts(): readonly Part[];
}

/** Creates the measure for a metrics function. Samples of durations are in seconds. */
export function createMeasure(metrics: Metrics, { stepNs, count }: TimeSteps, seriesMax: number): Measure {
  const unit = metrics.field && isDuration(metrics.field) ? 1e9 : 1;
  switch (metrics.function) {
    case 'quantile_over_time':
      return new QuantileMeasure(metrics.quantiles, unit);
    case 'histogram_over_time':
      return new HistogramMeasure(unit, { steps: count, seriesMax });
    case 'rate':
      return new AggregateMeasure('count', Number(stepNs) / 1e9);
    default:
      return new AggregateMeasure(aggregateOf[metrics.function] ?? 'count', unit);
  }
}

/** A number for each cell. Cells are created when they are needed. */
class Cells {
  #values = new Float64Array(64);
  readonly #initial: number;

  constructor(initial: number) {
    this.#initial = initial;
    this.#values.fill(initial);
  }

  get bytes(): number {
    return this.#values.byteLength;
  }

  /** Returns the numbers by cell, with room for this one. */
  for(cell: number): Float64Array {
    if (cell < this.#values.length) return this.#values;
    const values = new Float64Array(Math.max(cell + 1, this.#values.length * 2)).fill(this.#initial);
    values.set(this.#values);
    this.#values = values;
    return values;
  }
}

/** Counts how often each cell occurs. Neighbouring rows are often in the same cell, so each run of one cell is added at once. */
function countRuns(cells: Uint32Array, counts: Float64Array): void {
  for (let i = 0; i < cells.length; ) {
    const [first, cell] = [i, cells[i]!];
    while (cells[i] === cell) i++;
    counts[cell]! += i - first;
  }
}

class AggregateMeasure implements Measure {
  readonly unit: number;
  readonly #name: AggregateName;
  readonly #counts = new Cells(0);
  readonly #values: Cells;

  constructor(name: AggregateName, unit: number) {
    this.#name = name;
    this.unit = unit;
    this.#values = new Cells({ min: Number.POSITIVE_INFINITY, max: Number.NEGATIVE_INFINITY }[name as 'min'] ?? 0);
  }

  add(cells: Uint32Array, numbers: Float64Array, weights?: Uint32Array): void {
    let last = 0;
    for (let i = 0; i < cells.length; i++) if (cells[i]! > last) last = cells[i]!;
    const counts = this.#counts.for(last);
    if (weights === undefined) countRuns(cells, counts);
    else for (let i = 0; i < cells.length; i++) counts[cells[i]!]! += weights[i]!;
    if (this.#name === 'count') return;
    const values = this.#values.for(last);
    if (this.#name === 'min')
      for (let i = 0; i < cells.length; i++) values[cells[i]!] = Math.min(values[cells[i]!]!, numbers[i]!);
    else if (this.#name === 'max')
      for (let i = 0; i < cells.length; i++) values[cells[i]!] = Math.max(values[cells[i]!]!, numbers[i]!);
    else for (let i = 0; i < cells.length; i++) values[cells[i]!]! += numbers[i]!;
  }

  merge(other: AggregateMeasure, cells: Int32Array): void {
    const last = cells.reduce((a, b) => Math.max(a, b), 0);
    const [counts, values] = [this.#counts.for(last), this.#values.for(last)];
    const [otherCounts, otherValues] = [other.#counts.for(cells.length - 1), other.#values.for(cells.length - 1)];
    for (let i = 0; i < cells.length; i++) {
      const cell = cells[i]!;
      if (cell < 0 || otherCounts[i] === 0) continue;
      counts[cell]! += otherCounts[i]!;
      if (this.#name === 'min') values[cell] = Math.min(values[cell]!, otherValues[i]!);
      else if (this.#name === 'max') values[cell] = Math.max(values[cell]!, otherValues[i]!);
      else values[cell]! += otherValues[i]!;
    }
  }

  get bytes(): number {
    return this.#counts.bytes + this.#values.bytes;
  }

  parts(): readonly Part[] {
    return [{ sampleOf: (cell) => this.#sampleOf(cell) }];
  }

  #sampleOf(cell: number): number | undefined {
    const count = this.#counts.for(cell)[cell]!;
    if (this.#name === 'count') return count / this.unit;
    if (count === 0) return undefined;
    const value = this.#values.for(cell)[cell]! / this.unit;
    return this.#name === 'avg' ? value / count : value;
  }
}

class QuantileMeasure implements Measure {
  readonly unit: number;
  readonly #wanted: readonly number[];
  readonly #quantiles = new Quantiles();

  constructor(wanted: readonly number[], unit: number) {
    this.#wanted = wanted;
    this.unit = unit;
  }

  add(cells: Uint32Array, numbers: Float64Array): void {
    this.#quantiles.add(cells, numbers);
  }

  merge(other: QuantileMeasure, cells: Int32Array): void {
    this.#quantiles.merge(other.#quantiles, cells);
  }

  get bytes(): number {
    return this.#quantiles.bytes;
  }

  parts(): readonly Part[] {
    const found = this.#wanted.map(() => new Map<number, number>());
    this.#quantiles.read(this.#wanted, (cell, index, value) => found[index]!.set(cell, value / this.unit));
    return this.#wanted.map((q, i) => ({ label: ['p', q], sampleOf: (cell) => found[i]!.get(cell) }));
  }
}

interface Bucket {
  /** The greatest number in the bucket. */
  readonly upTo: number;
  /** For each group that has numbers in the bucket, how many by step. */
  readonly counts: (Float64Array | undefined)[];
}

const double = new Float64Array(1);
const words = new Int32Array(double.buffer);

/** The number of the bucket that `bucketOf` returns, in ascending order. There are 2048. */
function bucketNumber(number: number): number {
  if (number <= 0) return 0;
  double[0] = number;
  const isPower = (words[1]! & 0xfffff) === 0 && words[0] === 0;
  return (words[1]! >>> 20) + (isPower ? 0 : 1);
}

/** The memory of a typed array besides its numbers. */
const arrayBytes = 200;

/** Counts numbers by powers of two. Each of them is a series. */
class HistogramMeasure implements Measure {
  readonly unit: number;
  readonly #steps: number;
  readonly #seriesMax: number;
  #series = 0;
  /** By number, with gaps. */
  readonly #buckets: Bucket[] = [];

  constructor(unit: number, { steps, seriesMax }: { readonly steps: number; readonly seriesMax: number }) {
    this.unit = unit;
    this.#steps = steps;
    this.#seriesMax = seriesMax;
  }

  /** @throws TooManySeriesError */
  add(cells: Uint32Array, numbers: Float64Array, weights?: Uint32Array): void {
    for (let i = 0; i < cells.length; i++) {
      const number = bucketNumber(numbers[i]!);
      const { counts } = this.#buckets[number] ?? this.#addBucket(number, numbers[i]!);
      const group = Math.floor(cells[i]! / this.#steps);
      const ofGroup = counts[group] ?? this.#addSeries(counts, group);
      ofGroup[cells[i]! - group * this.#steps]! += weights === undefined ? 1 : weights[i]!;
    }
  }

  /** @throws TooManySeriesError */
  merge(other: HistogramMeasure, cells: Int32Array): void {
    other.#buckets.forEach(({ upTo, counts: otherCounts }, number) => {
      const { counts } = this.#buckets[number] ?? this.#addBucket(number, upTo);
      otherCounts.forEach((ofOther, otherGroup) => {
        ofOther?.forEach((count, step) => {
          const cell = cells[otherGroup * other.#steps + step]!;
          if (cell < 0 || count === 0) return;
          const group = Math.floor(cell / this.#steps);
          const ofGroup = counts[group] ?? this.#addSeries(counts, group);
          ofGroup[cell - group * this.#steps]! += count;
        });
      });
    });
  }

  get bytes(): number {
    return this.#series * (8 * this.#steps + arrayBytes);
  }

  #addBucket(number: number, value: number): Bucket {
    const bucket: Bucket = { upTo: bucketOf(value), counts: [] };
    this.#buckets[number] = bucket;
    return bucket;
  }

  #addSeries(counts: Bucket['counts'], group: number): Float64Array {
    if (++this.#series > this.#seriesMax) throw new TooManySeriesError(this.#seriesMax);
    const ofGroup = new Float64Array(this.#steps);
    counts[group] = ofGroup;
    return ofGroup;
  }

  parts(): readonly Part[] {
    const parts: Part[] = [];
    this.#buckets.forEach(({ upTo, counts }, number) => {
      parts.push({
        label: ['__bucket', upTo / this.unit],
        isOf: (group) => counts[group] !== undefined,
        includes: (value) => bucketNumber(value) === number,
        sampleOf: (cell) => counts[Math.floor(cell / this.#steps)]![cell % this.#steps]!,
      });
    });
    return parts;
  }
}
