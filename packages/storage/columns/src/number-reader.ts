// Copies numbers from the pages of a column straight into an array of the caller. For a scan that needs each number once,
// that is several times faster than decoding the column: only the wanted rows are unpacked, and each is written once.
import { Encoding, encodingOf, isCoded, ParquetError, PhysicalType } from '@signaldb/parquet/scan';
import { errorInColumn } from './chunk-column.ts';
import { CodedNumbers } from './coded-numbers.ts';
import type { Column, EncodedPages } from './column.ts';
import { countBelow } from './count-below.ts';
import { SlicedColumn } from './decoded-column.ts';
import { addRowStarts } from './elements.ts';

/** Converts `count` numbers of 8 bytes from the byte `start` on, and writes them to `into` from `at` on. */
export type ConvertNumbers = (view: DataView, start: number, count: number, into: Float64Array, at: number) => void;

/** From this many doubles on, native code copies them faster than a loop. */
const copiedAsBytesMin = 256;

const copyDoubles: ConvertNumbers = (view, start, count, into, at) => {
  if (count >= copiedAsBytesMin)
    new Uint8Array(into.buffer, into.byteOffset + 8 * at).set(
      new Uint8Array(view.buffer, view.byteOffset + start, 8 * count),
    );
  else for (let i = 0; i < count; i++) into[at + i] = view.getFloat64(start + 8 * i, true);
};

function isReadable(pages: EncodedPages): boolean {
  const { element, type, maxRepetition } = pages.leaf;
  const isLong = element.type === PhysicalType.INT64 && type?.kind === 'long';
  return (
    (isLong || element.type === PhysicalType.DOUBLE) &&
    maxRepetition <= 1 &&
    pages.every((header) => encodingOf(header) === Encoding.PLAIN || isCoded(encodingOf(header)))
  );
}

const isSameMemory = (a: Uint8Array, b: Uint8Array | undefined): boolean =>
  a.buffer === b?.buffer && a.byteOffset === b.byteOffset;

/** The positions of a page's elements that are null. A level below `inList` is an empty list, and no element. */
function nullsOf(definition: Int32Array, inList: number, maxDefinition: number): number[] {
  const nulls: number[] = [];
  for (let i = 0, empty = 0; i < definition.length; i++) {
    if (definition[i] === maxDefinition) continue;
    if (definition[i]! < inList) empty++;
    else nulls.push(i - empty);
  }
  return nulls;
}

/** A cursor over the pages of a column of doubles or 64-bit integers, which may be within one list. */
export class NumberReader {
  /** The current page has the rows from `from` to `to`. In a slice of a column, `from` may be negative. */
  from = 0;
  to = 0;
  /** Within a list, row `from + i` has the page's elements from `offsets[i]` to `offsets[i + 1]`. Otherwise it is element `i`. */
  offsets = new Int32Array(0);
  /** The page's elements that are null, in ascending order. */
  nulls: readonly number[] = [];
  hasDoubles = false;
  isList = false;
  readonly #convertLongs: ConvertNumbers;
  readonly #coded = new CodedNumbers();
  #pages: EncodedPages | undefined;
  /** The rows of the pages before the column's first one. */
  #skipped = 0;
  /** The decompressed page. It stays valid while other readers open theirs. */
  #buffer = Buffer.alloc(0);
  readonly #memory = (size: number): Buffer => {
    if (this.#buffer.length < size) this.#buffer = Buffer.allocUnsafeSlow(size + (size >> 2));
    return this.#buffer;
  };
  /** The current page, unless it has codes. */
  #plain: { readonly view: DataView; readonly start: number } | undefined;
  #dictionary: Float64Array = new Float64Array(0);
  /** The page that `#dictionary` was decoded from. Slices of one column share it. */
  #dictionaryBody: Uint8Array | undefined;

  constructor(convertLongs: ConvertNumbers) {
    this.#convertLongs = convertLongs;
  }

  /** Changes to a column. Returns false if it is decoded already, or has another type or encoding. */
  open(column: Column | undefined): boolean {
    const slice = column instanceof SlicedColumn ? column : undefined;
    const pages = (slice?.whole ?? column)?.encodedPages?.();
    this.#pages = pages;
    this.#skipped = slice?.from ?? 0;
    this.from = this.to = 0;
    if (!pages) return false;
    this.hasDoubles = pages.leaf.element.type === PhysicalType.DOUBLE;
    this.isList = pages.leaf.maxRepetition > 0;
    return isReadable(pages);
  }

  /** Decompresses the page that has a row, unless it is the current one. @throws ParquetError */
  seek(row: number): void {
    if (row < this.from || row >= this.to) this.#seekPage(row);
  }

  /** Writes the current page's elements from `start` to `end`. A null is NaN among doubles, and 0 among integers. */
  copy(start: number, end: number, into: Float64Array, at: number): void {
    const { nulls } = this;
    let next = start;
    let before = countBelow(nulls, start);
    try {
      for (; before < nulls.length && nulls[before]! < end; next = nulls[before++]! + 1) {
        this.#copyValues(next - before, nulls[before]! - before, into, at + next - start);
        into[at + nulls[before]! - start] = this.hasDoubles ? Number.NaN : 0;
      }
      this.#copyValues(next - before, end - before, into, at + next - start);
    } catch (error) {
      throw errorInColumn(this.#pages!, error);
    }
  }

  get #convert(): ConvertNumbers {
    return this.hasDoubles ? copyDoubles : this.#convertLongs;
  }

  #copyValues(from: number, to: number, into: Float64Array, at: number): void {
    const plain = this.#plain;
    if (plain) this.#convert(plain.view, plain.start + 8 * from, to - from, into, at);
    else this.#coded.copy(from, to, into, at);
  }

  #seekPage(row: number): void {
    const pages = this.#pages!;
    const skipped = this.#skipped;
    try {
      // The rows of a page of lists are known only after it was opened.
      for (let page = pages.pageOf(row + skipped); row < this.from || row >= this.to; page++) {
        if (page >= pages.count) throw new ParquetError(`it has only ${pages.firstRow(page)} rows`);
        this.#openPage(page);
        this.from = pages.firstRow(page) - skipped;
        this.to = pages.firstRow(page + 1) - skipped;
      }
    } catch (error) {
      this.from = this.to = 0;
      throw errorInColumn(pages, error);
    }
  }

  #openPage(number: number): void {
    const pages = this.#pages!;
    const { maxDefinition, lists } = pages.leaf;
    const page = this.isList ? pages.openPositions(number, this.#memory) : pages.open(number, this.#memory);
    const { bytes, count, definition, rowStarts } = page;
    this.#plain = isCoded(page.encoding) ? undefined : { view: bytes.view, start: bytes.skip(8 * page.present) };
    if (!this.#plain) this.#coded.open(bytes, this.#decodeDictionary());
    const inList = lists[0]?.definition ?? 0;
    this.nulls = definition ? nullsOf(definition, inList, maxDefinition) : [];
    if (!rowStarts) return;
    if (count > 0 && rowStarts[0] !== 0) throw new ParquetError('a page begins within a row');
    if (this.offsets.length <= rowStarts.length) this.offsets = new Int32Array(rowStarts.length + 1);
    const rows = addRowStarts(page, inList, this.offsets, 0, 0);
    if (rows !== pages.firstRow(number + 1) - pages.firstRow(number))
      throw new ParquetError(`a page has ${rows} rows, which differs from the offset index`);
    this.offsets[rows] = page.present + this.nulls.length;
  }

  #decodeDictionary(): Float64Array {
    const pages = this.#pages!;
    const { dictionary } = pages;
    if (!dictionary) return new Float64Array(0);
    if (isSameMemory(dictionary.body, this.#dictionaryBody)) return this.#dictionary;
    this.#dictionaryBody = undefined;
    const count = pages.dictionarySize;
    const bytes = pages.openDictionary('scratch');
    if (8 * count > bytes.remaining)
      throw new ParquetError(`a dictionary claims ${count} values, more than it has bytes`);
    const { buffer } = this.#dictionary;
    this.#dictionary = new Float64Array(
      buffer.byteLength >= 8 * count ? buffer : new ArrayBuffer(10 * count),
      0,
      count,
    );
    this.#convert(bytes.view, bytes.at, count, this.#dictionary, 0);
    this.#dictionaryBody = dictionary.body;
    return this.#dictionary;
  }
}
