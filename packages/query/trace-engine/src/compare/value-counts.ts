// The most frequent values of one attribute in one cohort, with their exact counts by step. Among many spans, only values
// with a minimum share are listed, so rare ones needn't be kept: they are counted together by their hash, as in one row of
// a count-min sketch. A value whose bucket reaches that share is counted on its own from then on. If such a value
// could be listed, its earlier spans are missing, and the attribute has to be counted again.
import { withCapacity } from '@signaldb/hash';
import { StepCells } from '@signaldb/query-kit/series';
import { listedCountMin, type SampleRuns, type Value } from '@signaldb/traceql';
import { ValueDictionary } from './value-dictionary.ts';
import type { ValueKey } from './value-key.ts';

/** Up to this many values are all kept, however rare they are. */
const keptValuesMin = 1000;
/** A bucket with only rare values stays far below the share at which values are counted on their own. */
const bucketCount = 1 << 13;
/** The memory of a value besides its key and its cells. */
const valueBytes = 64;
/** Candidates are sorted and trimmed when there are this many more than needed. */
const spareMin = 100;
/** In place of a value's only step. */
const severalSteps = -1;

/** The counts of numbered values by step. Most rare values occur in one step, and need no cells. */
class StepCounts {
  sums = new Float64Array(0);
  #onlySteps = new Int32Array(0);
  readonly cells: StepCells;

  constructor(steps: number) {
    this.cells = new StepCells({ steps, width: 1 });
  }

  add(value: number, step: number, count: number): void {
    if (value >= this.sums.length) {
      this.sums = withCapacity(this.sums, value + 1);
      this.#onlySteps = withCapacity(this.#onlySteps, value + 1);
    }
    const only = this.#onlySteps[value]!;
    if (this.sums[value] === 0) this.#onlySteps[value] = step;
    else if (only !== step) {
      if (only !== severalSteps) this.#addToCell(value, only, this.sums[value]!);
      this.#onlySteps[value] = severalSteps;
      this.#addToCell(value, step, count);
    }
    this.sums[value]! += count;
  }

  forEach(value: number, visit: (step: number, count: number) => void): void {
    if (this.#onlySteps[value] !== severalSteps) visit(this.#onlySteps[value]!, this.sums[value]!);
    else this.cells.forEach(value, (step, cell) => visit(step, this.cells.numbers[cell]!));
  }

  #addToCell(value: number, step: number, count: number): void {
    const cell = this.cells.cellOf(value, step);
    this.cells.numbers[cell]! += count;
  }
}

export class ValueCounts {
  readonly #steps: number;
  #values = new ValueDictionary();
  #counts: StepCounts;
  /** The spans that have any value, as the value 0. */
  #totals: StepCounts;
  /** The spans whose values aren't counted on their own, by hash. Absent while all values are. */
  #buckets: Float64Array | undefined;
  /** By the number of a value: how many of its spans may be in `#buckets`. */
  #missed = new Map<number, number>();
  /** A value is counted on its own if it may have this many spans. */
  #keptCountMin = 0;
  #valuesMax = keptValuesMin;

  constructor(steps: number) {
    this.#steps = steps;
    this.#counts = new StepCounts(steps);
    this.#totals = new StepCounts(steps);
  }

  /** The approximate memory of the values. */
  get bytes(): number {
    const { size, bytes } = this.#values;
    return size === 0 ? 0 : bytes + valueBytes * size + this.#counts.cells.bytes;
  }

  get #total(): number {
    return this.#totals.sums[0] ?? 0;
  }

  /** Counts spans with a value. Returns its number for `addAgain`, or -1. The caller also has to call `addTotal`. */
  add(key: ValueKey, step: number, count: number): number {
    const { hash } = key;
    let value = this.#values.find(key, hash);
    if (value < 0) {
      const bucket = hash & (bucketCount - 1);
      const missed = this.#buckets === undefined ? 0 : this.#buckets[bucket]!;
      if (missed + count < this.#keptCountMin) {
        if (this.#buckets) this.#buckets[bucket] = missed + count;
        return -1;
      }
      value = this.#values.add(key, hash);
      if (missed > 0) this.#missed.set(value, missed);
    }
    this.#counts.add(value, step, count);
    return value;
  }

  /** Whether `addIfRare` can succeed. */
  get hasRareValues(): boolean {
    return this.#buckets !== undefined;
  }

  /** Counts spans by the hash of their value alone, if that is enough. Otherwise, returns false and counts nothing. */
  addIfRare(hash: number, count: number): boolean {
    const buckets = this.#buckets;
    const bucket = hash & (bucketCount - 1);
    if (buckets === undefined || buckets[bucket]! + count >= this.#keptCountMin || this.#values.mayHave(hash))
      return false;
    buckets[bucket]! += count;
    return true;
  }

  /** Numbers are valid until values are forgotten. */
  addAgain(value: number, step: number, count: number): void {
    this.#counts.add(value, step, count);
  }

  addTotal(step: number, count: number): void {
    this.#totals.add(0, step, count);
  }

  /** Moves the values that are too rare to be listed to the buckets, if there are many. No result changes. */
  forgetUnlisted(): void {
    const countMin = listedCountMin(this.#total);
    if (countMin === 1 || this.#keptCountMin === Number.POSITIVE_INFINITY) return;
    if (this.#values.size > this.#valuesMax) {
      this.#buckets ??= new Float64Array(bucketCount);
      this.#keepOnly((value) => this.#countMaxOf(value) >= countMin / 2);
      this.#valuesMax = Math.max(keptValuesMin, 2 * this.#values.size);
    }
    if (this.#buckets) this.#keptCountMin = countMin;
  }

  /** Forgets three quarters of the values, the rarest, to save memory. If these occur again, their counts may be too low. */
  forgetRare(): void {
    const { size } = this.#values;
    const sorted = Float64Array.from({ length: size }, (_, value) => this.#countOf(value)).sort();
    const greatestForgotten = sorted[size - 1 - (size >> 2)]!;
    this.#keepOnly((value) => this.#countOf(value) > greatestForgotten);
  }

  /** Whether the `top` values and their counts are the same, whatever the buckets hide. */
  isCertain(top: number): boolean {
    if (this.#missed.size === 0) return true;
    const listed = this.#mostFrequent(top);
    const countMin = listed.length === top ? this.#countOf(listed.at(-1)!) : listedCountMin(this.#total);
    return [...this.#missed.keys()].every((value) => this.#countMaxOf(value) < countMin);
  }

  /** Prepares for counting the same spans again. All values that can be listed are known, so no others are kept. */
  restart(): void {
    this.#counts = new StepCounts(this.#steps);
    this.#totals = new StepCounts(this.#steps);
    this.#buckets = undefined;
    this.#missed.clear();
    this.#keptCountMin = Number.POSITIVE_INFINITY;
  }

  /** The `top` values and the total of all values, by step. Undefined if no span has a value. */
  result(
    top: number,
    toSamples: (counts: Float64Array) => SampleRuns,
  ): { listed: { value: Value; samples: SampleRuns }[]; total: SampleRuns } | undefined {
    if (this.#total === 0) return undefined;
    const samplesOf = (counts: StepCounts, value: number): SampleRuns => {
      const samples = new Float64Array(this.#steps);
      counts.forEach(value, (step, count) => {
        samples[step] = count;
      });
      return toSamples(samples);
    };
    const listed = this.#mostFrequent(top).map((value) => ({
      value: this.#values.valueAt(value),
      samples: samplesOf(this.#counts, value),
    }));
    return { listed, total: samplesOf(this.#totals, 0) };
  }

  #countOf(value: number): number {
    return this.#counts.sums[value] ?? 0;
  }

  #countMaxOf(value: number): number {
    return this.#countOf(value) + (this.#missed.get(value) ?? 0);
  }

  #keepOnly(isKept: (value: number) => boolean): void {
    const [values, counts, missed] = [new ValueDictionary(), new StepCounts(this.#steps), new Map<number, number>()];
    for (let value = 0; value < this.#values.size; value++) {
      const hash = this.#values.hashAt(value);
      if (isKept(value)) {
        const kept = values.add(this.#values.keyAt(value), hash);
        this.#counts.forEach(value, (step, count) => counts.add(kept, step, count));
        if (this.#missed.has(value)) missed.set(kept, this.#missed.get(value)!);
      } else if (this.#buckets) this.#buckets[hash & (bucketCount - 1)]! += this.#countOf(value);
    }
    [this.#values, this.#counts, this.#missed] = [values, counts, missed];
  }

  /** The numbers of the most frequent values. There may be a hundred thousand, so they aren't all sorted. */
  #mostFrequent(top: number): number[] {
    const [countMin, byKey] = [listedCountMin(this.#total), this.#values.order()];
    const order = (a: number, b: number) => this.#countOf(b) - this.#countOf(a) || byKey(a, b);
    let candidates: number[] = [];
    let last: number | undefined;
    for (let value = 0; value < this.#values.size; value++) {
      if (this.#countOf(value) < countMin || (last !== undefined && order(value, last) > 0)) continue;
      candidates.push(value);
      if (candidates.length < 2 * top + spareMin) continue;
      candidates = candidates.sort(order).slice(0, top);
      last = candidates.at(-1);
    }
    return candidates.sort(order).slice(0, top);
  }
}
