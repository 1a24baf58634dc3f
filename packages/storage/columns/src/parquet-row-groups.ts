import {
  type ByteReader,
  type ColumnChunks,
  type FooterPlaces,
  type PageLocation,
  ParquetError,
  parseOffsetIndex,
  readFooter,
  readRowGroupAt,
  readSchemaAt,
  type ScannedRowGroup,
  type SchemaElement,
  scannedFooterType,
} from '@signaldb/parquet/scan';
import { orAborted } from '@signaldb/runtime/async';
import { Cache, type Charge } from '@signaldb/runtime/cache';
import { ChunkColumn, type SharedDictionary } from './chunk-column.ts';
import type { Column, Columns, RowGroup, Values } from './column.ts';
import { sliceColumn } from './decoded-column.ts';
import { type FileLayout, layoutOf } from './file-layout.ts';
import { unsupportedType } from './leaf.ts';
import { type ByteRange, readInBlocks, readRanges } from './read-ranges.ts';

import { runsOfPages, textPagesOf } from './text-pages.ts';

export interface OpenOptions {
  readonly cache: Cache;
  /** The file's key in the cache. */
  readonly key: string;
  /** Set for a file that SignalDB has written. A page that can't be read then causes a DamagedFileError. */
  readonly uri?: string | undefined;
  /**
   * Parts of the file with at most this many bytes between them are read together. The default of 16 KiB suits local
   * files.
   */
  readonly gapBytesMax?: number;
  /** Gives the elements of the file's schema the names by which its columns are read. */
  readonly rename?: (schema: readonly SchemaElement[]) => readonly SchemaElement[];
}

/** The memory of a page's position, and of a column chunk's metadata. */
const [pageBytes, chunkBytes] = [64, 80];

/** More than any row group has. The footer of a damaged file may claim more. */
const rowsMax = 2 ** 31 - 1;

/** The options for a file whose columns are read once. */
export const uncached = (): OpenOptions => ({ cache: new Cache({ bytesMax: 0 }), key: '' });

/** Opens the row groups of a Parquet file. Only the footer is read. Throws ParquetError if the file is damaged. */
export async function openRowGroups(file: ByteReader, options = uncached()): Promise<readonly RowGroup[]> {
  const { schema, row_groups: groups } = await readFooter(file, scannedFooterType);
  const layout = layoutOf(options.rename?.(schema) ?? schema);
  return groups.map((group, ordinal) => rowGroupOf(file, group, layout, { ...options, key: keyOf(options, ordinal) }));
}

/**
 * Like `openRowGroups`, but reads only the file's schema. The result reads the metadata of one row group, which then stay
 * in the cache of columns.
 */
export async function openSingleRowGroups(
  file: ByteReader,
  places: FooterPlaces,
  options: OpenOptions,
): Promise<(ordinal: number) => Promise<RowGroup>> {
  const schema = await readSchemaAt(file, places);
  const layout = layoutOf(options.rename?.(schema) ?? schema);
  return async (ordinal) => {
    const key = keyOf(options, ordinal);
    const known = options.cache.get<RowGroup>(key);
    if (known) return known;
    const group = await readRowGroupAt(file, places, ordinal);
    return options.cache.set(
      key,
      rowGroupOf(file, group, layout, { ...options, key }),
      1024 + chunkBytes * layout.leaves.length,
    );
  };
}

const keyOf = ({ key }: OpenOptions, ordinal: number): string => `${key}\0${ordinal}`;

function rowGroupOf(file: ByteReader, group: ScannedRowGroup, layout: FileLayout, options: OpenOptions): RowGroup {
  if (group.columns?.length !== layout.leaves.length)
    throw new ParquetError(
      `a row group has ${group.columns?.length} column chunks, but the schema has ${layout.leaves.length} columns`,
    );
  if (!(group.num_rows >= 0 && group.num_rows <= rowsMax))
    throw new ParquetError(`a row group claims ${group.num_rows} rows`);
  return new FileRowGroup(file, group, layout, options);
}

class FileRowGroup implements RowGroup {
  readonly rows: number;
  readonly leaves: ReadonlyMap<string, Values['kind']>;
  readonly hasDistinctRows: boolean;
  readonly #file: ByteReader;
  readonly #chunks: ColumnChunks;
  readonly #layout: FileLayout;
  readonly #cache: Cache;
  readonly #key: string;
  readonly #uri: string | undefined;
  /** The columns' keys in the cache, by position. They are kept, because the hash of a new text takes time. */
  readonly #columnKeys: string[] = [];
  readonly #gapBytesMax: number;
  /** Columns that are being fetched, so that concurrent queries share them. */
  readonly #pending = new Map<string, Promise<Column>>();

  constructor(
    file: ByteReader,
    { num_rows, columns }: ScannedRowGroup,
    layout: FileLayout,
    { cache, key, uri, gapBytesMax = 16 << 10 }: OpenOptions,
  ) {
    this.rows = num_rows;
    this.hasDistinctRows = columns.hasDistinctRows;
    this.#file = file;
    this.#chunks = columns;
    this.#layout = layout;
    this.#cache = cache;
    this.#key = key;
    this.#uri = uri;
    this.#gapBytesMax = gapBytesMax;
    this.leaves = layout.kindsIn(this.#chunks);
  }

  get fieldIds(): ReadonlyMap<string, number | undefined> {
    return this.#layout.fieldIds;
  }

  storedBytes(): ReadonlyMap<string, number> {
    const bytes = new Map<string, number>();
    this.#layout.leaves.forEach(({ names }, place) => {
      const { start, end } = this.#chunks.range(place);
      bytes.set(names[0]!, (bytes.get(names[0]!) ?? 0) + end - start);
    });
    return bytes;
  }

  range(path: string): { readonly min: bigint; readonly max: bigint } | undefined {
    const place = this.#layout.byPath.get(path);
    return place !== undefined && this.#layout.leaves[place]!.type?.hasBounds ? this.#chunks.bounds(place) : undefined;
  }

  async read(paths: readonly string[], signal?: AbortSignal): Promise<Columns> {
    signal?.throwIfAborted();
    const columns = new Map<string, Column>();
    const pending = new Map<string, Promise<Column>>();
    const missing: number[] = [];
    for (const place of this.#places(paths)) {
      const { path } = this.#layout.leaves[place]!;
      const known = this.#cache.get<Column>(this.#columnKey(place));
      const fetching = known ? undefined : this.#pending.get(path);
      if (known) columns.set(path, known);
      else if (fetching) pending.set(path, fetching);
      else missing.push(place);
    }
    if (missing.length > 0) {
      const fetched = this.#fetch(missing);
      missing.forEach((place, i) => {
        const { path } = this.#layout.leaves[place]!;
        const column = fetched.then((all) => all[i]!);
        pending.set(path, column);
        this.#pending.set(path, column);
        const forget = () => this.#pending.delete(path);
        column.then(forget, forget);
      });
    }
    if (pending.size === 0) return columns;
    const found = Promise.all([...pending].map(async ([path, column]) => [path, await column] as const));
    for (const [path, column] of await orAborted(found, signal)) columns.set(path, column);
    return columns;
  }

  async readRows(paths: readonly string[], from: number, to: number, signal?: AbortSignal): Promise<Columns> {
    signal?.throwIfAborted();
    if (!(from >= 0 && from <= to && to <= this.rows))
      throw new RangeError(`rows ${from} to ${to} of a row group with ${this.rows} rows`);
    const places = this.#places(paths);
    const isPaged = (place: number) => this.#chunks.indexRange(place) !== undefined && !this.#isDecoded(place);
    const paged = places.filter(isPaged);
    const whole = places.filter((place) => !isPaged(place)).map((place) => this.#layout.leaves[place]!.path);
    const [some, all] = await Promise.all([
      orAborted(this.#fetchRows(paged, from, to), signal),
      this.read(whole, signal),
    ]);
    const pathsOf = places.map((place) => this.#layout.leaves[place]!.path);
    return new Map(pathsOf.map((path) => [path, some.get(path) ?? sliceColumn(all.get(path)!, from, to)]));
  }

  async readPages(path: string, first: number, rows: ArrayLike<number>, signal?: AbortSignal) {
    signal?.throwIfAborted();
    const [place] = this.leaves.get(path) === 'text' ? this.#places([path]) : [];
    if (place === undefined || !this.#chunks.indexRange(place) || this.#isDecoded(place)) return undefined;
    const leaf = this.#layout.leaves[place]!;
    const [all] = (await orAborted(this.#pagesOf([place]), signal)) as [readonly PageLocation[]];
    const chunk = this.#rangeOfChunk(place);
    const whole = cutPages(all, 0, this.rows, this.rows);
    if (leaf.maxRepetition > 0 || whole.first !== chunk.start || whole.end > chunk.end) return undefined;
    const codec = this.#chunks.codec(place);
    const runs = runsOfPages(all, this.rows, first, rows).map(async ({ locations, endRow }) => {
      const last = locations.at(-1)!;
      const bytes = await this.#file.read(locations[0]!.offset, last.offset + last.compressed_page_size);
      return textPagesOf({ leaf, codec, locations, bytes, endRow, uri: this.#uri });
    });
    return (await orAborted(Promise.all(runs), signal)).flat();
  }

  derived<T>(key: string, make: () => { readonly value: T; readonly bytes: number }): T {
    return this.#cache.memo(this.#keyOf(`\0${key}`), make, ({ bytes }) => bytes).value;
  }

  known<T>(key: string): { readonly value: T } | undefined {
    return this.#cache.get(this.#keyOf(`\0${key}`));
  }

  #keyOf(path: string): string {
    return `${this.#key}\0${path}`;
  }

  #columnKey(place: number): string {
    this.#columnKeys[place] ??= this.#keyOf(this.#layout.leaves[place]!.path);
    return this.#columnKeys[place];
  }

  /** The positions of the requested leaves that have values. */
  #places(paths: readonly string[]): number[] {
    const places = new Set<number>();
    for (const path of paths) {
      const place = this.#layout.byPath.get(path);
      if (place === undefined || !this.#chunks.hasValue(place)) continue;
      const leaf = this.#layout.leaves[place]!;
      if (!leaf.type) throw unsupportedType(leaf);
      places.add(place);
    }
    return [...places];
  }

  #isDecoded(place: number): boolean {
    return this.#cache.peek<ChunkColumn>(this.#columnKey(place))?.isDecoded ?? false;
  }

  /**
   * Reads the pages that contain the rows. They are kept, because a trace is often read several times, and the next one
   * may be in the same pages.
   */
  async #fetchRows(places: readonly number[], from: number, to: number): Promise<Map<string, Column>> {
    const cuts = (await this.#pagesOf(places)).map((pages, i) => ({
      place: places[i]!,
      ...cutPages(pages, from, to, this.rows),
    }));
    const known = cuts.map((cut) => this.#cache.get<ChunkColumn>(this.#pagesKey(cut)));
    const fetched = await this.#fetchPages(cuts.filter((_, i) => !known[i]));
    return new Map(
      cuts.map(({ place, fromRow }, i) => {
        const column = known[i] ?? fetched.get(place)!;
        return [this.#layout.leaves[place]!.path, sliceColumn(column, from - fromRow, to - fromRow)];
      }),
    );
  }

  /** Reads pages, and the dictionaries that they need. */
  async #fetchPages(cuts: readonly PageCut[]): Promise<Map<number, ChunkColumn>> {
    const known = cuts.map(({ place }) => this.#cache.get<SharedDictionary>(this.#dictionaryKey(place)));
    const ranges = cuts.flatMap(({ place, start, end, first }, i) => {
      const chunk = this.#rangeOfChunk(place);
      if (first < chunk.start || end > chunk.end)
        throw new ParquetError('an offset index names bytes beyond its column');
      const dictionary = { start: chunk.start, end: known[i] ? chunk.start : first };
      return [dictionary, { start, end }];
    });
    const bytes = await readRanges(this.#file, ranges, this.#gapBytesMax);
    return new Map(
      cuts.map((cut, i) => {
        const { place, fromRow, toRow, all } = cut;
        const codec = this.#chunks.codec(place);
        const dictionary = known[i] ?? this.#shareDictionary(place, bytes[2 * i]!);
        const isInList = this.#layout.leaves[place]!.maxRepetition > 0;
        const locations = isInList ? locationsWithin(all, fromRow, toRow) : undefined;
        const pages = {
          codec,
          uri: this.#uri,
          bytes: [dictionary.bytes, bytes[2 * i + 1]!],
          rows: toRow - fromRow,
          dictionary,
          locations,
        };
        const make = (charge: Charge) => new ChunkColumn(this.#layout.leaves[place]!, pages, charge);
        return [place, this.#cache.add(this.#pagesKey(cut), make)];
      }),
    );
  }

  #pagesKey({ place, fromRow, toRow }: PageCut): string {
    return this.#keyOf(`\0rows ${fromRow} to ${toRow} of ${this.#layout.leaves[place]!.path}`);
  }

  /** Keeps a dictionary, because the next trace that is read from the row group needs it too. */
  #shareDictionary(place: number, bytes: Uint8Array): SharedDictionary {
    return this.#cache.add(this.#dictionaryKey(place), (charge) => {
      charge(bytes.length);
      return { bytes, charge };
    });
  }

  #dictionaryKey(place: number): string {
    return this.#keyOf(`\0dictionary of ${this.#layout.leaves[place]!.path}`);
  }

  async #pagesOf(places: readonly number[]): Promise<(readonly PageLocation[])[]> {
    const known = places.map((place) => this.#cache.get<readonly PageLocation[]>(this.#indexKey(place)));
    const missing = places.filter((_, i) => !known[i]);
    const ranges = missing.map((place) => this.#chunks.indexRange(place)!);
    if (ranges.some(({ end }) => end > this.#file.size))
      throw new ParquetError('an offset index reaches beyond the file');
    const bytes = await this.#readIndexes(ranges);
    const read = new Map(missing.map((place, i) => [place, this.#keepPages(place, parseOffsetIndex(bytes[i]!))]));
    return places.map((place, i) => known[i] ?? read.get(place)!);
  }

  /** The offset indexes of all row groups lie together, so a scan gets those of many groups with one read. */
  #readIndexes(ranges: readonly ByteRange[]): Promise<Uint8Array[]> {
    const fileKey = this.#key.slice(0, this.#key.lastIndexOf('\0'));
    return readInBlocks(this.#file, ranges, { cache: this.#cache, key: `${fileKey}\0indexes` });
  }

  #keepPages(place: number, pages: readonly PageLocation[]): readonly PageLocation[] {
    return this.#cache.set(this.#indexKey(place), pages, pages.length * pageBytes);
  }

  #indexKey(place: number): string {
    return this.#keyOf(`\0pages of ${this.#layout.leaves[place]!.path}`);
  }

  #rangeOfChunk(place: number): ByteRange {
    const { start, end } = this.#chunks.range(place);
    if (!(start >= 0 && start <= end && end <= this.#file.size))
      throw new ParquetError(`column ${this.#layout.leaves[place]!.names.join('.')} reaches beyond the file`);
    return { start, end };
  }

  async #fetch(places: readonly number[]): Promise<Column[]> {
    const ranges = places.map((place) => this.#rangeOfChunk(place));
    const bytes = await readRanges(this.#file, ranges, this.#gapBytesMax);
    return places.map((place, i) => {
      const leaf = this.#layout.leaves[place]!;
      const levels = this.#uri === undefined ? undefined : this.#chunks.levels(place);
      const pages = { codec: this.#chunks.codec(place), bytes: [bytes[i]!], rows: this.rows, levels, uri: this.#uri };
      return this.#cache.add(this.#columnKey(place), (charge) => new ChunkColumn(leaf, pages, charge));
    });
  }
}

/** Some pages of a column. */
interface PageCut {
  /** The column's position. */
  readonly place: number;
  readonly start: number;
  readonly end: number;
  /** Where the column's first data page begins. */
  readonly first: number;
  readonly fromRow: number;
  readonly toRow: number;
  /** All pages of the column. */
  readonly all: readonly PageLocation[];
}

/** The pages of a cut, with their rows counted from its first. */
const locationsWithin = (all: readonly PageLocation[], fromRow: number, toRow: number): PageLocation[] =>
  all
    .filter(({ first_row_index: row }) => row >= fromRow && row < toRow)
    .map((page) => ({ ...page, first_row_index: page.first_row_index - fromRow }));

/** The pages that contain the rows from `from` to `to`. */
function cutPages(pages: readonly PageLocation[], from: number, to: number, rows: number): Omit<PageCut, 'place'> {
  const start = pages.findLast((page) => page.first_row_index <= from)!;
  const next = pages.find((page) => page.first_row_index >= to && page !== start);
  const last = pages.findLast((page) => page === start || page.first_row_index < to)!;
  return {
    all: pages,
    start: start.offset,
    end: last.offset + last.compressed_page_size,
    first: pages[0]!.offset,
    fromRow: start.first_row_index,
    toRow: next?.first_row_index ?? rows,
  };
}
