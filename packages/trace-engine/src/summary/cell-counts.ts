import type { Value } from '@signaldb/traceql';
import type { Counts } from '../compare/count-attributes.ts';
import { NumberedValues } from '../compare/numbered-values.ts';
import type { Side } from '../compare/value-counts.ts';
import { numbersText } from './format.ts';
import { classCount, type StoredAttribute, storedOf } from './values-format.ts';

/** Of more values in a class, only those are stored that more than one in this many spans have. */
const valuesMax = 2000;

/** How often the values of one attribute occur in each cell of a row group. */
export class CellCounts implements Counts {
  readonly #width: number;
  readonly #values = new NumberedValues();
  /** By value times `#width` plus cell. The value 0 stands for those that aren't stored. */
  #counts: Uint32Array;

  /** @param width the number of cells */
  constructor(width: number) {
    this.#width = width;
    this.#counts = new Uint32Array(4 * width);
    this.#values.numberOf(undefined);
  }

  numberOf(value: Value): number {
    return this.#values.numberOf(value);
  }

  numberOfText(bytes: Uint8Array, start: number, end: number): number {
    return this.#values.numberOfText(bytes, start, end);
  }

  /** The side is the last bit of the cell, and the step the others. */
  add(side: Side, value: number, step: number, count = 1): void {
    if (value * this.#width >= this.#counts.length) {
      const counts = new Uint32Array(4 * value * this.#width);
      counts.set(this.#counts);
      this.#counts = counts;
    }
    this.#counts[value * this.#width + 2 * step + (side === 'selection' ? 1 : 0)]! += count;
  }

  /** Leaves out the rare values. Call it once, at the end. */
  stored(label: string): StoredAttribute {
    const [counts, width, { size }] = [this.#counts, this.#width, this.#values];
    const byClass = new Uint32Array(size * classCount);
    for (let value = 1; value < size; value++)
      for (let cell = 0; cell < width; cell++)
        byClass[value * classCount + (cell % classCount)]! += counts[value * width + cell]!;
    const rareMax = Array.from({ length: classCount }, (_, own) => rareCountMax(byClass, own));
    const lacking = new Array<number>(classCount).fill(0);
    const [everywhere, somewhere]: [number[], number[]] = [[], []];
    for (let value = 1; value < size; value++) {
      let isFrequent = false;
      for (let own = 0; own < classCount; own++)
        isFrequent ||= rareMax[own]! > 0 && byClass[value * classCount + own]! > rareMax[own]!;
      let isLeft = false;
      for (let own = 0; own < classCount && !isFrequent; own++) {
        const count = byClass[value * classCount + own]!;
        if (rareMax[own] === 0) isLeft ||= count > 0;
        else if (count > 0) {
          lacking[own] = Math.max(lacking[own]!, count);
          this.#leaveOut(value, own);
        }
      }
      if (isFrequent) everywhere.push(value);
      else if (isLeft) somewhere.push(value);
    }
    const values = [...everywhere, ...somewhere];
    return {
      label,
      values: values.map((value) => storedOf(this.#values.valueAt(value))),
      everywhere: everywhere.length,
      lacking,
      counts: numbersText(this.#numbersOf([0, ...values])),
    };
  }

  #leaveOut(value: number, ownClass: number): void {
    for (let cell = ownClass; cell < this.#width; cell += classCount) {
      this.#counts[cell]! += this.#counts[value * this.#width + cell]!;
      this.#counts[value * this.#width + cell] = 0;
    }
  }

  /** See `StoredAttribute.counts`. */
  #numbersOf(values: readonly number[]): number[] {
    const numbers: number[] = [];
    for (const value of values) {
      const head = numbers.push(0) - 1;
      for (let cell = 0, before = 0; cell < this.#width; cell++) {
        const count = this.#counts[value * this.#width + cell]!;
        if (count === 0) continue;
        numbers.push(cell - before, count);
        numbers[head]!++;
        before = cell;
      }
    }
    return numbers;
  }
}

/** Values with up to this many spans in a class aren't stored. */
function rareCountMax(byClass: Uint32Array, ownClass: number): number {
  let [values, spans] = [0, 0];
  for (let at = ownClass; at < byClass.length; at += classCount) {
    spans += byClass[at]!;
    if (byClass[at]! > 0) values++;
  }
  return values > valuesMax ? Math.floor(spans / valuesMax) : 0;
}
