// Builds the stored counts of one attribute in one row group. A category of spans with many distinct values keeps only
// its heavy hitters, and the count of its most frequent omitted value, which is an upper bound for queries.
import { withCapacity } from '@signaldb/hash';
import type { Counter } from './count-attributes.ts';
import { otherValues, ValueDictionary } from './value-dictionary.ts';
import { categoryCount, numbersText, type StoredAttribute, storedOf } from './values-format.ts';

/** A category with more values than this keeps those that more than one in this many of its spans have. */
const valuesMax = 2000;

// The offsets in an entry.
const valueAt = 0;
const binAt = 1;
const countAt = 2;
const entryWidth = 3;

const categories = [...Array(categoryCount).keys()];

export class AttributeBuilder implements Counter {
  readonly values = new ValueDictionary();
  readonly #binCount: number;
  /** An entry for each call of `add`. A matrix of all values and bins would take far more memory. */
  #entries = new Uint32Array(0);
  #end = 0;

  constructor(binCount: number) {
    this.#binCount = binCount;
  }

  add(value: number, bin: number, count: number): void {
    if (this.#end + entryWidth > this.#entries.length)
      this.#entries = withCapacity(this.#entries, this.#end + entryWidth);
    this.#entries[this.#end + valueAt] = value;
    this.#entries[this.#end + binAt] = bin;
    this.#entries[this.#end + countAt] = count;
    this.#end += entryWidth;
  }

  finish(label: string): StoredAttribute {
    const entries = this.#entries;
    const totals = categories.map(() => new Uint32Array(this.values.size));
    for (let at = 0; at < this.#end; at += entryWidth)
      totals[entries[at + binAt]! % categoryCount]![entries[at + valueAt]!]! += entries[at + countAt]!;
    const thresholds = totals.map(thresholdOf);
    const heavyHitters: number[] = [];
    const inUnprunedCategories: number[] = [];
    const lacking = categories.map(() => 0);
    for (let value = otherValues + 1; value < this.values.size; value++) {
      if (isHeavyHitter(value, totals, thresholds)) {
        heavyHitters.push(value);
        continue;
      }
      let isKept = false;
      for (let category = 0; category < categoryCount; category++) {
        const count = totals[category]![value]!;
        if (thresholds[category] === 0) isKept ||= count > 0;
        else lacking[category] = Math.max(lacking[category]!, count);
      }
      if (isKept) inUnprunedCategories.push(value);
    }
    const stored = [...heavyHitters, ...inUnprunedCategories];
    return {
      label,
      values: stored.map((value) => storedOf(this.values.valueAt(value))),
      everywhere: heavyHitters.length,
      lacking,
      counts: encodeMatrix(this.#matrixOf(stored, heavyHitters.length, lacking), this.#binCount),
    };
  }

  /** The counts by bin: a row for the omitted values, and then one for each stored value. */
  #matrixOf(stored: readonly number[], heavyHitters: number, lacking: readonly number[]): Uint32Array {
    const rowOf = new Uint32Array(this.values.size);
    for (const [i, value] of stored.entries()) rowOf[value] = i + 1;
    const matrix = new Uint32Array((stored.length + 1) * this.#binCount);
    const entries = this.#entries;
    for (let at = 0; at < this.#end; at += entryWidth) {
      const row = rowOf[entries[at + valueAt]!]!;
      const bin = entries[at + binAt]!;
      const isKept = row <= heavyHitters || lacking[bin % categoryCount] === 0;
      matrix[(isKept ? row : 0) * this.#binCount + bin]! += entries[at + countAt]!;
    }
    return matrix;
  }
}

/** Whether a value exceeds the threshold of any category that has one. */
function isHeavyHitter(value: number, totals: readonly Uint32Array[], thresholds: readonly number[]): boolean {
  for (let category = 0; category < categoryCount; category++)
    if (thresholds[category]! > 0 && totals[category]![value]! > thresholds[category]!) return true;
  return false;
}

/** Given the count of each value in a category: the greatest count that is omitted. 0 if all values are kept. */
function thresholdOf(totals: Uint32Array): number {
  let values = 0;
  let spans = 0;
  for (let value = 0; value < totals.length; value++) {
    spans += totals[value]!;
    if (totals[value]! > 0) values++;
  }
  return values > valuesMax ? Math.floor(spans / valuesMax) : 0;
}

/** See `StoredAttribute.counts`. */
function encodeMatrix(matrix: Uint32Array, binCount: number): string {
  const numbers: number[] = [];
  for (let start = 0; start < matrix.length; start += binCount) {
    const lengthAt = numbers.push(0) - 1;
    for (let bin = 0, previous = 0; bin < binCount; bin++) {
      if (matrix[start + bin] === 0) continue;
      numbers.push(bin - previous, matrix[start + bin]!);
      numbers[lengthAt]!++;
      previous = bin;
    }
  }
  return numbersText(numbers);
}
