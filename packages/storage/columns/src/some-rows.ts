import type { Columns, RowGroup, Values } from './column.ts';
import { sliceColumn } from './decoded-column.ts';
import { bytesOfColumn, gatherColumn } from './gather.ts';
import type { RowRange } from './remaining-rows.ts';

/** Ranges with up to this many rows between them are joined, because each is read on its own. */
const gapRowsMax = 64;
const usualPageRows = 4096;

/** Rows of a group that include some ranges, with new numbers. Only their pages are read. */
export class SomeRows implements RowGroup {
  readonly rows: number;
  readonly #all: RowGroup;
  readonly #ranges: { from: number; to: number }[] = [];
  readonly #key: string;

  constructor(all: RowGroup, ranges: readonly RowRange[]) {
    for (const { from, to } of ranges.toSorted((a, b) => a.from - b.from)) {
      const last = this.#ranges.at(-1);
      if (last && from <= last.to + gapRowsMax) last.to = Math.max(last.to, to);
      else this.#ranges.push({ from, to });
    }
    this.rows = this.#ranges.reduce((sum, { from, to }) => sum + to - from, 0);
    this.#all = all;
    this.#key = `rows ${this.#ranges.map(({ from, to }) => `${from}-${to}`)}`;
  }

  get leaves(): ReadonlyMap<string, Values['kind']> {
    return this.#all.leaves;
  }

  range(path: string): { readonly min: bigint; readonly max: bigint } | undefined {
    return this.#all.range(path);
  }

  async read(paths: readonly string[], signal?: AbortSignal): Promise<Columns> {
    const key = `columns ${[...new Set(paths)].join('\0')}`;
    const known = this.known<Columns>(key);
    if (known) return known.value;
    const parts: Columns[] = [];
    // Ranges that are close are read one after the other, so that they find the pages of the earlier ones.
    const lanes = Map.groupBy(this.#ranges.entries(), ([, { from }]) => Math.floor(from / usualPageRows));
    const [first = [], ...others] = lanes.values();
    const readLane = async (lane: typeof first): Promise<void> => {
      for (const [i, { from, to }] of lane) parts[i] = await this.#all.readRows(paths, from, to, signal);
    };
    // The first one fetches the dictionaries.
    await readLane(first);
    await Promise.all(others.map(readLane));
    return this.derived(key, () => {
      const rows = this.#ranges.map(({ from, to }) => new Uint32Array(to - from).map((_, row) => row));
      const join = (path: string) => gatherColumn(parts.map((own, i) => ({ column: own.get(path), rows: rows[i]! })))!;
      const value: Columns = new Map([...(parts[0]?.keys() ?? [])].map((path) => [path, join(path)]));
      return { value, bytes: [...value.values()].reduce((sum, column) => sum + bytesOfColumn(column) + 1024, 0) };
    });
  }

  async readRows(paths: readonly string[], from: number, to: number, signal?: AbortSignal): Promise<Columns> {
    return new Map([...(await this.read(paths, signal))].map(([path, all]) => [path, sliceColumn(all, from, to)]));
  }

  derived<T>(key: string, make: () => { readonly value: T; readonly bytes: number }): T {
    return this.#all.derived(`${this.#key}\0${key}`, make);
  }

  known<T>(key: string): { readonly value: T } | undefined {
    return this.#all.known(`${this.#key}\0${key}`);
  }
}
