// The most frequent values of one attribute. Counts are exact, unless `forgetRare` has to bound the memory.
import { withCapacity } from '@signaldb/hash';
import { StepCells } from '@signaldb/query-kit/series';
import { listedCountMin, SampleRuns } from '@signaldb/traceql';
import { otherValues, ValueDictionary } from './value-dictionary.ts';

/** The two sets of spans that are compared: an index into `cohortNames`. */
export type Cohort = 0 | 1;
export const cohortNames = ['baseline', 'selection'] as const;
export const cohorts: readonly Cohort[] = [0, 1];

/** A query counts spans in one bin for each step and cohort. */
export const binOf = (step: number, cohort: number): number => 2 * step + cohort;
const cohortOf = (bin: number): number => bin & 1;
const stepOf = (bin: number): number => bin >> 1;
const seriesOf = (value: number, cohort: number): number => 2 * value + cohort;

/** Candidates are sorted and trimmed when there are this many more than needed. */
const spareMin = 1000;

/** How often each value of one attribute occurs in each bin. */
export class ValueCounts {
  /** `forgetRare` replaces it, and with it the numbers of the values. */
  values = new ValueDictionary();
  readonly #steps: number;
  /** The counts by step, in one series for each value and cohort. */
  #counts: StepCells;
  /** The sum of each series. */
  #sums = new Float64Array(0);

  constructor(steps: number) {
    this.#steps = steps;
    this.#counts = new StepCells({ steps, width: 1 });
  }

  add(value: number, bin: number, count: number): void {
    const series = seriesOf(value, cohortOf(bin));
    const at = this.#counts.cellOf(series, stepOf(bin));
    this.#counts.numbers[at]! += count;
    if (series >= this.#sums.length) this.#sums = withCapacity(this.#sums, series + 1);
    this.#sums[series]! += count;
  }

  /** Forgets at least half of the values, the rarest of each cohort. They still count in the totals. */
  forgetRare(): void {
    const [values, counts] = [this.values, this.#counts];
    const kept = cohorts.flatMap((cohort) => this.#mostFrequent(this.#frequencies(cohort), values.size >> 2, 1));
    this.values = new ValueDictionary();
    this.#counts = new StepCells({ steps: this.#steps, width: 1 });
    this.#sums = new Float64Array(0);
    const renumbered = new Uint32Array(values.size).fill(otherValues);
    for (const value of kept) renumbered[value] = this.values.numberFrom(values, value);
    for (const [value, number] of renumbered.entries())
      for (const cohort of cohorts)
        counts.forEach(seriesOf(value, cohort), (step, at) =>
          this.add(number, binOf(step, cohort), counts.numbers[at]!),
        );
  }

  /** The `top` values of a cohort and the total of all its values, by step. Undefined if the cohort has no values. */
  result(cohort: Cohort, top: number) {
    const frequencies = this.#frequencies(cohort);
    if (sumOf(frequencies) === 0) return undefined;
    const samplesOf = (from: number, to: number): SampleRuns => {
      const sums = new Float64Array(this.#steps);
      const add = (step: number, at: number) => {
        sums[step]! += this.#counts.numbers[at]!;
      };
      for (let value = from; value < to; value++)
        if (frequencies[value] !== 0) this.#counts.forEach(seriesOf(value, cohort), add);
      return SampleRuns.of(sums);
    };
    const listed = this.#mostFrequent(frequencies, top).map((value) => ({
      value: this.values.valueAt(value),
      samples: samplesOf(value, value + 1),
    }));
    return { listed, total: samplesOf(0, frequencies.length) };
  }

  /** The count of each value over all steps. */
  #frequencies(cohort: Cohort): Float64Array {
    const frequencies = new Float64Array(this.values.size);
    for (let value = 0; value < frequencies.length; value++)
      frequencies[value] = this.#sums[seriesOf(value, cohort)] ?? 0;
    return frequencies;
  }

  /** The numbers of the most frequent values. There may be hundreds of thousands, so they aren't all sorted. */
  #mostFrequent(frequencies: Float64Array, top: number, countMin = listedCountMin(sumOf(frequencies))): number[] {
    const order = (a: number, b: number) => frequencies[b]! - frequencies[a]! || this.values.compareKeys(a, b);
    let candidates: number[] = [];
    let last: number | undefined;
    for (let value = otherValues + 1; value < frequencies.length; value++) {
      if (frequencies[value]! < countMin || (last !== undefined && order(value, last) > 0)) continue;
      candidates.push(value);
      if (candidates.length < 2 * top + spareMin) continue;
      candidates = candidates.sort(order).slice(0, top);
      last = candidates.at(-1);
    }
    return candidates.sort(order).slice(0, top);
  }
}

const sumOf = (numbers: Float64Array): number => numbers.reduce((a, b) => a + b, 0);
