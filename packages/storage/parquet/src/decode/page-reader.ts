// Scans and compaction reach the pages of a column chunk only through this reader. It finds the dictionary and the page
// of a row, and checks headers and checksums. Its callers differ in what they make of a page's values.
import { ParquetError } from '../format/footer.ts';
import { Codec, type PageHeader, type PageLocation, PageType } from '../format/format.ts';
import { BackgroundZstd } from './background-zstd.ts';
import { decompress, type PageMemory } from './decompress.ts';
import { PageBytes } from './page-bytes.ts';
import {
  countOf,
  type DataPage,
  encodingOf,
  isCoded,
  type LeafLevels,
  openDataPage,
  type PlacedPage,
  placePages,
  verified,
} from './pages.ts';
import { decodeStretches, type PageStretches } from './stretches.ts';

/** Far more levels than any row group has. The header of a damaged file may claim more. */
export const levelsMax = 1 << 26;

/** Consecutive pages of a column chunk, as they are stored. */
export interface StoredPages {
  readonly codec: number;
  /** The URI of their file, for errors. */
  readonly uri?: string | undefined;
  /** Each element has complete pages, in order. The dictionary page comes first, if there is one. */
  readonly bytes: readonly Uint8Array[];
  /** The number of rows in the pages. */
  readonly rows: number;
  /** What the footer says about `PageReader.levels`. No checksum covers the counts in the headers. */
  readonly levels?: number | undefined;
  /** The offset index of these pages. Within lists, the headers don't say how many rows a page has. */
  readonly locations?: readonly PageLocation[] | undefined;
}

/** A page that another thread decompresses. Dispose of it when its values are no longer used. */
export interface PageAhead extends Disposable {
  /** After this, the page is opened without a decompression. */
  ready(): Promise<void>;
}

/** Opens data pages by their numbers. It keeps no decompressed bytes, so scans can share it. Throws ParquetError. */
export class PageReader<Leaf extends LeafLevels = LeafLevels> {
  readonly leaf: Leaf;
  readonly uri: string | undefined;
  readonly rows: number;
  /** The number of data pages. */
  readonly count: number;
  /** The number of values, nulls and empty lists in all data pages. */
  readonly levels: number = 0;
  /** The same for the pages that have values of their own, instead of indices into the dictionary. */
  readonly uncodedLevels: number = 0;
  /** The size of the data pages after decompression. */
  readonly rawBytes: number = 0;
  /** The dictionary page as it is stored. */
  readonly dictionary: PlacedPage | undefined;
  readonly #codec: number;
  readonly #pages: PlacedPage[] = [];
  /** The first row of each page and the end, as far as they are known. */
  readonly #firstRows: number[];

  constructor(leaf: Leaf, { codec, bytes, rows, locations, uri, levels: expected }: StoredPages) {
    this.uri = uri;
    this.leaf = leaf;
    this.rows = rows;
    this.#codec = codec;
    const isInList = leaf.maxRepetition > 0;
    this.#firstRows = isInList && locations?.length ? locations.map((page) => page.first_row_index) : [0];
    for (const part of bytes)
      for (const page of placePages(part)) {
        const { header } = page;
        if (header.type === PageType.DICTIONARY_PAGE) {
          this.dictionary ??= page;
          continue;
        }
        const levels = countOf(header);
        if (levels > levelsMax) throw new ParquetError(`a page claims ${levels} values, more than can be read`);
        this.#pages.push(page);
        this.levels += levels;
        this.rawBytes += header.uncompressed_page_size;
        if (!isCoded(encodingOf(header))) this.uncodedLevels += levels;
        if (!isInList) this.#firstRows.push(this.levels);
      }
    this.count = this.#pages.length;
    if (rows > levelsMax) throw new ParquetError(`a column chunk claims ${rows} rows, more than can be read`);
    if (!isInList) this.checkRows(this.levels);
    if (expected !== undefined && expected !== this.levels)
      throw new ParquetError(`a column chunk has ${this.levels} values instead of ${expected}`);
  }

  /** Compares the rows that were found in all pages with the number in the footer. */
  checkRows(found: number): void {
    if (found !== this.rows) throw new ParquetError(`a column chunk has ${found} rows instead of ${this.rows}`);
  }

  /** Whether the headers of all data pages pass a test. */
  every(test: (header: PageHeader) => boolean): boolean {
    return this.#pages.every(({ header }) => test(header));
  }

  /** The page that has a row. Within lists, it may be an earlier one: the last whose first row is known. */
  pageOf(row: number): number {
    return this.#firstRows.findLastIndex((first, page) => first <= row || page === 0);
  }

  /** Within lists, it is known only for a result of `pageOf`, and after `openPositions` of the page before. */
  firstRow(page: number): number {
    return this.#firstRows[page]!;
  }

  /** The number of values in the dictionary; 0 without one. */
  get dictionarySize(): number {
    const header = this.dictionary?.header;
    const size = header?.dictionary_page_header?.num_values ?? 0;
    if (!(size >= 0 && size <= (header?.uncompressed_page_size ?? 0)))
      throw new ParquetError(`a dictionary claims ${size} values, more than it has bytes`);
    return size;
  }

  /** The dictionary's values, in the encoding PLAIN. */
  openDictionary(memory: PageMemory): PageBytes {
    if (!this.dictionary) return new PageBytes(new Uint8Array(0));
    const { header, body } = verified(this.dictionary);
    return decompress(this.#codec, body, header.uncompressed_page_size, memory);
  }

  /** Begins to decompress a page in the background, if that pays. Only for a reader that no scans share. */
  decompressAhead(number: number): PageAhead | undefined {
    const page = this.#pages[number]!;
    if (this.#codec !== Codec.ZSTD || page.header.data_page_header_v2) return undefined;
    const job = BackgroundZstd.start(page.body, page.header.uncompressed_page_size);
    if (!job) return undefined;
    return {
      async ready() {
        page.raw = await job.result();
      },
      [Symbol.dispose]() {
        page.raw = undefined;
        job[Symbol.dispose]();
      },
    };
  }

  /** Decompresses a page, and decodes all its levels. */
  open(page: number, memory: PageMemory): DataPage {
    return openDataPage(verified(this.#pages[page]!), this.#codec, this.leaf, 'levels', memory);
  }

  /** Like `open`, but faster: it has `valueRows` for a nullable column, and `rowStarts` within one list. */
  openPositions(page: number, memory: PageMemory): DataPage {
    const opened = openDataPage(verified(this.#pages[page]!), this.#codec, this.leaf, 'positions', memory);
    if (opened.rowStarts && page === this.#firstRows.length - 1)
      this.#firstRows.push(this.firstRow(page) + opened.rowStarts.length);
    return opened;
  }

  /** Decodes a page of version 1 of a flat leaf, without expanding its run lengths. */
  openStretches(page: number): PageStretches {
    return decodeStretches(verified(this.#pages[page]!), this.#codec, this.leaf);
  }
}
