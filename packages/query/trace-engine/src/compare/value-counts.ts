import { listedCountMin, type Value } from '@signaldb/traceql';
import { CountTable } from '../metrics/count-table.ts';
import { NumberedValues } from './numbered-values.ts';

export const sides = ['selection', 'baseline'] as const;
export type Side = (typeof sides)[number];

/** The number for the values that were forgotten, or that stored counts lack. */
export const others = 0;
/** Values are sorted when there are this many more than needed. */
const spareMin = 1000;

/** How many spans with one value were at most counted as `others`. */
interface Lacking {
  most: number;
  /** By the number of a value: the part of `most` that is from row groups in which the value was counted. */
  ruledOut: Map<number, number>;
}

/** How often the values of one attribute occur, by step, in the selection and in the baseline. */
export class ValueCounts {
  readonly #steps: number;
  #values = withOthers();
  #tables: Readonly<Record<Side, CountTable>> = { selection: new CountTable(), baseline: new CountTable() };
  readonly #lacking: Partial<Record<Side, Lacking>> = {};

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
    (side === 'selection' ? this.#tables.selection : this.#tables.baseline).add(value * this.#steps + step, count);
  }

  /** Notes that in a row group, up to `most` spans with the same value were counted as `others`, but none of `counted`. */
  noteLacking(side: Side, most: number, counted: readonly Value[]): void {
    this.#lacking[side] ??= { most: 0, ruledOut: new Map() };
    const lacking = this.#lacking[side];
    lacking.most += most;
    for (const value of counted.map((own) => this.numberOf(own)))
      lacking.ruledOut.set(value, (lacking.ruledOut.get(value) ?? 0) + most);
  }

  /** Whether the listed values and their counts are the same, whatever the values are that `noteLacking` was told about. */
  isCertain(side: Side, top: number): boolean {
    const { most = 0, ruledOut } = this.#lacking[side] ?? {};
    if (most === 0) return true;
    const frequencies = this.#frequencies(side);
    const listed = this.#listed(frequencies, top);
    const needed = listed.length === top ? frequencies[listed.at(-1)!]! : listedCountMin(sumOf(frequencies));
    const isSettled = (count: number, value: number): boolean => {
      if (value === others || count + most < needed) return true;
      const lacks = most - (ruledOut!.get(value) ?? 0);
      return lacks === 0 || count + lacks < needed;
    };
    return most < needed && frequencies.every(isSettled);
  }

  /** Visits the counts of a side, in no particular order. */
  #forEach(side: Side, visit: (value: number, step: number, count: number) => void): void {
    const steps = this.#steps;
    this.#tables[side].forEach((key, count) => {
      const value = Math.floor(key / steps);
      visit(value, key - value * steps, count);
    });
  }

  /** Forgets the rarer half of the values of each side. They still count in the totals. */
  forgetRare(): void {
    const [values, tables] = [this.#values, this.#tables];
    const keptOfSide = Math.floor(this.size / 4);
    const kept = new Set(sides.flatMap((side) => this.#ranked(this.#frequencies(side), keptOfSide, 1)));
    this.#values = withOthers();
    this.#tables = { selection: new CountTable(), baseline: new CountTable() };
    const numbers = new Uint32Array(values.size).fill(others);
    for (const value of kept) numbers[value] = this.#values.numberFrom(values, value);
    for (const lacking of Object.values(this.#lacking)) {
      const left = [...lacking.ruledOut].filter(([value]) => kept.has(value));
      lacking.ruledOut = new Map(left.map(([value, part]) => [numbers[value]!, part]));
    }
    for (const side of sides)
      tables[side].forEach((key, count) => {
        this.add(side, numbers[Math.floor(key / this.#steps)]!, key % this.#steps, count);
      });
  }

  /** The numbers of the values of a side that are listed. Undefined if the side has no values at all. */
  listed(side: Side, top: number): readonly number[] | undefined {
    const frequencies = this.#frequencies(side);
    return sumOf(frequencies) === 0 ? undefined : this.#listed(frequencies, top);
  }

  /** Some values of a side with their counts by step, and the counts of all values. */
  summary(side: Side, listed: readonly number[]) {
    const total = new Float64Array(this.#steps);
    const counts = new Map(listed.map((value) => [value, new Float64Array(this.#steps)]));
    this.#forEach(side, (value, step, count) => {
      total[step]! += count;
      const ofValue = counts.get(value);
      if (ofValue !== undefined) ofValue[step] = count;
    });
    return { total, values: [...counts].map(([value, own]) => ({ value: this.#values.valueAt(value), counts: own })) };
  }

  /** The count of each value in all steps. */
  #frequencies(side: Side): Float64Array {
    const frequencies = new Float64Array(this.size);
    this.#forEach(side, (value, _step, count) => {
      frequencies[value]! += count;
    });
    return frequencies;
  }

  #listed(frequencies: Float64Array, top: number): readonly number[] {
    return this.#ranked(frequencies, top, listedCountMin(sumOf(frequencies)));
  }

  /** The numbers of the most frequent values. */
  #ranked(frequency: Float64Array, top: number, countMin: number): readonly number[] {
    const order = (a: number, b: number) => frequency[b]! - frequency[a]! || this.#values.compareKeys(a, b);
    let first: number[] = [];
    let last: number | undefined;
    for (let value = others + 1; value < frequency.length; value++) {
      if (frequency[value]! < countMin || (last !== undefined && order(value, last) > 0)) continue;
      first.push(value);
      // There may be hundreds of thousands, most of which are rare.
      if (first.length < 2 * top + spareMin) continue;
      first = first.sort(order).slice(0, top);
      last = first.at(-1);
    }
    return first.sort(order).slice(0, top);
  }
}

const sumOf = (numbers: Float64Array): number => numbers.reduce((a, b) => a + b, 0);

function withOthers(): NumberedValues {
  const values = new NumberedValues();
  values.numberOf(undefined);
  return values;
}
