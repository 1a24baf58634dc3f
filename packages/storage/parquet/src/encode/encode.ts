// Encodes packed rows as Parquet files: sorts them, splits them by partition and into row groups, and encodes the
// columns.

import { transferable } from '@signaldb/runtime/threads';
import { type ColumnNode, leafColumns } from '../format/column-tree.ts';
import { fileHeader, ParquetError } from '../format/footer.ts';
import { distinctRowsKey, distinctRowsVersion } from '../format/format.ts';
import { isLess } from '../format/longs.ts';
import { checksumOf, placeChunks } from '../format/place-chunks.ts';
import { type Compression, type EncodedChunk, encodeChunk, nullChunk, type VariedColumn } from './column-chunk.ts';

import { buildDictionary, type Dictionary, releaseDictionary } from './dictionary.ts';
import { distinctRowsTest, type RowIdentity } from './distinct-rows.ts';
import type { PackedColumn, PackedRows } from './pack.ts';
import { bordersOf } from './page-parts.ts';
import { rowGroupCutter, sizesOfRows } from './row-groups.ts';
import { createShredder, isAllNull } from './shred.ts';
import { columnNamed, orderRows, type RowOrder } from './sort.ts';

export interface EncodeOptions {
  /** Default: the order of the input. */
  readonly order?: RowOrder;
  /**
   * Creates one file for each hour of this column, which must have timestamps in microseconds and no nulls. Default:
   * one file.
   */
  readonly hourColumn?: string;
  /** For other kinds of partitions: the number of each row's partition. Creates one file for each number. */
  readonly partitions?: Int32Array;
  /** A column with times in nanoseconds. Its smallest and largest value are returned for each file. */
  readonly timeColumn?: string;
  /** The greatest number of rows in a row group. Default: 131,072, or fewer if they are long. */
  readonly rowGroupRowsMax?: number;
  readonly zstdLevel?: number;
  /** Columns with random content, such as ids, which can't be compressed well. They get the fastest compression. */
  readonly randomColumns?: readonly string[];
  /**
   * Columns in which most values usually differ, such as times and log lines. They get the fastest compression with this
   * search, and a dictionary only if their first values repeat.
   */
  readonly variedColumns?: ReadonlyMap<string, VariedColumn>;
  /** Marks the row groups in which no two rows have the same identity. */
  readonly rowIdentity?: RowIdentity | undefined;
  /** Whether to build side files, with the encoder's function for them. Requires an `order` that groups rows. */
  readonly sideFiles?: boolean;
  /** The names of side files to build from the rows of each file, with the encoder's function for them. */
  readonly sideFilesOfRows?: readonly string[];
  /** Whether to return `sourceRows` for each file. */
  readonly sourceRows?: boolean;
}

export interface EncodedFile {
  readonly bytes: Uint8Array;
  readonly rows: number;
  readonly rowGroups: number;
  /** Hours since 1970, if the files are split by hour. */
  readonly hour?: number;
  /** The partition's number in `partitions`. */
  readonly partition?: number;
  /** The smallest value of the time column. Absent if no row has a time. */
  readonly minTime?: bigint;
  readonly maxTime?: bigint;
  /** The content of the side files, by name. */
  readonly sideFiles?: SideFiles;
  /** For each row of the file, its number among the rows of all batches that were encoded, from 0. */
  readonly sourceRows?: Int32Array;
}

export type SideFiles = Readonly<Record<string, Uint8Array>>;

/** The rows of one file. */
export interface FileRows {
  readonly packed: PackedRows;
  /** The row numbers in the order of the file, by row group. */
  readonly rowGroups: readonly Int32Array[];
}

/** The rows of one file, in groups. */
export interface GroupedRows extends FileRows {
  /** The group of each row of `packed`. */
  readonly groups: Dictionary;
}

/** Builds the side files of a file, such as an index of its groups. */
export type BuildSideFiles = (rows: GroupedRows) => SideFiles;

/**
 * Measured on spans (`npm run bench parquet`): 7 % smaller than level 1, with about the same CPU time for the whole
 * encoder.
 */
const zstdLevelDefault = 3;
const variedProbationValues = 2048;

/** Encodes rows on the calling thread. Returns no file if there are no rows. */
export function encodePacked(
  packed: PackedRows,
  options: EncodeOptions = {},
  buildSideFiles?: BuildSideFiles,
): EncodedFile[] {
  if (packed.rows === 0) return [];
  const order = options.order ?? [];
  const { rows, groups, ranks, dictionaries = new Map() } = orderRows(packed, order);
  const cut = rowGroupCutter(sizesOfRows(packed), options.rowGroupRowsMax);
  const plans = split(packed, rows, options).map((plan) => ({ ...plan, rowGroups: cut(plan.rows) }));
  const { zstdLevel = zstdLevelDefault, randomColumns = [], variedColumns } = options;
  const compression = { zstdLevel, randomColumns, variedColumns };
  const allGroups = plans.flatMap(({ rowGroups }) => rowGroups);
  const chunks = encodeColumns(packed, allGroups, compression, dictionaries, ranks);
  if (options.rowIdentity) markDistinctRows(packed, allGroups, chunks, options.rowIdentity);
  const files = plans.map(
    ({ rows: own, rowGroups, ...key }): EncodedFile => ({
      ...assembleFile(packed.columns, rowGroups, chunks.splice(0, rowGroups.length)),
      ...key,
      ...(options.timeColumn !== undefined && timeRange(packed, options.timeColumn, own)),
      ...(options.sourceRows && { sourceRows: own.slice() }),
      ...(options.sideFiles &&
        groups &&
        buildSideFiles && { sideFiles: buildSideFiles({ packed, groups, rowGroups }) }),
    }),
  );
  for (const dictionary of dictionaries.values()) releaseDictionary(dictionary);
  return files;
}

function markDistinctRows(
  packed: PackedRows,
  rowGroups: readonly Int32Array[],
  chunks: EncodedChunk[][],
  identity: RowIdentity,
): void {
  const areDistinct = distinctRowsTest(packed, identity);
  const leaf = leafColumns(packed.columns).findIndex(({ path }) => path[0] === identity.time);
  const mark = [{ key: distinctRowsKey, value: distinctRowsVersion }];
  for (const [g, rows] of rowGroups.entries()) {
    if (!areDistinct(rows)) continue;
    const chunk = chunks[g]![leaf]!;
    chunks[g]![leaf] = { ...chunk, metaData: { ...chunk.metaData, key_value_metadata: mark } };
  }
}

/** The rows of each file, in order. */
function split(
  packed: PackedRows,
  rows: Int32Array,
  options: EncodeOptions,
): { hour?: number; partition?: number; rows: Int32Array }[] {
  if (options.partitions)
    return divide(rows, options.partitions).map(([number, part]) => ({ partition: number, rows: part }));
  if (options.hourColumn === undefined) return [{ rows }];
  const { column } = columnNamed(packed, options.hourColumn);
  const pairs = column.values as Int32Array;
  const hours = new Int32Array(packed.rows);
  for (let i = 0; i < hours.length; i++)
    hours[i] = Math.floor((pairs[2 * i + 1]! * 4294967296 + (pairs[2 * i]! >>> 0)) / 3_600_000_000);
  return divide(rows, hours).map(([hour, part]) => ({ hour, rows: part }));
}

/** Groups rows by their keys, in ascending order of the keys. */
function divide(rows: Int32Array, keys: Int32Array): [key: number, rows: Int32Array][] {
  const counts = new Map<number, number>();
  let last = keys[0]!;
  let run = 0;
  for (let i = 0; i < keys.length; i++) {
    if (keys[i] === last) run++;
    else {
      counts.set(last, (counts.get(last) ?? 0) + run);
      last = keys[i]!;
      run = 1;
    }
  }
  counts.set(last, (counts.get(last) ?? 0) + run);
  if (counts.size === 1) return [[last, rows]];
  const parts = new Map(
    [...counts].sort((a, b) => a[0] - b[0]).map(([key, n]) => [key, { rows: new Int32Array(n), n: 0 }]),
  );
  for (const row of rows) {
    const part = parts.get(keys[row]!)!;
    part.rows[part.n++] = row;
  }
  return [...parts].map(([key, part]) => [key, part.rows]);
}

/**
 * Encodes all chunks: `[row group][leaf]`. The dictionary of a column is built once for all of them. `known`
 * contains existing ones.
 */
function encodeColumns(
  packed: PackedRows,
  rowGroups: readonly Int32Array[],
  compression: Compression,
  known: ReadonlyMap<PackedColumn, Dictionary>,
  ranks: Int32Array | undefined,
): EncodedChunk[][] {
  const chunks: EncodedChunk[][] = rowGroups.map(() => []);
  const { firstColumn = Infinity, rowOf } = packed.shared ?? {};
  const ownShredders = rowGroups.map(createShredder);
  const sharedShredders = rowOf && rowGroups.map((rows) => createShredder(rows.map((row) => rowOf[row]!)));
  packed.columns.forEach((node, c) => {
    const column = packed.data[c]!;
    const own = leafColumns([node]);
    if (isAllNull(column)) {
      for (const [g, rows] of rowGroups.entries()) chunks[g]!.push(...own.map((leaf) => nullChunk(leaf, rows.length)));
      return;
    }
    const isShared = c >= firstColumn;
    const shredders = isShared ? sharedShredders! : ownShredders;
    const isRandom = compression.randomColumns.includes(node.name);
    const probation = compression.variedColumns?.has(node.name) ? variedProbationValues : undefined;
    const keys = compression.variedColumns?.get(node.name)?.hasPagesByKey ? ranks : undefined;
    const buffers = leafData(column, node.kind === 'leaf');
    const dictionaries = buffers.map(
      (data, i) =>
        known.get(data) ??
        (isRandom ? undefined : buildDictionary(data, own[i]!.node.leaf!.physical, isShared, probation)),
    );
    for (const [g, rows] of rowGroups.entries()) {
      const borders = keys && bordersOf(rows, keys);
      for (const [i, values] of shredders[g]!(node, column).entries())
        chunks[g]!.push(encodeChunk(own[i]!, values, rows.length, dictionaries[i], compression, borders));
    }
    for (const [i, dictionary] of dictionaries.entries())
      if (dictionary && !known.has(buffers[i]!)) releaseDictionary(dictionary);
  });
  return chunks;
}

/** The buffers of the leaves, in the order of `leafColumns`. */
function leafData(column: PackedColumn, isLeaf: boolean): PackedColumn[] {
  return isLeaf || column.children.length === 0 ? [column] : column.children.flatMap((child) => leafData(child, false));
}

/** Puts a file together from the chunks of each row group. */
export function assembleFile(
  nodes: readonly ColumnNode[],
  rowsByGroup: readonly Int32Array[],
  chunks: readonly (readonly EncodedChunk[])[],
): Pick<EncodedFile, 'bytes' | 'rows' | 'rowGroups'> {
  const rowGroups = chunks.map((own, g) => ({ rows: rowsByGroup[g]!.length, chunks: own }));
  const { footer, tail } = placeChunks(nodes, rowGroups);
  const content = [fileHeader, ...chunks.flat().flatMap(({ parts }) => parts)];
  // The result owns its buffer, so that a message to another thread copies nothing else.
  const { buffer } = transferable([...content, ...tail(checksumOf(content))]);
  return { bytes: new Uint8Array(buffer), rows: footer.num_rows, rowGroups: rowGroups.length };
}

function timeRange(packed: PackedRows, name: string, rows: Int32Array): { minTime?: bigint; maxTime?: bigint } {
  const { column } = columnNamed(packed, name);
  const pairs = column.values as Int32Array;
  if (pairs.length !== column.length * 2) throw new ParquetError(`column ${name} does not contain 64-bit times`);
  const times = new BigInt64Array(pairs.buffer, pairs.byteOffset, column.length);
  let min = -1;
  let max = -1;
  for (const row of rows) {
    if (column.validity && ((column.validity[row >> 3]! >> (row & 7)) & 1) === 0) continue;
    if (min < 0) min = max = row;
    else if (isLess(pairs, row, min)) min = row;
    else if (isLess(pairs, max, row)) max = row;
  }
  return min < 0 ? {} : { minTime: times[min]!, maxTime: times[max]! };
}
