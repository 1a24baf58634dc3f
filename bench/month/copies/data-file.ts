// Copies of a Parquet file with other times, pods and ids. Only the column chunks that a query reads are made. All copies
// have one layout: each changed page has some spare bytes, and an unknown field in its header takes up what is left.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { type ByteReader, readFooter, writeFooter } from '@signaldb/parquet';
import {
  type ColumnMetaData,
  chunkStart,
  decompressZstdFrame,
  type FooterPlaces,
  readFooterPlaces,
} from '@signaldb/parquet/scan';
import {
  encodingOf,
  isCoded,
  type PlacedPage,
  placePages,
} from '../../../packages/storage/parquet/src/decode/pages.ts';
import { compressZstd } from '../../../packages/storage/parquet/src/encode/compress.ts';
import {
  Codec,
  fileMetaDataType,
  PageType,
  pageHeaderType,
  Repetition,
} from '../../../packages/storage/parquet/src/format/format.ts';
import { readOffsetIndexes } from '../../../packages/storage/parquet/src/format/offset-index.ts';
import { type LooseChunk, placeChunks } from '../../../packages/storage/parquet/src/format/place-chunks.ts';
import { readThrift, writeThrift } from '../../../packages/storage/parquet/src/format/thrift.ts';
import { type Change, type Copy, changedBound, changeId, changeOf, dayOf, moveTimes, renamePods } from './changes.ts';
import { fileContent, joinContents, madeContent, readRange } from './content.ts';

interface Piece {
  /** Its range in the real file. */
  readonly start: number;
  end: number;
  /** Set for a column chunk that differs in the copies. */
  readonly changed?: ChangedChunk;
}

interface ChangedChunk {
  readonly change: Change;
  readonly size: number;
  readonly isCompressed: boolean;
  readonly isNullable: boolean;
}

export interface Layout {
  readonly path: string;
  readonly pieces: readonly Piece[];
  /** A file with the offset indexes and the footer for this layout. */
  readonly tailPath: string;
  readonly indexBytes: number;
  readonly footerBytes: number;
  readonly places: FooterPlaces;
  readonly requestId: string | undefined;
}

const isDictionary = ({ header }: PlacedPage): boolean => header.type === PageType.DICTIONARY_PAGE;
const hasValues = (page: PlacedPage): boolean => isDictionary(page) || !isCoded(encodingOf(page.header));

function sizeInCopies(page: PlacedPage): number {
  const size = writeThrift(pageHeaderType, page.header).length + page.body.length;
  return hasValues(page) ? Math.ceil(1.06 * size) + 48 : size;
}

function widen({ metaData, pages: locations }: LooseChunk, pages: readonly PlacedPage[]): LooseChunk {
  const starts = [0];
  for (const page of pages) starts.push(starts.at(-1)! + sizeInCopies(page));
  const hasDictionary = isDictionary(pages[0]!);
  if (hasDictionary) starts.shift();
  return {
    metaData: {
      ...metaData,
      total_compressed_size: starts.at(-1)!,
      data_page_offset: starts[0]!,
      ...(hasDictionary && { dictionary_page_offset: 0 }),
    },
    pages: locations?.map((page, i) => ({
      ...page,
      offset: starts[i]!,
      compressed_page_size: starts[i + 1]! - starts[i]!,
    })),
  };
}

/** Lays out the copies of a file. @param requestId a word of one line, which differs in the copies */
export async function layOut(path: string, tailPath: string, requestId?: string): Promise<Layout> {
  const footer = await readFooter(fileContent(path));
  const indexes = await readOffsetIndexes(fileContent(path), footer.row_groups);
  const pieces: Piece[] = [{ start: 0, end: 4 }];
  const place = (metaData: ColumnMetaData, pages: LooseChunk['pages']): LooseChunk => {
    const column = metaData.path_in_schema[0]!;
    const start = chunkStart(metaData);
    const end = start + metaData.total_compressed_size;
    const stored = () => placePages(readRange(path, start, end));
    const isCompressed = metaData.codec === Codec.ZSTD;
    const hasRequest =
      requestId && column === 'body' && stored().some((page) => rawOf(page, isCompressed).includes(requestId));
    const change = hasRequest ? 'request' : changeOf(column);
    if (!change || metaData.statistics?.null_count === metaData.num_values) {
      const last = pieces.at(-1)!;
      if (!last.changed && last.end === start) last.end = end;
      else pieces.push({ start, end });
      return { metaData, pages, start };
    }
    const wide = widen({ metaData, pages }, stored());
    const isNullable = footer.schema.find(({ name }) => name === column)!.repetition_type === Repetition.OPTIONAL;
    pieces.push({
      start,
      end,
      changed: { change, size: wide.metaData.total_compressed_size, isCompressed, isNullable },
    });
    return wide;
  };
  const placed = placeChunks(
    [],
    footer.row_groups.map(({ num_rows: rows, columns }, group) => ({
      rows,
      chunks: columns.map(({ meta_data }, i) => place(meta_data, indexes[group]![i])),
    })),
  );
  // The whole file's checksum is left out, because it would need all pages.
  const index = Buffer.concat(placed.tail(0).slice(0, -2));
  const end = writeFooter({ ...footer, row_groups: placed.footer.row_groups });
  await writeFile(tailPath, [index, end]);
  const size = pieces.reduce((sum, piece) => sum + (piece.changed?.size ?? piece.end - piece.start), 0);
  const blank: ByteReader = { size, read: async (from, to) => new Uint8Array(to - from) };
  const places = await readFooterPlaces(joinContents([blank, fileContent(tailPath)]));
  return { path, pieces, tailPath, indexBytes: index.length, footerBytes: end.length, places, requestId };
}

const rawOf = ({ body }: PlacedPage, isCompressed: boolean): Buffer =>
  isCompressed ? decompressZstdFrame(Buffer.from(body)) : Buffer.from(body);

function changeValues(values: Buffer, change: Change, copy: Copy, requestId = ''): void {
  if (change === 'hour' || change === 'time') moveTimes(values, change, copy);
  else if (change === 'pod' && !copy.isInput) renamePods(values, dayOf(copy.hour));
  else if (change === 'trace') for (let end = 36; end <= values.length; end += 36) changeId(values, end, copy);
  const at = change === 'request' ? values.indexOf(requestId) : -1;
  for (let end = at + 4; at >= 0 && end <= at + requestId.length; end += 4)
    changeId(values, end, copy.isInput ? { ...copy, movedHours: 1 } : copy);
}

/** A binary Thrift field with the id 15, whose length takes three bytes, and then the end of the struct. */
function filler(bytes: number): Buffer {
  const length = bytes - 6;
  return Buffer.concat([Buffer.of(8, 30, length | 128, (length >> 7) | 128, length >> 14)], bytes);
}

function changedPage(page: PlacedPage, chunk: ChangedChunk, copy: Copy, requestId?: string): Uint8Array[] {
  if (!hasValues(page)) return [writeThrift(pageHeaderType, page.header), page.body];
  const raw = rawOf(page, chunk.isCompressed);
  const levelBytes = chunk.isNullable && !isDictionary(page) ? 4 + raw.readUInt32LE() : 0;
  changeValues(raw.subarray(levelBytes), chunk.change, copy, requestId);
  for (const level of [1, 3, { minMatch: 4, hashLog: 10 }, 9, 19]) {
    const body = chunk.isCompressed ? compressZstd(raw, level) : raw;
    const fields = { ...page.header, compressed_page_size: body.length, crc: crc32(body) | 0 };
    const header = writeThrift(pageHeaderType, fields).subarray(0, -1);
    const spare = sizeInCopies(page) - header.length - body.length;
    if (spare >= 6) return [header, filler(spare), body];
  }
  throw new RangeError(`a page of ${page.body.length} bytes has grown too much by its other ${chunk.change}s`);
}

/** The real footer, and the bounds that change, as views into it. Parsing it for each copy would take minutes. */
async function boundsOfFooter({ tailPath, footerBytes }: Layout) {
  const real = (await readFile(tailPath)).subarray(-footerBytes);
  const bounds = readThrift(fileMetaDataType, real)
    .value.row_groups.flatMap(({ columns }) => columns)
    .flatMap(({ meta_data: { path_in_schema: path, statistics: own } }) => {
      const change = changeOf(path[0]!);
      const all = change ? [own?.min, own?.max, own?.min_value, own?.max_value] : [];
      return all.flatMap((bound) => (bound ? { bound, change } : []));
    });
  return { real, bounds };
}

const footers = new WeakMap<Layout, ReturnType<typeof boundsOfFooter>>();

async function changedFooter(layout: Layout, copy: Copy): Promise<Uint8Array> {
  if (!footers.has(layout)) footers.set(layout, boundsOfFooter(layout));
  const { real, bounds } = await footers.get(layout)!;
  const footer = Buffer.from(real);
  for (const { bound, change } of bounds)
    footer.set(changedBound(bound, change, copy), bound.byteOffset - real.byteOffset);
  return footer;
}

/** @param dir keeps the pieces of this file's copies that have been made */
export function copyOfDataFile(layout: Layout, copy: Copy, dir: string): ByteReader {
  const { path, tailPath, requestId } = layout;
  const chunks = layout.pieces.map(({ start, end, changed }) => {
    if (!changed) return fileContent(path, start, end);
    return madeContent(
      `${dir}/${changed.change === 'pod' ? dayOf(copy.hour) : copy.hour}-${start}`,
      changed.size,
      async () =>
        Buffer.concat(
          placePages(readRange(path, start, end)).flatMap((page) => changedPage(page, changed, copy, requestId)),
        ),
    );
  });
  const footer = madeContent(join(dir, `${copy.hour}-footer`), layout.footerBytes, () => changedFooter(layout, copy));
  return joinContents([...chunks, fileContent(tailPath, 0, layout.indexBytes), footer]);
}
