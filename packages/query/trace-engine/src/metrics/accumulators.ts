// The running result of a metrics function for each series and step. Only steps with spans take memory.
import { withCapacity } from '@signaldb/hash';
import { StepCells } from '@signaldb/query-kit/series';
import { compensated, type Metrics, type MetricsFunction, roundingErrorOf, SampleRuns } from '@signaldb/traceql';
import type { MergedSketch } from '../summary/merged-sketch.ts';
import { TooManySeriesError } from './groups.ts';
import { Distributions, rankOfQuantile, roundToBucket } from './quantiles.ts';
import { scratchOf } from './scratch.ts';

// The offsets of the numbers in an accumulator.
const countAt = 0;
/** The sum, the minimum or the maximum. */
const valueAt = 1;
/** What rounding has taken from the sum. With it, a sum doesn't depend on the order of the spans. */
const errorAt = 2;

const kinds = {
  rate: 'count',
  count_over_time: 'count',
  histogram_over_time: 'count',
  quantile_over_time: 'quantile',
  min_over_time: 'min',
  max_over_time: 'max',
  sum_over_time: 'sum',
  avg_over_time: 'avg',
} as const satisfies Record<MetricsFunction, string>;
const widths = { count: 1, quantile: 1, min: 2, max: 2, sum: 3, avg: 3 };

const takeAccumulators = scratchOf(Uint32Array);

/** Whether a function is 0 in a step without spans. */
export const isCount = (name: MetricsFunction): boolean => kinds[name] === 'count';

/** Element i of each array describes one observation: a span, or one of the values of a span. */
export interface Observations {
  readonly series: Uint32Array;
  readonly steps: Uint32Array;
  /** Counts don't use them. */
  readonly values: Float64Array;
  /** How many spans each observation stands for, whose sum or maximum its value is. Default: one. Not for quantiles. */
  readonly weights?: Uint32Array | Float64Array | undefined;
}

export class Accumulators {
  readonly #kind: keyof typeof widths;
  readonly #width: number;
  readonly #steps: number;
  readonly #accumulatorsMax: number;
  readonly #table: StepCells;
  /** Two numbers for each series: the step of its latest observation plus 1, and that step's accumulator. */
  #latest = new Int32Array(0);
  /** For quantiles: the values of each accumulator. */
  readonly #distributions = new Distributions();

  readonly #quantiles: readonly number[];
  /** For each quantile: its final value in those accumulators that have no distribution any more. */
  readonly #finals: Float64Array[];
  /** By step: the accumulators that have got a sketch and may get more. */
  readonly #open = new Map<number, Set<number>>();

  constructor(
    { function: name, quantiles }: Pick<Metrics, 'function' | 'quantiles'>,
    { steps, accumulatorsMax }: { steps: number; accumulatorsMax: number },
  ) {
    this.#quantiles = quantiles;
    this.#finals = quantiles.map(() => new Float64Array(0));
    this.#kind = kinds[name];
    this.#width = widths[this.#kind];
    this.#steps = steps;
    this.#accumulatorsMax = accumulatorsMax;
    this.#table = new StepCells({ steps, width: this.#width });
  }

  get bytes(): number {
    return this.#table.bytes + this.#distributions.bytes;
  }

  /** @throws TooManySeriesError */
  add({ series, steps, values, weights }: Observations): void {
    const accumulators = this.#accumulatorsOf(series, steps);
    const [{ numbers }, width] = [this.#table, this.#width];
    if (width === 1 && weights === undefined) countEach(accumulators, numbers);
    else
      for (let i = 0; i < accumulators.length; i++) {
        const at = Math.imul(accumulators[i]!, width);
        if (width > valueAt) this.#addValue(at, values[i]!);
        numbers[at + countAt]! += weights === undefined ? 1 : weights[i]!;
      }
    if (this.#kind === 'quantile') this.#distributions.add(accumulators, values, this.#table.count);
  }

  /** Most observations are in the same step as the previous one of their series, which saves a look-up. */
  #accumulatorsOf(series: Uint32Array, steps: Uint32Array): Uint32Array {
    const accumulators = takeAccumulators(series.length);
    let latest = this.#latest;
    for (let i = 0; i < series.length; i++) {
      const at = 2 * series[i]!;
      if (at >= latest.length) this.#latest = latest = withCapacity(latest, at + 2);
      if (latest[at] !== steps[i]! + 1) {
        latest[at + 1] = this.#accumulatorOf(series[i]!, steps[i]!);
        latest[at] = steps[i]! + 1;
      }
      accumulators[i] = latest[at + 1]!;
    }
    return accumulators;
  }

  /** How many of the longest spans `addSketch` needs of the last sketch of a step. @throws TooManySeriesError */
  neededOfLast(series: number, step: number, count: number): number {
    const accumulator = this.#accumulatorOf(series, step);
    if (this.#table.numbers[accumulator] !== 0) return count;
    return count + 1 - rankOfQuantile(Math.min(...this.#quantiles), count);
  }

  /**
   * For quantiles: adds the spans of a sketch.
   * @param isLast whether nothing more will be added to the step
   * @throws TooManySeriesError
   */
  addSketch(series: number, step: number, sketch: MergedSketch, count: number, isLast: boolean): void {
    const accumulator = this.#accumulatorOf(series, step);
    const isWhole = isLast && this.#table.numbers[accumulator] === 0;
    this.#table.numbers[accumulator]! += count;
    if (isWhole) {
      this.#setFinals(accumulator, (q) => sketch.nthLongest(count + 1 - rankOfQuantile(q, count)));
      return;
    }
    this.#distributions.addHistogram(accumulator, sketch.toHistogram());
    this.#open.set(step, (this.#open.get(step) ?? new Set<number>()).add(accumulator));
  }

  /** Replaces the sketches of a step by their quantiles, which saves memory. Nothing more may be added to the step. */
  closeStep(step: number): void {
    for (const accumulator of this.#open.get(step) ?? []) {
      this.#setFinals(accumulator, (q) => this.#distributions.quantile(accumulator, q));
      this.#distributions.delete(accumulator);
    }
    this.#open.delete(step);
  }

  #setFinals(accumulator: number, find: (q: number) => number): void {
    for (let i = 0; i < this.#quantiles.length; i++) {
      if (accumulator >= this.#finals[i]!.length) this.#finals[i] = withCapacity(this.#finals[i]!, accumulator + 1);
      this.#finals[i]![accumulator] = find(this.#quantiles[i]!);
    }
  }

  /** Visits the accumulators of a series in the order of their steps. */
  forEach(series: number, visit: (step: number, accumulator: number) => void): void {
    this.#table.forEach(series, visit);
  }

  /** Adds an accumulator of another object with the same function. @throws TooManySeriesError */
  merge(series: number, step: number, other: Accumulators, otherAccumulator: number): void {
    const accumulator = this.#accumulatorOf(series, step);
    const at = accumulator * this.#width;
    const from = otherAccumulator * this.#width;
    const source = other.#table.numbers;
    if (this.#kind === 'quantile') this.#distributions.merge(accumulator, other.#distributions, otherAccumulator);
    if (this.#width > valueAt) this.#addValue(at, source[from + valueAt]!);
    if (this.#width > errorAt) this.#table.numbers[at + errorAt]! += source[from + errorAt]!;
    this.#table.numbers[at + countAt]! += source[from + countAt]!;
  }

  /**
   * The samples of a series, divided by `divisor`. In a step without spans, a count is 0, and others have no sample.
   * @param isExact quantiles are rounded to their bucket in the steps that have 0
   */
  samplesOf(series: number, divisor: number, quantile = 0, isExact?: Uint8Array): SampleRuns {
    const empty = this.#kind === 'count' ? 0 : undefined;
    const samples = new SampleRuns();
    this.forEach(series, (step, accumulator) => {
      const result =
        this.#kind === 'quantile'
          ? this.#quantileOf(accumulator, quantile, isExact?.[step] === 0) / divisor
          : this.#resultOf(accumulator, divisor);
      samples.fillTo(step, empty).fillTo(step + 1, result);
    });
    return samples.fillTo(this.#steps, empty);
  }

  #accumulatorOf(series: number, step: number): number {
    const accumulator = this.#table.cellOf(series, step);
    if (this.#table.count > this.#accumulatorsMax) throw new TooManySeriesError();
    return accumulator;
  }

  /** Call it before the count is increased. */
  #addValue(at: number, value: number): void {
    const { numbers } = this.#table;
    const known = numbers[at + valueAt]!;
    if (numbers[at + countAt] === 0) numbers[at + valueAt] = value;
    else if (this.#kind === 'min') numbers[at + valueAt] = Math.min(known, value);
    else if (this.#kind === 'max') numbers[at + valueAt] = Math.max(known, value);
    else {
      numbers[at + valueAt] = known + value;
      numbers[at + errorAt]! += roundingErrorOf(known, value);
    }
  }

  #quantileOf(accumulator: number, q: number, isRounded: boolean): number {
    const value = this.#distributions.has(accumulator)
      ? this.#distributions.quantile(accumulator, q)
      : this.#finals[this.#quantiles.indexOf(q)]![accumulator]!;
    return isRounded ? roundToBucket(value) : value;
  }

  #resultOf(accumulator: number, divisor: number): number {
    const { numbers } = this.#table;
    const at = accumulator * this.#width;
    if (this.#kind === 'count') return numbers[at + countAt]! / divisor;
    if (this.#kind === 'min' || this.#kind === 'max') return numbers[at + valueAt]! / divisor;
    const sum = compensated(numbers[at + valueAt]!, numbers[at + errorAt]!) / divisor;
    return this.#kind === 'avg' ? sum / numbers[at + countAt]! : sum;
  }
}

function countEach(accumulators: Uint32Array, counts: Float64Array): void {
  for (let i = 0; i < accumulators.length; i++) counts[accumulators[i]!]!++;
}
