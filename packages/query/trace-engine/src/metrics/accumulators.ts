// The running result of a metrics function for each series and step. Only steps with spans take memory.
import { StepCells } from '@signaldb/query-kit/series';
import { compensated, type MetricsFunction, roundingErrorOf, SampleRuns } from '@signaldb/traceql';
import { TooManySeriesError } from './groups.ts';
import { Distributions } from './quantiles.ts';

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

/** Element i of each array describes one observation: a span, or one of the values of a span. */
export interface Observations {
  readonly series: Uint32Array;
  readonly steps: Uint32Array;
  /** Counts don't use them. */
  readonly values: Float64Array;
  /** For counts: how many spans each observation stands for. Default: one. */
  readonly weights?: Uint32Array | undefined;
}

export class Accumulators {
  readonly #kind: keyof typeof widths;
  readonly #width: number;
  readonly #steps: number;
  readonly #accumulatorsMax: number;
  readonly #table: StepCells;
  /** For quantiles: the values of each accumulator. */
  readonly #distributions = new Distributions();

  constructor(name: MetricsFunction, { steps, accumulatorsMax }: { steps: number; accumulatorsMax: number }) {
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
    const accumulators = new Uint32Array(this.#kind === 'quantile' ? series.length : 0);
    const width = this.#width;
    for (let i = 0, accumulator = 0; i < series.length; i++) {
      const isNewRun = i === 0 || series[i] !== series[i - 1] || steps[i] !== steps[i - 1];
      if (isNewRun) accumulator = this.#accumulatorOf(series[i]!, steps[i]!);
      if (width > valueAt) this.#addValue(accumulator * width, values[i]!);
      if (i < accumulators.length) accumulators[i] = accumulator;
      this.#table.numbers[accumulator * width + countAt]! += weights === undefined ? 1 : weights[i]!;
    }
    if (accumulators.length > 0) this.#distributions.add(accumulators, values, this.#table.count);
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

  /** The samples of a series, divided by `divisor`. In a step without spans, a count is 0, and others have no sample. */
  samplesOf(series: number, divisor: number, quantile = 0): SampleRuns {
    const empty = this.#kind === 'count' ? 0 : undefined;
    const samples = new SampleRuns();
    this.forEach(series, (step, accumulator) => {
      samples.fillTo(step, empty).fillTo(step + 1, this.#resultOf(accumulator, divisor, quantile));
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

  #resultOf(accumulator: number, divisor: number, quantile: number): number {
    const { numbers } = this.#table;
    const at = accumulator * this.#width;
    if (this.#kind === 'quantile') return this.#distributions.quantile(accumulator, quantile) / divisor;
    if (this.#kind === 'count') return numbers[at + countAt]! / divisor;
    if (this.#kind === 'min' || this.#kind === 'max') return numbers[at + valueAt]! / divisor;
    const sum = compensated(numbers[at + valueAt]!, numbers[at + errorAt]!) / divisor;
    return this.#kind === 'avg' ? sum / numbers[at + countAt]! : sum;
  }
}
