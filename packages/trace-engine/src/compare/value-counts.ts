import type { Value } from '@signaldb/traceql';
import { CountTable } from './count-table.ts';
import { NumberedValues } from './numbered-values.ts';

export type Side = 'selection' | 'baseline';

/** Stands for the values that were forgotten. */
const others = 0;
/** Values are sorted when there are this many more than needed. */
const spareMin = 1000;

/** How often the values of one attribute occur, by step, in the selection and in the baseline. */
export class ValueCounts {
  readonly #steps: number;
  #values = withOthers();
  #tables: Readonly<Record<Side, CountTable>> = { selection: new CountTable(), baseline: new CountTable() };

  constructor(steps: number) {
    this.#steps = steps;
  }

  /** How many values are remembered. */
  get size(): number {
    return this.#values.size;
  }

  /** The approximate memory of these values, in bytes. */
  get bytes(): number {
    return this.#values.bytes;
  }

  /** The number by which a value is counted, until values are forgotten. It isn't 0. */
  numberOf(value: Value): number {
    return this.#values.numberOf(value);
  }

  /** Like `numberOf` for a text in UTF-8. */
  numberOfText(bytes: Uint8Array, start: number, end: number): number {
    return this.#values.numberOfText(bytes, start, end);
  }

  add(side: Side, value: number, step: number, count = 1): void {
    this.#tables[side].add(value * this.#steps + step, count);
  }

  /** Forgets the rarer half of the values of each side. They still count in the totals. */
  forgetRare(): void {
    const [values, tables] = [this.#values, this.#tables];
    const keptOfSide = Math.floor(this.size / 4);
    const kept = new Set([...this.#ranked('selection', keptOfSide), ...this.#ranked('baseline', keptOfSide)]);
    this.#values = withOthers();
    this.#tables = { selection: new CountTable(), baseline: new CountTable() };
    const numbers = new Uint32Array(values.size).fill(others);
    for (const value of kept) numbers[value] = this.#values.numberFrom(values, value);
    for (const side of ['selection', 'baseline'] as const)
      for (const [key, count] of tables[side].entries())
        this.add(side, numbers[Math.floor(key / this.#steps)]!, key % this.#steps, count);
  }

  /** The most frequent values of a side with their counts by step, and the counts of all values. Undefined if the side has none. */
  summary(side: Side, top: number) {
    const table = this.#tables[side];
    if (table.size === 0) return undefined;
    const total = new Float64Array(this.#steps);
    const counts = new Map(this.#ranked(side, top).map((value) => [value, new Float64Array(this.#steps)]));
    for (const [key, count] of table.entries()) {
      total[key % this.#steps]! += count;
      const ofValue = counts.get(Math.floor(key / this.#steps));
      if (ofValue !== undefined) ofValue[key % this.#steps] = count;
    }
    return { total, values: [...counts].map(([value, own]) => ({ value: this.#values.valueAt(value), counts: own })) };
  }

  /** The numbers of the most frequent values. */
  #ranked(side: Side, top: number): readonly number[] {
    const frequency = new Float64Array(this.size);
    for (const [key, count] of this.#tables[side].entries()) frequency[Math.floor(key / this.#steps)]! += count;
    frequency[others] = 0;
    const order = (a: number, b: number) => frequency[b]! - frequency[a]! || this.#values.compareKeys(a, b);
    let first: number[] = [];
    let last: number | undefined;
    for (let value = 0; value < frequency.length; value++) {
      if (frequency[value] === 0 || (last !== undefined && order(value, last) > 0)) continue;
      first.push(value);
      // There may be hundreds of thousands, most of which are rare.
      if (first.length < 2 * top + spareMin) continue;
      first = first.sort(order).slice(0, top);
      last = first.at(-1);
    }
    return first.sort(order).slice(0, top);
  }
}

function withOthers(): NumberedValues {
  const values = new NumberedValues();
  values.numberOf(undefined);
  return values;
}
