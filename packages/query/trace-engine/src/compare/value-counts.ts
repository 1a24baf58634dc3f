// The most frequent values of one attribute. Counts are exact, with two exceptions: `forgetRare` bounds the memory, and
// stored counts omit rare values. For the latter, `isCertain` checks upper bounds, as the threshold algorithm for
// distributed top-k queries does.
import { withCapacity } from '@signaldb/hash';
import { StepCells } from '@signaldb/query-kit/series';
import { listedCountMin, SampleRuns, type Value } from '@signaldb/traceql';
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

/** Upper bounds for what stored counts have omitted in one cohort. */
interface Omissions {
  /** How many spans with any one value may have been omitted. */
  countMax: number;
  /** By the number of a value: the part of `countMax` that is from row groups in which this value wasn't omitted. */
  ruledOut: Map<number, number>;
}

/** How often each value of one attribute occurs in each bin. */
export class ValueCounts {
  /** `forgetRare` replaces it, and with it the numbers of the values. */
  values = new ValueDictionary();
  readonly #steps: number;
  /** The counts by step, in one series for each value and cohort. */
  #counts: StepCells;
  /** The sum of each series. */
  #sums = new Float64Array(0);
  readonly #omissions: readonly Omissions[] = cohorts.map(() => ({ countMax: 0, ruledOut: new Map() }));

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

  /** Notes that a row group has omitted up to `countMax` spans with each value, except for the values `complete`. */
  noteOmitted(cohort: Cohort, countMax: number, complete: readonly Value[]): void {
    const omissions = this.#omissions[cohort]!;
    omissions.countMax += countMax;
    for (const value of complete) {
      const number = this.values.numberOf(value);
      omissions.ruledOut.set(number, (omissions.ruledOut.get(number) ?? 0) + countMax);
    }
  }

  /** Whether the `top` values and their counts are the same, whatever the omitted values are. */
  isCertain(cohort: Cohort, top: number): boolean {
    const { countMax, ruledOut } = this.#omissions[cohort]!;
    if (countMax === 0) return true;
    const frequencies = this.#frequencies(cohort);
    const listed = this.#mostFrequent(frequencies, top);
    const threshold = listed.length === top ? frequencies[listed.at(-1)!]! : listedCountMin(sumOf(frequencies));
    const isSettled = (count: number, value: number): boolean => {
      if (value === otherValues || count + countMax < threshold) return true;
      const omittedMax = countMax - (ruledOut.get(value) ?? 0);
      return omittedMax === 0 || count + omittedMax < threshold;
    };
    return countMax < threshold && frequencies.every(isSettled);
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
    for (const omissions of this.#omissions)
      omissions.ruledOut = new Map([...omissions.ruledOut].map(([value, count]) => [renumbered[value]!, count]));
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
