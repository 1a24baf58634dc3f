import type { Column, Columns, RowGroup, Values } from './column.ts';
import { countBelow } from './count-below.ts';
import { bytesOfColumn, gatherColumn } from './gather.ts';

/** Consecutive rows. The end isn't included. */
export interface RowRange {
  readonly from: number;
  readonly to: number;
}

/** The rows of a group that remain after some were deleted or hidden, with new numbers. */
export class RemainingRows implements RowGroup {
  readonly rows: number;
  readonly #all: RowGroup;
  /** A bit for each row of the whole group, because a query may hold thousands of groups that lack most rows. */
  readonly #isDeleted: Uint8Array;
  readonly #key: string;

  /**
   * @param deleted the numbers of the deleted rows, in ascending order
   * @param key distinguishes these rows from other remaining rows of the same group
   */
  constructor(all: RowGroup, deleted: Uint32Array, key: string) {
    this.rows = all.rows - deleted.length;
    this.#all = all;
    const bits = new Uint8Array(Math.ceil(all.rows / 8));
    for (let i = 0; i < deleted.length; i++) bits[deleted[i]! >>> 3]! |= 1 << (deleted[i]! & 7);
    this.#isDeleted = bits;
    this.#key = key;
  }

  get leaves(): ReadonlyMap<string, Values['kind']> {
    return this.#all.leaves;
  }

  range(path: string): { readonly min: bigint; readonly max: bigint } | undefined {
    return this.#all.range(path);
  }

  async read(paths: readonly string[], signal?: AbortSignal): Promise<Columns> {
    const columns = await this.#all.read(paths, signal);
    const takeAll = (path: string, column: Column) =>
      this.derived(`rows of ${path}`, () => {
        const value = gatherColumn([{ column, rows: this.#kept }])!;
        return { value, bytes: bytesOfColumn(value) };
      });
    return new Map([...columns].map(([path, column]) => [path, takeAll(path, column)]));
  }

  async readRows(paths: readonly string[], from: number, to: number, signal?: AbortSignal): Promise<Columns> {
    const kept = this.#kept.subarray(from, to);
    const first = kept[0] ?? 0;
    const columns = await this.#all.readRows(paths, first, (kept.at(-1) ?? -1) + 1, signal);
    const rows = kept.map((row) => row - first);
    return new Map([...columns].map(([path, column]) => [path, gatherColumn([{ column, rows }])!]));
  }

  derived<T>(key: string, make: () => { readonly value: T; readonly bytes: number }): T {
    return this.#all.derived(`${this.#key}\0${key}`, make);
  }

  known<T>(key: string): { readonly value: T } | undefined {
    return this.#all.known(`${this.#key}\0${key}`);
  }

  /** Converts a range of rows in the whole group to the numbers that these rows have here. */
  rangeOf(range: RowRange): RowRange {
    const { from, to } = this.#all instanceof RemainingRows ? this.#all.rangeOf(range) : range;
    const kept = this.#kept;
    return { from: countBelow(kept, from), to: countBelow(kept, to) };
  }

  /** The numbers of the remaining rows in the whole group. */
  get #kept(): Uint32Array {
    return this.derived('numbers', () => {
      const value = new Uint32Array(this.rows);
      const bits = this.#isDeleted;
      for (let row = 0, at = 0; at < value.length; row++)
        if ((bits[row >>> 3]! & (1 << (row & 7))) === 0) value[at++] = row;
      return { value, bytes: value.byteLength };
    });
  }
}
