// Chooses the columns of a grouping set greedily: a column is taken if it doesn't add too many groups. Many add none,
// because they follow from others, as a route follows from the name of a span.
import { PairIndex } from '@signaldb/hash';
import { type Mask, rowsByKey } from '@signaldb/query-kit';
import type { StoredValue } from '@signaldb/side-files/summary';
import type { CodedColumn } from './coded-column.ts';

interface GroupColumn extends Pick<CodedColumn, 'path' | 'values'> {
  /** The code of each group. */
  readonly codes: number[];
  /** The code of the groups that have left out the column, if any may have. Its value is undefined. */
  leftOutCode?: number;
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
  const matrix = new Uint32Array(hasMatrix ? kept.length * width : 0);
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

  /** For each column that some groups have left out, these groups. */
  get leftOut(): ReadonlyMap<string, Mask> {
    const partial = this.#columns.filter(({ codes, leftOutCode = -1 }) => codes.includes(leftOutCode));
    return new Map(
      partial.map(({ path, codes, leftOutCode }) => [path, Uint8Array.from(codes, (c) => (c === leftOutCode ? 1 : 0))]),
    );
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

  /**
   * Also groups by a column. If there would be too many groups, the base groups that add the most leave it out.
   * @param base the grouping of which this one was a copy
   */
  dividePartly(column: CodedColumn, base: Grouping, groupsMax: number): void {
    const leftOut = column.leftOut?.slice() ?? new Uint8Array(base.count);
    if (!leftOut.includes(1) && this.divide(column, groupsMax)) return;
    const added = new Uint32Array(base.count);
    const isSeen = new Uint8Array(this.count);
    const pairs = new PairIndex();
    for (let row = 0; row < this.ofRow.length; row++) {
      const group = this.ofRow[row]!;
      if (leftOut[base.ofRow[row]!] === 1) continue;
      const known = pairs.size;
      if (pairs.numberOf(group, column.codes[row]!) === known) added[base.ofRow[row]!]! += isSeen[group]!;
      isSeen[group] = 1;
    }
    let count = this.count;
    for (const one of [...added.keys()].sort((a, b) => added[a]! - added[b]!)) {
      count += added[one]!;
      if (count > groupsMax) leftOut[one] = 1;
    }
    const leftOutCode = column.values.length;
    const codes = column.codes.map((code, row) => (leftOut[base.ofRow[row]!] === 1 ? leftOutCode : code));
    this.divide({ path: column.path, codes, values: [...column.values, undefined] }, Infinity);
    this.#columns.at(-1)!.leftOutCode = leftOutCode;
  }

  /**
   * Numbers the groups in the order of their values. That keeps those of a service together, and compresses well.
   * @param keptRows groups without any of these rows are removed, and their rows get the group `count`
   */
  sort(keptRows?: Mask): void {
    const { ofRow } = this;
    const isKept = new Uint8Array(this.count).fill(keptRows ? 0 : 1);
    for (let row = 0; keptRows && row < ofRow.length; row++) isKept[ofRow[row]!]! |= keptRows[row]!;
    let order: Uint32Array = Uint32Array.from(isKept.keys()).filter((group) => isKept[group] === 1);
    for (const { codes, values } of this.#columns.toReversed()) {
      const ranks = ranksOf(values);
      const keys = order.map((group) => ranks[codes[group]!]!);
      order = rowsByKey(keys, values.length).rows.map((i) => order[i]!);
    }
    const groups = [...order];
    this.#columns = this.#columns.map((column) => ({ ...column, codes: groups.map((group) => column.codes[group]!) }));
    const numbers = new Uint32Array(this.count).fill(groups.length);
    for (const [number, group] of groups.entries()) numbers[group] = number;
    for (let row = 0; row < ofRow.length; row++) ofRow[row] = numbers[ofRow[row]!]!;
    this.count = groups.length;
  }
}

/** The position of each value in the order of their strings. */
function ranksOf(values: readonly StoredValue[]): Uint32Array {
  const strings = values.map(String);
  const ranks = new Uint32Array(values.length);
  const sorted = [...values.keys()].sort((a, b) => (strings[a]! < strings[b]! ? -1 : 1));
  for (const [rank, code] of sorted.entries()) ranks[code] = rank;
  return ranks;
}
