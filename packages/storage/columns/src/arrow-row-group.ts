import { isLess } from '@signaldb/parquet/scan';
import { Cache } from '@signaldb/runtime/cache';
import type { RecordBatch } from 'apache-arrow';
import { decodeField, hasValues, leavesOfField } from './arrow-columns.ts';
import type { Column, Columns, RowGroup, Values } from './column.ts';
import { sliceColumn } from './decoded-column.ts';
import { type Leaf, unsupportedType } from './leaf.ts';

export interface BatchOptions {
  /** Default: decoded columns are kept as long as the row group exists. */
  readonly cache?: Cache;
  /** The batch's key in the cache. Needed if other row groups of the same batch should find its columns. */
  readonly key?: string;
}

/**
 * If fewer rows than this fraction of the batch are read, only those rows are decoded. Otherwise the whole column is
 * decoded, so that others can use it too.
 */
const shareOfRows = 4;

let unnamed = 0;

/** An Arrow batch as a row group. The batch's buffers are used in place and must not change. */
export function rowGroupOfBatch(batch: RecordBatch, options: BatchOptions = {}): RowGroup {
  return new BatchRowGroup(batch, options);
}

/** The position of a leaf: the number of its column in the batch, and its number among the leaves of that column. */
interface Place {
  readonly field: number;
  readonly index: number;
  readonly leaf: Leaf;
}

class BatchRowGroup implements RowGroup {
  readonly rows: number;
  readonly leaves: ReadonlyMap<string, Values['kind']>;
  readonly #batch: RecordBatch;
  readonly #places = new Map<string, Place>();
  readonly #cache: Cache;
  readonly #key: string;

  constructor(batch: RecordBatch, { cache, key }: BatchOptions) {
    this.#batch = batch;
    this.rows = batch.numRows;
    this.#cache = cache ?? new Cache({});
    this.#key = key ?? `batch ${++unnamed}`;
    const kinds = new Map<string, Values['kind']>();
    batch.schema.fields.forEach((field, i) => {
      const present = hasValues(batch.data.children[i]!);
      leavesOfField(field).forEach((leaf, index) => {
        if (!present[index]) return;
        this.#places.set(leaf.path, { field: i, index, leaf });
        if (leaf.type) kinds.set(leaf.path, leaf.type.kind);
      });
    });
    this.leaves = kinds;
  }

  range(path: string): { readonly min: bigint; readonly max: bigint } | undefined {
    if (this.leaves.get(path) !== 'long') return undefined;
    return this.derived(`range\0${path}`, () => ({ value: rangeOf(this.#column(path)!.values), bytes: 64 }));
  }

  async read(paths: readonly string[], signal?: AbortSignal): Promise<Columns> {
    signal?.throwIfAborted();
    const columns = new Map<string, Column>();
    for (const path of paths) {
      const column = this.#column(path);
      if (column) columns.set(path, column);
    }
    return columns;
  }

  async readRows(paths: readonly string[], from: number, to: number, signal?: AbortSignal): Promise<Columns> {
    if ((to - from) * shareOfRows > this.rows) {
      const columns = await this.read(paths, signal);
      return new Map([...columns].map(([path, column]) => [path, sliceColumn(column, from, to)]));
    }
    signal?.throwIfAborted();
    const decoded = new Map<number, readonly Column[]>();
    const columns = new Map<string, Column>();
    for (const path of paths) {
      const place = this.#places.get(path);
      if (!place) continue;
      const { field, index, leaf } = place;
      if (!leaf.type) throw unsupportedType(leaf);
      const { schema, data } = this.#batch;
      const ofField =
        decoded.get(field) ?? decodeField(schema.fields[field]!, data.children[field]!.slice(from, to - from)).value;
      decoded.set(field, ofField);
      columns.set(path, ofField[index]!);
    }
    return columns;
  }

  derived<T>(key: string, make: () => { readonly value: T; readonly bytes: number }): T {
    return this.#cache.memo(`${this.#key}\0\0${key}`, make, ({ bytes }) => bytes).value;
  }

  known<T>(key: string): { readonly value: T } | undefined {
    return this.#cache.get(`${this.#key}\0\0${key}`);
  }

  #column(path: string): Column | undefined {
    const place = this.#places.get(path);
    if (!place) return undefined;
    const { field, index, leaf } = place;
    if (!leaf.type) throw unsupportedType(leaf);
    const { schema, data } = this.#batch;
    const { name } = schema.fields[field]!; // Another row group of the batch may have other columns.
    return this.derived(`field\0${name}`, () => decodeField(schema.fields[field]!, data.children[field]!))[index];
  }
}

/** The smallest and the largest value. */
function rangeOf(values: Values): { min: bigint; max: bigint } | undefined {
  if (values.kind !== 'long' || values.count === 0) return undefined;
  const { words, longs, count } = values;
  let [min, max] = [1, 1];
  for (let i = 2; i <= count; i++) {
    if (isLess(words, i, min)) min = i;
    else if (isLess(words, max, i)) max = i;
  }
  return { min: longs[min]!, max: longs[max]! };
}
