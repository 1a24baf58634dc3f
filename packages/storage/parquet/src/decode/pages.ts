// Reads the pages of a column chunk (https://parquet.apache.org/docs/file-format/data-pages/).
import { ParquetError } from '../format/footer.ts';
import { Codec, Encoding, type PageHeader, PageType, pageHeaderType } from '../format/format.ts';
import { bitWidthOf } from '../format/hybrid.ts';
import { readThrift } from '../format/thrift.ts';
import { decompress } from './decompress.ts';
import { decodeHybrid, decodePositions, repeatsOf } from './hybrid.ts';
import { PageBytes } from './page-bytes.ts';
import { ScratchInts } from './scratch.ts';

/** A page and its position in the chunk. */
export interface PlacedPage {
  readonly header: PageHeader;
  readonly body: Uint8Array;
}

/**
 * The levels of a data page, and the bytes with its values. The levels are only valid until the next page is opened.
 */
export interface DataPage {
  /** The number of levels: values, nulls and empty lists. */
  readonly count: number;
  /** The number of values. */
  readonly present: number;
  /** Absent if there are only values. */
  readonly definition?: Int32Array;
  /** In place of `definition`, see `LeafLevels`: the positions of the values among the levels. */
  readonly valueRows?: Int32Array;
  /** Absent outside of lists. With `wantsRowStarts`, it has the positions of the levels that begin a row instead. */
  readonly repetition?: Int32Array;
  readonly encoding: number;
  /** The position is at the first value, and the values extend to the end. */
  readonly bytes: PageBytes;
}

export interface LeafLevels {
  readonly maxDefinition: number;
  readonly maxRepetition: number;
  /** Asks for `valueRows`, which is much faster for columns with many nulls. Only if `maxDefinition` is 1. */
  readonly wantsValueRows?: boolean;
  /** See `DataPage.repetition`. Only if `maxRepetition` is 1. */
  readonly wantsRowStarts?: boolean;
}

/** See `decompress`. */
type Keeping = Parameters<typeof decompress>[3];

const definitions = new ScratchInts();
const repetitions = new ScratchInts();

/** Lists the pages in `bytes` without decompressing them. Index pages are left out. */
export function placePages(bytes: Uint8Array): PlacedPage[] {
  const pages: PlacedPage[] = [];
  for (let at = 0; at < bytes.length; ) {
    const { value: header, end } = readThrift(pageHeaderType, bytes, at);
    const size = header.compressed_page_size;
    if (!(size >= 0 && end + size <= bytes.length)) throw new ParquetError('a page reaches beyond its column chunk');
    at = end + size;
    if (header.type !== PageType.INDEX_PAGE) pages.push({ header, body: bytes.subarray(end, at) });
  }
  return pages;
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

/**
 * Decompresses a data page and decodes its levels. Unless `isKept` is set, its bytes are only valid until the next page
 * is opened.
 */
export function openDataPage(page: PlacedPage, codec: number, levels: LeafLevels, isKept: Keeping): DataPage {
  const { header, body } = page;
  return header.data_page_header_v2
    ? openVersion2(header, header.data_page_header_v2, body, codec, levels, isKept)
    : openVersion1(header, body, codec, levels, isKept);
}

function openVersion1(
  header: PageHeader,
  body: Uint8Array,
  codec: number,
  leaf: LeafLevels,
  isKept: Keeping,
): DataPage {
  const { maxDefinition, maxRepetition } = leaf;
  const { definition_level_encoding, repetition_level_encoding, encoding } = header.data_page_header!;
  if (
    (maxDefinition > 0 && definition_level_encoding !== Encoding.RLE) ||
    (maxRepetition > 0 && repetition_level_encoding !== Encoding.RLE)
  )
    throw new ParquetError('levels in the encoding BIT_PACKED are not supported');
  const bytes = decompress(codec, body, header.uncompressed_page_size, isKept);
  const count = countOf(header);
  const rangeOfLevels = (): readonly [start: number, end: number] => {
    const end = bytes.bytes.length;
    const size = bytes.view.getUint32(bytes.skip(4, end), true);
    const start = bytes.skip(size, end);
    return [start, start + size];
  };
  const repetition = maxRepetition > 0 ? repetitionsAt(bytes, ...rangeOfLevels(), leaf, count) : undefined;
  const definition = maxDefinition > 0 ? definitionsAt(bytes, ...rangeOfLevels(), leaf, count) : undefined;
  return pageOf(count, encoding, bytes, leaf, definition, repetition);
}

/** In version 2, the levels precede the compressed part. */
function openVersion2(
  header: PageHeader,
  own: NonNullable<PageHeader['data_page_header_v2']>,
  body: Uint8Array,
  codec: number,
  leaf: LeafLevels,
  isKept: Keeping,
): DataPage {
  const { maxDefinition, maxRepetition } = leaf;
  const count = countOf(header);
  const middle = own.repetition_levels_byte_length;
  const end = middle + own.definition_levels_byte_length;
  if (!(middle >= 0 && end >= middle && end <= body.length))
    throw new ParquetError('the levels of a page reach beyond it');
  const levels = new PageBytes(body.subarray(0, end));
  const repetition = maxRepetition > 0 ? repetitionsAt(levels, 0, middle, leaf, count) : undefined;
  const definition = maxDefinition > 0 ? definitionsAt(levels, middle, end, leaf, count) : undefined;
  const values = body.subarray(end);
  const isCompressed = own.is_compressed !== false && values.length > 0;
  const size = header.uncompressed_page_size - end;
  const bytes = decompress(isCompressed ? codec : Codec.UNCOMPRESSED, values, size, isKept);
  return pageOf(count, own.encoding, bytes, leaf, definition, repetition);
}

/** Decodes levels and moves the position after them. */
function levelsAt(bytes: PageBytes, start: number, end: number, max: number, levels: Int32Array): Int32Array {
  bytes.at = start;
  if (decodeHybrid(bytes, end, bitWidthOf(max), levels) > max)
    throw new ParquetError(`a level of a page is greater than ${max}`);
  bytes.at = end;
  return levels;
}

function repetitionsAt(bytes: PageBytes, start: number, end: number, leaf: LeafLevels, count: number): Int32Array {
  if (!leaf.wantsRowStarts) return levelsAt(bytes, start, end, leaf.maxRepetition, repetitions.take(count));
  bytes.at = start;
  const room = repetitions.take(count + 8);
  const rowStarts = room.subarray(0, decodePositions(bytes, end, count, 0, room));
  bytes.at = end;
  return rowStarts;
}

/** Definition levels or the rows of the values. Undefined if one run says that no value is null, as in most pages. */
function definitionsAt(
  bytes: PageBytes,
  start: number,
  end: number,
  { maxDefinition: max, wantsValueRows }: LeafLevels,
  count: number,
): Int32Array | undefined {
  bytes.at = start;
  const hasNulls = count === 0 || repeatsOf(bytes, end, bitWidthOf(max), max) < count;
  if (hasNulls && !wantsValueRows) return levelsAt(bytes, start, end, max, definitions.take(count));
  bytes.at = start;
  const room = hasNulls ? definitions.take(count + 8) : undefined;
  const rows = room?.subarray(0, decodePositions(bytes, end, count, 1, room));
  bytes.at = end;
  return rows;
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

function pageOf(
  count: number,
  encoding: number,
  bytes: PageBytes,
  { maxDefinition, wantsValueRows }: LeafLevels,
  definition: Int32Array | undefined,
  repetition: Int32Array | undefined,
): DataPage {
  if (wantsValueRows && definition && definition.length < count)
    return { count, present: definition.length, valueRows: definition, encoding, bytes };
  if (wantsValueRows) return { count, present: count, encoding, bytes };
  const present = definition ? countEqual(definition, maxDefinition) : count;
  return {
    count,
    present,
    ...(definition && present < count && { definition }),
    ...(repetition && { repetition }),
    encoding,
    bytes,
  };
}

/**
 * Decompresses a dictionary page, whose values have the encoding PLAIN. Unless `isKept` is set, its bytes are only
 * valid until the next page is opened.
 */
export function openDictionaryPage({ header, body }: PlacedPage, codec: number, isKept: Keeping): PageBytes {
  return decompress(codec, body, header.uncompressed_page_size, isKept);
}
