// Encodes the values of one leaf and row group as a column chunk: a dictionary page if it is worthwhile, data pages,
// and statistics.

import { crc32 } from 'node:zlib';
import type { LeafColumn } from '../format/column-tree.ts';
import {
  Codec,
  type ColumnMetaData,
  Encoding,
  type PageEncodingStats,
  type PageLocation,
  PageType,
  PhysicalType,
  pageHeaderType,
} from '../format/format.ts';
import { bitWidthOf, encodeHybrid, hybridBytesMax, putRun } from '../format/hybrid.ts';
import type { LooseChunk } from '../format/place-chunks.ts';
import { writeThrift } from '../format/thrift.ts';
import { statisticsOf } from './bounds.ts';
import { compressZstd, type MatchSearch } from './compress.ts';
import type { Dictionary } from './dictionary.ts';
import { giveInts, takeInts } from './int-pool.ts';
import type { PackedColumn } from './pack.ts';
import { type PagePart, pageParts } from './page-parts.ts';
import type { LeafValues } from './shred.ts';
import { putPlain, Scratch } from './values.ts';

/** Compressing smaller pages saves nothing. */
const compressBytesMin = 100;
/** Readers keep a dictionary in memory, so its size is limited. */
const dictionaryBytesMax = 4 << 20;

/** An encoded column chunk: bytes that are written one after another, and metadata with offsets from its first byte. */
export interface EncodedChunk extends LooseChunk {
  readonly parts: readonly Uint8Array[];
}

/** A page before its compression. */
export interface Page {
  readonly type: number;
  readonly encoding: number;
  readonly values: number;
  readonly raw: Uint8Array;
  readonly firstRow: number;
}

const scratch = new Scratch();
const dictionaryScratch = new Scratch();

export function encodeChunk(
  leaf: LeafColumn,
  values: LeafValues,
  rows: number,
  dictionary: Dictionary | undefined,
  compression: Compression,
  borders?: readonly number[],
): EncodedChunk {
  const { positions, column } = values;
  const nulls = values.count - positions.length;
  const used = dictionary && entriesOf(dictionary, positions);
  const statistics = statisticsOf(leaf.node.leaf!, column, used ? used.rows : positions, nulls);
  const pages: Page[] = [];
  let put: PutValues;
  let valueBytes: number;
  let encoding: number = Encoding.PLAIN;
  if (used && worthwhile(leaf, column, positions, used)) {
    const entries = used.rows.length;
    const end = putPlain(leaf.node.leaf!, column, used.rows, dictionaryScratch, 0);
    const raw = dictionaryScratch.bytes.subarray(0, end);
    pages.push({ type: PageType.DICTIONARY_PAGE, encoding: Encoding.PLAIN, values: entries, raw, firstRow: 0 });
    put = (from, to, pos) => putIndices(used.indices.subarray(from, to), entries, pos);
    valueBytes = (positions.length * bitWidthOf(entries - 1)) / 8;
    encoding = Encoding.RLE_DICTIONARY;
  } else {
    put = (from, to, pos) => putPlain(leaf.node.leaf!, column, positions.subarray(from, to), scratch, pos);
    valueBytes = plainBytes(leaf, values);
  }
  const levelBytes = values.definition ? values.count / 8 : 0;
  const pageRows = compression.variedColumns?.get(leaf.path[0]!)?.pageRows ?? compression.pageRows;
  for (const part of pageParts(values, rows, valueBytes + levelBytes, leaf.maxDefinition, pageRows, borders))
    pages.push(dataPage(leaf, values, part, encoding, put));
  const chunk = assemble(leaf, values.count, pages, statistics, levelFor(leaf, compression));
  if (used) {
    giveInts(used.indices);
    giveInts(used.rows);
  }
  return chunk;
}

/** Writes the values from `from` to `to` to the scratch buffer at `pos`. Returns the position after them. */
type PutValues = (from: number, to: number, pos: number) => number;

/** The greatest size of the values in the encoding PLAIN. */
function plainBytes(leaf: LeafColumn, { column, positions }: LeafValues): number {
  const { offsets } = column;
  let bytes = positions.length * (leaf.node.leaf!.type_length ?? 8);
  if (offsets) for (const position of positions) bytes += offsets[position + 1]! - offsets[position]!;
  return bytes;
}

/** How a column is stored in which most values differ. */
export interface VariedColumn extends MatchSearch {
  /** The greatest number of rows in its data pages, a power of two. Default: as in other columns. */
  readonly pageRows?: number;
  /**
   * Whether its pages also end where the first column of the order changes. A query for one value of that column then
   * decompresses few other rows.
   */
  readonly hasPagesByKey?: boolean;
}

export interface Compression {
  readonly zstdLevel: number;
  /**
   * Columns with random content, such as ids. A more thorough compression would only find accidental matches and make
   * the result larger.
   */
  readonly randomColumns: readonly string[];
  readonly variedColumns?: ReadonlyMap<string, VariedColumn> | undefined;
  /** The greatest number of rows in a data page, a power of two. Default 4096. */
  readonly pageRows?: number;
  /** In a sorted row group whose series have this many rows on average, each begins its own pages of numbers. */
  readonly seriesPageRowsMin?: number;
}

function levelFor(
  { path }: LeafColumn,
  { zstdLevel, randomColumns, variedColumns }: Compression,
): number | MatchSearch {
  if (path.length > 1) return zstdLevel;
  return variedColumns?.get(path[0]!) ?? (randomColumns.includes(path[0]!) ? Math.min(zstdLevel, 1) : zstdLevel);
}

/** The chunk of a leaf that is null in every row. */
export function nullChunk(leaf: LeafColumn, rows: number): EncodedChunk {
  const page = levelsPage(leaf, rows);
  return assemble(leaf, rows, [page], { null_count: rows }, 1);
}

interface UsedEntries {
  /** For each value, the number of its entry among those in use. */
  readonly indices: Int32Array;
  /** For each entry, a row that has its value. */
  readonly rows: Int32Array;
}

/** The entries that these values use, in the order of their first use. */
function entriesOf(dictionary: Dictionary, positions: Int32Array): UsedEntries {
  const { ids } = dictionary;
  const indices = takeInts(positions.length);
  const rows = takeInts(Math.min(dictionary.count, positions.length));
  if (dictionary.count === 1 && positions.length > 0)
    return { indices: indices.fill(0), rows: rows.fill(dictionary.rows[0]!) };
  const renumbered = takeInts(dictionary.count).fill(0); // 0 means not used yet.
  let count = 0;
  for (let i = 0; i < positions.length; i++) {
    const id = ids[positions[i]!]!;
    let index = renumbered[id]!;
    if (index === 0) {
      rows[count] = dictionary.rows[id]!;
      index = renumbered[id] = ++count;
    }
    indices[i] = index - 1;
  }
  giveInts(renumbered);
  return { indices, rows: rows.subarray(0, count) };
}

function worthwhile(leaf: LeafColumn, column: PackedColumn, positions: Int32Array, used: UsedEntries): boolean {
  const n = positions.length;
  const entries = used.rows.length;
  if (n === 0) return false;
  if (entries <= n / 16) return true;
  const indexBytes = (n * bitWidthOf(entries - 1)) / 8;
  const { physical } = leaf.node.leaf!;
  if (physical !== PhysicalType.BYTE_ARRAY) {
    const width = physical === PhysicalType.INT64 || physical === PhysicalType.DOUBLE ? 8 : 4;
    // Without a dictionary, compression reduces integers to about half of their size.
    return entries * width * 0.7 + indexBytes < n * width * 0.45;
  }
  const offsets = column.offsets!;
  let entryBytes = entries * 4;
  for (const row of used.rows) entryBytes += offsets[row + 1]! - offsets[row]!;
  if (entryBytes > dictionaryBytesMax) return false;
  let bytes = 0;
  for (let i = 0; i < n; i++) bytes += offsets[positions[i]! + 1]! - offsets[positions[i]!]!;
  return entryBytes + indexBytes < bytes + n / 4;
}

function putIndices(indices: Int32Array, entries: number, pos: number): number {
  const bitWidth = bitWidthOf(entries - 1);
  const out = scratch.reserve(pos, hybridBytesMax(indices.length, bitWidth) + 1);
  out[pos] = bitWidth;
  return encodeHybrid(indices, indices.length, bitWidth, out, pos + 1);
}

/** A page that has only nulls. */
function levelsPage(leaf: LeafColumn, count: number): Page {
  let pos = 0;
  if (leaf.maxRepetition > 0) pos = putRunOfLevels(0, count, leaf.maxRepetition, pos);
  if (leaf.maxDefinition > 0) pos = putRunOfLevels(0, count, leaf.maxDefinition, pos);
  const raw = scratch.bytes.subarray(0, pos);
  return { type: PageType.DATA_PAGE, encoding: Encoding.PLAIN, values: count, raw, firstRow: 0 };
}

/**
 * Encodes a data page: repetition levels, definition levels, values.
 * https://parquet.apache.org/docs/file-format/data-pages/
 */
function dataPage(
  { maxRepetition, maxDefinition }: LeafColumn,
  { repetition, definition }: LeafValues,
  part: PagePart,
  encoding: number,
  put: PutValues,
): Page {
  const count = part.to - part.from;
  let pos = 0;
  if (repetition) pos = putLevels(repetition, part, maxRepetition, pos);
  if (definition) pos = putLevels(definition, part, maxDefinition, pos);
  else if (maxDefinition > 0) pos = putRunOfLevels(maxDefinition, count, maxDefinition, pos);
  const end = put(part.firstValue, part.endValue, pos);
  const raw = scratch.bytes.slice(0, end);
  return { type: PageType.DATA_PAGE, encoding, values: count, raw, firstRow: part.firstRow };
}

/** Levels that several leaves share are encoded once. They are found by the first and last position of their page. */
const encodedLevels = new WeakMap<Uint8Array, Map<number, Uint8Array>>();

function putLevels(levels: Uint8Array, { from, to }: PagePart, max: number, pos: number): number {
  let pages = encodedLevels.get(levels);
  if (!pages) {
    pages = new Map();
    encodedLevels.set(levels, pages);
  }
  const key = from * (levels.length + 1) + to;
  const known = pages.get(key);
  if (known) {
    scratch.reserve(pos, known.length).set(known, pos);
    return pos + known.length;
  }
  const bitWidth = bitWidthOf(max);
  const out = scratch.reserve(pos, hybridBytesMax(to - from, bitWidth) + 4);
  const end = encodeHybrid(levels.subarray(from, to), to - from, bitWidth, out, pos + 4);
  putLength(out, pos, end);
  pages.set(key, out.slice(pos, end));
  return end;
}

function putRunOfLevels(level: number, count: number, max: number, pos: number): number {
  const out = scratch.reserve(pos, hybridBytesMax(8, bitWidthOf(max)) + 16);
  const end = putRun(out, pos + 4, count, level, bitWidthOf(max));
  putLength(out, pos, end);
  return end;
}

/** Writes the number of bytes between the length field at `pos` and `end`. */
function putLength(out: Uint8Array, pos: number, end: number): void {
  new DataView(out.buffer, out.byteOffset).setUint32(pos, end - pos - 4, true);
}

/** Compresses the pages of a chunk, which has `count` levels. */
export function assemble(
  leaf: LeafColumn,
  count: number,
  pages: readonly Page[],
  statistics: ColumnMetaData['statistics'],
  zstdLevel: number | MatchSearch,
): EncodedChunk {
  const rawBytes = pages.reduce((sum, page) => sum + page.raw.length, 0);
  const codec = rawBytes < compressBytesMin ? Codec.UNCOMPRESSED : Codec.ZSTD;
  const parts: Uint8Array[] = [];
  const stats: PageEncodingStats[] = [];
  let uncompressed = 0;
  let size = 0;
  let dataPageOffset = 0;
  const locations: PageLocation[] = [];
  for (const page of pages) {
    const body = codec === Codec.ZSTD ? compressZstd(page.raw, zstdLevel) : page.raw.slice();
    const isDictionary = page.type === PageType.DICTIONARY_PAGE;
    const header = writeThrift(pageHeaderType, {
      type: page.type,
      uncompressed_page_size: page.raw.length,
      compressed_page_size: body.length,
      crc: crc32(body) | 0,
      ...(isDictionary
        ? { dictionary_page_header: { num_values: page.values, encoding: page.encoding } }
        : {
            data_page_header: {
              num_values: page.values,
              encoding: page.encoding,
              definition_level_encoding: Encoding.RLE,
              repetition_level_encoding: Encoding.RLE,
            },
          }),
    });
    parts.push(header, body);
    const pageSize = header.length + body.length;
    if (!isDictionary) locations.push({ offset: size, compressed_page_size: pageSize, first_row_index: page.firstRow });
    size += pageSize;
    uncompressed += header.length + page.raw.length;
    if (isDictionary) dataPageOffset = size;
    const known = stats.findIndex((s) => s.page_type === page.type && s.encoding === page.encoding);
    if (known < 0) stats.push({ page_type: page.type, encoding: page.encoding, count: 1 });
    else stats[known] = { ...stats[known]!, count: stats[known]!.count + 1 };
  }
  return {
    parts,
    ...(locations.length > 1 && { pages: locations }),
    metaData: {
      type: leaf.node.leaf!.physical,
      encodings: [...new Set([Encoding.RLE, ...pages.map((page) => page.encoding)])],
      path_in_schema: leaf.path,
      codec,
      num_values: count,
      total_uncompressed_size: uncompressed,
      total_compressed_size: size,
      data_page_offset: dataPageOffset,
      ...(dataPageOffset > 0 && { dictionary_page_offset: 0 }),
      ...(statistics && { statistics }),
      encoding_stats: stats,
    },
  };
}
