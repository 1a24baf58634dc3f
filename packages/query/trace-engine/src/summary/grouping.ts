// Chooses the columns of a grouping set greedily: a column is taken if it doesn't add too many groups. Many add none,
// because they follow from others, as a route follows from the name of a span.
import { PairIndex } from '@signaldb/hash';
import type { StoredValue } from '@signaldb/side-files/summary';
import type { CodedColumn } from './coded-column.ts';

interface GroupColumn extends Omit<CodedColumn, 'codes'> {
  /** The code of each group. */
  readonly codes: number[];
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
    for (let row = 0; row < ofRow.length; row++) {
      const group = ofRow[row]!;
      if (kept[group] === codes[row]) continue;
      if (kept[group] === -1) kept[group] = codes[row]!;
      else {
        ofRow[row] = count + added.numberOf(group, codes[row]!);
        if (count + added.size <= groupsMax) continue;
        for (; row >= 0; row--) if (ofRow[row]! >= count) ofRow[row] = added.firstOf(ofRow[row]! - count);
        return false;
      }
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
