// Reads the pages of a column chunk (https://parquet.apache.org/docs/file-format/data-pages/).

import { crc32 } from 'node:zlib';
import { ParquetError } from '../format/footer.ts';
import { Codec, Encoding, type PageHeader, PageType, pageHeaderType } from '../format/format.ts';
import { bitWidthOf } from '../format/hybrid.ts';
import { readThrift } from '../format/thrift.ts';
import { decompress, type PageMemory } from './decompress.ts';
import { decodeHybrid, decodePositions, repeatsOf } from './hybrid.ts';
import { PageBytes } from './page-bytes.ts';
import { ScratchInts } from './scratch.ts';

/** A page and its position in the chunk. */
export interface PlacedPage {
  readonly header: PageHeader;
  readonly body: Uint8Array;
  isVerified?: boolean;
  /** The body of a page of version 1, if it is decompressed already. */
  raw?: Buffer | undefined;
}

/**
 * The levels of a data page, and the bytes with its values. The levels are only valid until the next page is opened.
 */
export interface DataPage {
  /** The number of levels: values, nulls and empty lists. */
  readonly count: number;
  /** The number of values. */
  readonly present: number;
  /** Undefined if there are only values. */
  readonly definition: Int32Array | undefined;
  /** May replace `definition`: the positions of the values among the levels. */
  readonly valueRows: Int32Array | undefined;
  /** Undefined outside of lists. */
  readonly repetition: Int32Array | undefined;
  /** May replace `repetition`: the positions of the levels that begin a row. */
  readonly rowStarts: Int32Array | undefined;
  readonly encoding: number;
  /** The position is at the first value, and the values extend to the end. */
  readonly bytes: PageBytes;
}

export interface LeafLevels {
  readonly maxDefinition: number;
  readonly maxRepetition: number;
}

const definitions = new ScratchInts();
const repetitions = new ScratchInts();

/** Lists the pages in `bytes` without decompressing them. Index pages are left out. */
export function placePages(bytes: Uint8Array): PlacedPage[] {
  const pages: PlacedPage[] = [];
  for (let at = 0; at < bytes.length;) {
    const { value: header, end } = readThrift(pageHeaderType, bytes, at);
    const size = header.compressed_page_size;
    if (!(size >= 0 && end + size <= bytes.length)) throw new ParquetError('a page reaches beyond its column chunk');
    at = end + size;
    if (header.type !== PageType.INDEX_PAGE)
      pages.push({ header, body: bytes.subarray(end, at), isVerified: false, raw: undefined });
  }
  return pages;
}

/** Returns a page after comparing its body with its checksum, if it has one. Throws ParquetError. */
export function verified(page: PlacedPage): PlacedPage {
  const { crc } = page.header;
  page.isVerified ||= crc === undefined || (crc32(page.body) | 0) === (crc | 0);
  if (!page.isVerified) throw new ParquetError('a page has a wrong checksum');
  return page;
}

/** The number of levels in a data page. */
export function countOf({ data_page_header: v1, data_page_header_v2: v2 }: PageHeader): number {
  const count = v1?.num_values ?? v2?.num_values ?? -1;
  if (!(count >= 0)) throw new ParquetError('a data page without a data page header');
  return count;
}

/** The encoding of a data page's values. */
export const encodingOf = ({ data_page_header: v1, data_page_header_v2: v2 }: PageHeader): number =>
  (v1 ?? v2)?.encoding ?? -1;

/** Whether values are given as indices into the dictionary. */
export const isCoded = (encoding: number): boolean =>
  encoding === Encoding.RLE_DICTIONARY || encoding === Encoding.PLAIN_DICTIONARY;

/** Levels of one kind, as they are encoded. */
export interface EncodedLevels {
  readonly bytes: PageBytes;
  readonly start: number;
  readonly end: number;
}

/** The three parts of a data page. Reading its levels may move the position of `values`. */
export interface PageParts {
  readonly repetition: EncodedLevels | undefined;
  readonly definition: EncodedLevels | undefined;
  readonly values: PageBytes;
  readonly valuesStart: number;
}

/** Decompresses a data page, and finds its parts. */
export function splitPage(page: PlacedPage, codec: number, leaf: LeafLevels, memory: PageMemory): PageParts {
  return (page.header.data_page_header_v2 ? splitVersion2 : splitVersion1)(page, codec, leaf, memory);
}

function splitVersion1(
  { header, body, raw }: PlacedPage,
  codec: number,
  leaf: LeafLevels,
  memory: PageMemory,
): PageParts {
  const own = header.data_page_header!;
  const values = raw ? new PageBytes(raw) : decompress(codec, body, header.uncompressed_page_size, memory);
  const repetition = leaf.maxRepetition > 0 ? skipLevels(values, own.repetition_level_encoding) : undefined;
  const definition = leaf.maxDefinition > 0 ? skipLevels(values, own.definition_level_encoding) : undefined;
  return { repetition, definition, values, valuesStart: values.at };
}

function skipLevels(bytes: PageBytes, encoding: number): EncodedLevels {
  if (encoding !== Encoding.RLE) throw new ParquetError('levels in the encoding BIT_PACKED are not supported');
  const start = bytes.skip(bytes.view.getUint32(bytes.skip(4), true));
  return { bytes, start, end: bytes.at };
}

/** In version 2, the levels precede the compressed part. */
function splitVersion2({ header, body }: PlacedPage, codec: number, leaf: LeafLevels, memory: PageMemory): PageParts {
  const own = header.data_page_header_v2!;
  const middle = own.repetition_levels_byte_length;
  const end = middle + own.definition_levels_byte_length;
  if (!(middle >= 0 && end >= middle && end <= body.length))
    throw new ParquetError('the levels of a page reach beyond it');
  const bytes = new PageBytes(body.subarray(0, end));
  const ownCodec = own.is_compressed !== false && end < body.length ? codec : Codec.UNCOMPRESSED;
  return {
    repetition: leaf.maxRepetition > 0 ? { bytes, start: 0, end: middle } : undefined,
    definition: leaf.maxDefinition > 0 ? { bytes, start: middle, end } : undefined,
    values: decompress(ownCodec, body.subarray(end), header.uncompressed_page_size - end, memory),
    valuesStart: 0,
  };
}

/** Decompresses a data page and decodes its levels. With `positions`, levels of one bit are given as positions. */
export function openDataPage(
  page: PlacedPage,
  codec: number,
  leaf: LeafLevels,
  form: 'levels' | 'positions',
  memory: PageMemory,
): DataPage {
  const { maxDefinition, maxRepetition } = leaf;
  const count = countOf(page.header);
  const parts = splitPage(page, codec, leaf, memory);
  let repetition: Int32Array | undefined;
  let rowStarts: Int32Array | undefined;
  if (parts.repetition) {
    if (form === 'positions' && maxRepetition === 1) rowStarts = positionsOf(parts.repetition, 0, count, repetitions);
    else repetition = levelsOf(parts.repetition, maxRepetition, count, repetitions);
  }
  let definition: Int32Array | undefined;
  let valueRows: Int32Array | undefined;
  if (parts.definition && !isOneRun(parts.definition, maxDefinition, count)) {
    if (form === 'positions' && isFlat(leaf)) valueRows = positionsOf(parts.definition, 1, count, definitions);
    else definition = levelsOf(parts.definition, maxDefinition, count, definitions);
  }
  const present = definition ? countEqual(definition, maxDefinition) : (valueRows?.length ?? count);
  if (present === count) definition = valueRows = undefined;
  const bytes = parts.values;
  bytes.at = parts.valuesStart;
  return { count, present, definition, valueRows, repetition, rowStarts, encoding: encodingOf(page.header), bytes };
}

/** Whether a leaf is outside of lists and structs, so that it is either null or has a value. */
export const isFlat = ({ maxDefinition, maxRepetition }: LeafLevels): boolean =>
  maxDefinition <= 1 && maxRepetition === 0;

function levelsOf({ bytes, start, end }: EncodedLevels, max: number, count: number, scratch: ScratchInts): Int32Array {
  const levels = scratch.take(count);
  bytes.at = start;
  if (decodeHybrid(bytes, end, bitWidthOf(max), levels) > max)
    throw new ParquetError(`a level of a page is greater than ${max}`);
  return levels;
}

function positionsOf(
  { bytes, start, end }: EncodedLevels,
  bit: 0 | 1,
  count: number,
  scratch: ScratchInts,
): Int32Array {
  const room = scratch.take(count + 8);
  bytes.at = start;
  return room.subarray(0, decodePositions(bytes, end, count, bit, room));
}

/** Whether the first run says that all levels are `max`, as the definition levels of most pages do. */
function isOneRun({ bytes, start, end }: EncodedLevels, max: number, count: number): boolean {
  bytes.at = start;
  return count === 0 || repeatsOf(bytes, end, bitWidthOf(max), max) >= count;
}

/**
 * Counts the levels that equal `max`, which none exceeds. Works without branches, because the levels of nulls and
 * values are unpredictable.
 */
function countEqual(levels: Int32Array, max: number): number {
  let count = levels.length;
  for (let i = 0; i < levels.length; i++) count += (levels[i]! - max) >> 31;
  return count;
}
