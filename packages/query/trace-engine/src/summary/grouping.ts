// Chooses the columns of a grouping set greedily: a column is taken if it doesn't add too many groups. Many add none,
// because they follow from others, as a route follows from the name of a span.
import { PairIndex } from '@signaldb/hash';
import type { StoredValue } from '@signaldb/side-files/summary';
import type { CodedColumn } from './coded-column.ts';

interface GroupColumn extends Omit<CodedColumn, 'codes'> {
  /** The code of each group. */
  readonly codes: number[];
}

/** Up to this many pairs of a group and a code, a matrix finds their new groups. It is faster than a hash index. */
const matrixMax = 1 << 18;

interface Moves {
  /** For each group, the code of its first row, or -1. */
  readonly kept: Int32Array;
  /** The new groups, by their former group and their code. */
  readonly added: PairIndex;
  /** The number of codes. */
  readonly width: number;
  readonly addedMax: number;
}

/** Moves rows to new groups. Returns false as soon as these are too many. */
function moveRows(ofRow: Uint32Array, codes: Uint16Array, { kept, added, width, addedMax }: Moves): boolean {
  // Most columns add no group, and need only this loop.
  let row = 0;
  for (; row < ofRow.length; row++) {
    const group = ofRow[row]!;
    if (kept[group] === codes[row]) continue;
    if (kept[group] !== -1) break;
    kept[group] = codes[row]!;
  }
  if (row === ofRow.length) return true;
  const hasMatrix = kept.length * width <= matrixMax;
  /** The new group of each pair, plus 1. */
  const matrix = new Uint16Array(hasMatrix ? kept.length * width : 0);
  for (; row < ofRow.length; row++) {
    const group = ofRow[row]!;
    const code = codes[row]!;
    const known = hasMatrix ? matrix[group * width + code]! : 0;
    if (known > 0) {
      ofRow[row] = known - 1;
      continue;
    }
    if (kept[group] === -1) kept[group] = code;
    if (kept[group] !== code) {
      ofRow[row] = kept.length + added.numberOf(group, code);
      if (added.size > addedMax) return false;
    }
    if (hasMatrix) matrix[group * width + code] = ofRow[row]! + 1;
  }
  return true;
}

export class Grouping {
  /** The group of each row. */
  ofRow: Uint32Array;
  count = 1;
  #columns: GroupColumn[] = [];

  constructor(rows: number) {
    this.ofRow = new Uint32Array(rows);
  }

  get paths(): string[] {
    return this.#columns.map(({ path }) => path);
  }

  /** The value of each column in each group. */
  get values(): Record<string, StoredValue[]> {
    return Object.fromEntries(this.#columns.map(({ path, codes, values }) => [path, codes.map((c) => values[c])]));
  }

  copy(): Grouping {
    const copy = new Grouping(0);
    copy.ofRow = this.ofRow.slice();
    copy.count = this.count;
    copy.#columns = this.#columns.map((column) => ({ ...column, codes: [...column.codes] }));
    return copy;
  }

  /** Also groups by a column, unless there would be more than `groupsMax` groups. Returns whether it does. */
  divide({ path, codes, values }: CodedColumn, groupsMax: number): boolean {
    const { ofRow, count } = this;
    // A group keeps the rows with the code of its first row. The others move to new groups.
    const kept = new Int32Array(count).fill(-1);
    const added = new PairIndex();
    if (!moveRows(ofRow, codes, { kept, added, width: values.length, addedMax: groupsMax - count })) {
      for (let row = 0; added.size > 0 && row < ofRow.length; row++)
        if (ofRow[row]! >= count) ofRow[row] = added.firstOf(ofRow[row]! - count);
      return false;
    }
    const own = Array.from(kept);
    for (let i = 0; i < added.size; i++) {
      for (const column of this.#columns) column.codes.push(column.codes[added.firstOf(i)]!);
      own.push(added.secondOf(i));
    }
    this.#columns.push({ path, values, codes: own });
    this.count += added.size;
    return true;
  }

  /** Numbers the groups in the order of their codes, which makes their columns compress to a third. */
  sort(): void {
    const order = Array.from({ length: this.count }, (_, group) => group).sort((a, b) => {
      const differing = this.#columns.find(({ codes }) => codes[a] !== codes[b])!;
      return differing.codes[a]! - differing.codes[b]!;
    });
    this.#columns = this.#columns.map((column) => ({ ...column, codes: order.map((group) => column.codes[group]!) }));
    const numbers = new Uint32Array(this.count);
    for (const [number, group] of order.entries()) numbers[group] = number;
    const { ofRow } = this;
    for (let row = 0; row < ofRow.length; row++) ofRow[row] = numbers[ofRow[row]!]!;
  }
}
