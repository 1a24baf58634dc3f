import type { Value } from '@signaldb/traceql';
import { numbersText } from '../summary/format.ts';
import type { Counts } from './count-attributes.ts';
import { NumberedValues } from './numbered-values.ts';
import type { Side } from './value-counts.ts';
import { classCount, type StoredAttribute, storedOf } from './values-format.ts';

/** Of more values in a class, only those are stored that more than one in this many spans have. */
const valuesMax = 2000;

/** How often the values of one attribute occur in each cell of a row group. */
export class CellCounts implements Counts {
  readonly #width: number;
  readonly #values = new NumberedValues();
  /** A value, a cell and a count for each call of `add`. A number for each value and cell would take far more memory. */
  #entries = new Uint32Array(3 * 16);
  #end = 0;

  /** @param width the number of cells */
  constructor(width: number) {
    this.#width = width;
    // 0 stands for the values that aren't stored.
    this.#values.numberOf(undefined);
  }

  numberOf(value: Value): number {
    return this.#values.numberOf(value);
  }

  numberOfText(bytes: Uint8Array, start: number, end: number): number {
    return this.#values.numberOfText(bytes, start, end);
  }

  /** `countField` splits a cell into a side (its last bit) and a step (its other bits). This joins them again. */
  add(side: Side, value: number, step: number, count = 1): void {
    if (this.#end === this.#entries.length) {
      const entries = new Uint32Array(2 * this.#end);
      entries.set(this.#entries);
      this.#entries = entries;
    }
    this.#entries[this.#end++] = value;
    this.#entries[this.#end++] = 2 * step + (side === 'selection' ? 1 : 0);
    this.#entries[this.#end++] = count;
  }

  /** The attribute as the side file stores it. Rare values are counted together, without their texts. */
  stored(label: string): StoredAttribute {
    const [entries, { size }] = [this.#entries, this.#values];
    const byClass = new Uint32Array(size * classCount);
    for (let at = 0; at < this.#end; at += 3)
      byClass[entries[at]! * classCount + (entries[at + 1]! % classCount)]! += entries[at + 2]!;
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
        else lacking[own] = Math.max(lacking[own]!, count);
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
      counts: numbersText(numbersOf(this.#cellsOf(values, everywhere.length, lacking), this.#width)),
    };
  }

  /** The count of each cell: first for the values that aren't stored, and then for each of `values`. */
  #cellsOf(values: readonly number[], everywhere: number, lacking: readonly number[]): Uint32Array {
    const places = new Uint32Array(this.#values.size);
    for (const [i, value] of values.entries()) places[value] = i + 1;
    const [entries, cells] = [this.#entries, new Uint32Array((values.length + 1) * this.#width)];
    for (let at = 0; at < this.#end; at += 3) {
      const [place, cell] = [places[entries[at]!]!, entries[at + 1]!];
      const isStored = place <= everywhere || lacking[cell % classCount] === 0;
      cells[(isStored ? place : 0) * this.#width + cell]! += entries[at + 2]!;
    }
    return cells;
  }
}

/** See `StoredAttribute.counts`. */
function numbersOf(cells: Uint32Array, width: number): number[] {
  const numbers: number[] = [];
  for (let start = 0; start < cells.length; start += width) {
    const head = numbers.push(0) - 1;
    for (let cell = 0, before = 0; cell < width; cell++) {
      if (cells[start + cell] === 0) continue;
      numbers.push(cell - before, cells[start + cell]!);
      numbers[head]!++;
      before = cell;
    }
  }
  return numbers;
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
