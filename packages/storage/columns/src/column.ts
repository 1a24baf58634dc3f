import type { PageAhead, PageReader, SchemaLeaf } from '@signaldb/parquet/scan';

/** For each element, the number of its value in `Values`; 0 is null. */
export type Codes = Uint8Array | Uint16Array | Uint32Array;

/**
 * The values of a column, numbered from 1 to `count`; entry 0 stands for null. Values of a dictionary are distinct,
 * others may repeat. After `readRows`, and in Arrow dictionaries, some values may belong to no row.
 */
export type Values =
  /** Value i is `bytes` from `starts[i]` to `ends[i]`. Text is in UTF-8; binary columns have the same form. */
  | {
      readonly kind: 'text';
      readonly count: number;
      readonly bytes: Buffer;
      readonly starts: Uint32Array;
      readonly ends: Uint32Array;
    }
  /** `words` is the same memory in 32-bit words: the lower word of value i is at 2 i, its upper word at 2 i + 1. */
  | { readonly kind: 'long'; readonly count: number; readonly longs: BigInt64Array; readonly words: Int32Array }
  | { readonly kind: 'double'; readonly count: number; readonly doubles: Float64Array }
  /** 1 is false, 2 is true. */
  | { readonly kind: 'bool'; readonly count: 2 };

export const truthValues: Values = { kind: 'bool', count: 2 };

/** The memory that values take. */
export function bytesOf(values: Values): number {
  switch (values.kind) {
    case 'text':
      return values.bytes.length + values.starts.byteLength + values.ends.byteLength;
    case 'long':
      return values.longs.byteLength;
    case 'double':
      return values.doubles.byteLength;
    default:
      return 0;
  }
}

/**
 * A leaf column of some rows. It is decoded when a member is first used, which throws ParquetError if the file is
 * damaged. The arrays must not be changed.
 */
export interface Column {
  /** The number of rows, or of elements of the innermost list if the column is within lists. */
  readonly length: number;
  /**
   * The lists around the column, outermost first: item i has the elements from `lists[k][i]` to `lists[k][i + 1]` of
   * the next level. Null lists look like empty ones. Empty if the column isn't within a list.
   */
  readonly lists: readonly Uint32Array[];
  /** For each list, the number of names in the path that lead to it. Default: one more for each level. */
  readonly listDepths?: readonly number[];
  /** Reading this doesn't decode the rows if the column has a dictionary. */
  readonly values: Values;
  /** Whether `codes[i] === i + 1` for every i. The codes then needn't be read. */
  readonly isIdentity: boolean;
  /** For each element, the number of its value in `values`; 0 is null. */
  readonly codes: Codes;
  /** Its pages, if it is a column of a file and isn't decoded yet. */
  encodedPages?(): EncodedPages | undefined;
}

/** The pages of a column, for readers that decode them one at a time. */
export type EncodedPages = PageReader<SchemaLeaf & { readonly type: { readonly kind: Values['kind'] } | undefined }>;

/** The key of a column: the names that lead to it, without the extra levels that Parquet has for lists and maps. */
export const pathOf = (...names: readonly string[]): string => names.join('\0');

/** Columns by path, see `pathOf`. */
export type Columns = ReadonlyMap<string, Column>;

/** A data page of a column of text, with the rows from `from` to `to` of its row group. */
export interface TextPage {
  readonly from: number;
  readonly to: number;
  /** Begins its decompression in the background, if that pays. Its column is then valid until the disposal. */
  decompressAhead(): PageAhead | undefined;
  /**
   * Decodes its rows. `memory` returns a buffer of at least that size, and the column is valid for as long as the buffer
   * doesn't change. Throws ParquetError.
   */
  decode(memory: (size: number) => Buffer): Column;
}

/** Rows of a file or a batch. They never change. */
export interface RowGroup {
  readonly rows: number;
  /** The kinds of the leaf columns that have a value in any row, by path. */
  readonly leaves: ReadonlyMap<string, Values['kind']>;
  /** The field ids of a file's columns, by name. They stay the same when a column is renamed. */
  readonly fieldIds?: ReadonlyMap<string, number | undefined>;
  /** Whether the file states that no row repeats another one. */
  readonly hasDistinctRows?: boolean;
  /** The compressed size of each column, if the rows are a whole row group of a file. */
  storedBytes?(): ReadonlyMap<string, number>;
  /** Bounds of an integer column. They may be wider than the range of its values. */
  range(path: string): { readonly min: bigint; readonly max: bigint } | undefined;
  /**
   * Fetches columns. Paths that aren't in `leaves` are ignored. Throws ParquetError with the column's name if its type
   * isn't supported.
   */
  read(paths: readonly string[], signal?: AbortSignal): Promise<Columns>;
  /**
   * Reads only the rows from `from` to `to`. If the file has an offset index, only the pages with these rows are read.
   * The cache keeps them, not the whole columns.
   */
  readRows(paths: readonly string[], from: number, to: number, signal?: AbortSignal): Promise<Columns>;
  /**
   * Fetches the pages of a column of text that have any of some rows, which ascend and count from `first`. Nothing of
   * them enters the cache. Undefined if the column is in the cache, or has a dictionary or no offset index.
   */
  readPages?(
    path: string,
    first: number,
    rows: ArrayLike<number>,
    signal?: AbortSignal,
  ): Promise<readonly TextPage[] | undefined>;
  /**
   * Keeps a value that is derived from the group's columns in the same cache. `bytes` counts against the cache's limit.
   */
  derived<T>(key: string, make: () => { readonly value: T; readonly bytes: number }): T;
  /** A derived value, if it is kept. No column is read. */
  known<T>(key: string): { readonly value: T } | undefined;
}
