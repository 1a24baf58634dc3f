// Reads a column of numbers page by page, always into the same memory. For a scan that needs each number once, that is
// several times faster than decoding the column: no memory is allocated, and a page stays in the processor's cache.
import {
  type DataPage,
  Encoding,
  encodingOf,
  openDataPage,
  openDictionaryPage,
  type PageBytes,
  ParquetError,
  PhysicalType,
} from '@signaldb/parquet/scan';
import { errorInColumn } from './chunk-column.ts';
import type { Column, EncodedPages } from './column.ts';
import { addRowStarts, elementsMax, isCoded, readCodes } from './elements.ts';
import { fixedWidthBytes } from './value-sink.ts';

/** Converts the first `count` 64-bit integers to doubles. Both arrays have the same memory, lower words first. */
export type ConvertLongs = (words: Int32Array, numbers: Float64Array, count: number) => void;

function isReadable({ leaf: { element, type, maxRepetition }, data }: EncodedPages): boolean {
  const isLong = element.type === PhysicalType.INT64 && type?.kind === 'long';
  const encodings = data.map(({ header }) => encodingOf(header));
  return (
    (isLong || element.type === PhysicalType.DOUBLE) &&
    maxRepetition <= 1 &&
    encodings.every((encoding) => encoding === Encoding.PLAIN || isCoded(encoding))
  );
}

const withRoom = (numbers: Float64Array, length: number): Float64Array =>
  numbers.length >= length ? numbers : new Float64Array(length + (length >> 3));

function lookUp(codes: Int32Array, dictionary: Float64Array, numbers: Float64Array): void {
  for (let i = 0; i < codes.length; i++) numbers[i] = dictionary[codes[i]! - 1]!;
}

/** A cursor over the pages of a column of doubles or 64-bit integers, which may be within one list. */
export class NumberReader {
  /** The current page has the rows from `from` to `to`. */
  from = 0;
  to = 0;
  /** Its elements. A null is NaN among doubles, and 0 among integers. */
  numbers: Float64Array = new Float64Array(0);
  /** Within a list, row `from + i` has the elements from `offsets[i]` to `offsets[i + 1]`. */
  offsets = new Int32Array(0);
  /** The positions of the elements that are null. */
  readonly nulls: number[] = [];
  readonly #convert: ConvertLongs;
  #pages: EncodedPages | undefined;
  #dictionary: Float64Array = new Float64Array(0);
  /** The size of the dictionary, once it is decoded. */
  #distinct: number | undefined;

  constructor(convert: ConvertLongs) {
    this.#convert = convert;
  }

  get hasDoubles(): boolean {
    return this.#pages!.leaf.element.type === PhysicalType.DOUBLE;
  }

  get isList(): boolean {
    return this.#pages!.leaf.maxRepetition > 0;
  }

  /** Changes to a column. Returns false if it is decoded already, or has another type or encoding. */
  open(column: Column | undefined): boolean {
    this.#pages = column?.encodedPages?.();
    this.#distinct = undefined;
    this.from = this.to = 0;
    return this.#pages !== undefined && isReadable(this.#pages);
  }

  /** Decodes the page that has a row, unless it is the current one. @throws ParquetError */
  seek(row: number): void {
    if (row >= this.from && row < this.to) return;
    const { leaf, data, firstRows } = this.#pages!;
    try {
      // The rows of a page of lists are known only after it was decoded.
      for (let page = firstRows.findLastIndex((first) => first <= row); row < this.from || row >= this.to; page++) {
        if (page >= data.length) throw new ParquetError(`it has only ${firstRows[page]} rows`);
        this.from = firstRows[page]!;
        this.to = firstRows[page + 1] = this.from + this.#decode(page);
      }
    } catch (error) {
      this.from = this.to = 0;
      throw errorInColumn(leaf, error);
    }
  }

  /** Returns the number of rows. */
  #decode(number: number): number {
    const { leaf, codec, data } = this.#pages!;
    const { maxDefinition, maxRepetition } = leaf;
    // Before the data page, because pages share the memory for decompression.
    this.#distinct ??= this.#decodeDictionary();
    const levels = { maxDefinition, maxRepetition, wantsRowStarts: maxRepetition > 0 };
    const page = openDataPage(data[number]!, codec, levels, false);
    if (page.count > elementsMax) throw new ParquetError(`a page claims ${page.count} values, more than can be read`);
    this.numbers = withRoom(this.numbers, page.count);
    if (isCoded(page.encoding)) lookUp(readCodes(page, this.#distinct), this.#dictionary, this.numbers);
    else this.#readPlain(page.bytes, page.present, this.numbers);
    const inList = leaf.lists[0]?.definition ?? 0;
    const elements = this.#insertNulls(page, inList);
    if (maxRepetition === 0) return page.count;
    if (page.count > 0 && page.repetition![0] !== 0) throw new ParquetError('a page begins within a row');
    if (this.offsets.length <= page.repetition!.length) this.offsets = new Int32Array(page.repetition!.length + 1);
    const rows = addRowStarts(page, inList, this.offsets, 0, 0);
    this.offsets[rows] = elements;
    return rows;
  }

  #decodeDictionary(): number {
    const { codec, dictionary } = this.#pages!;
    if (!dictionary) return 0;
    const count = dictionary.header.dictionary_page_header?.num_values ?? 0;
    const bytes = openDictionaryPage(dictionary, codec, false);
    if (!(count >= 0 && count <= bytes.remaining))
      throw new ParquetError(`a dictionary claims ${count} values, more than it has bytes`);
    this.#dictionary = withRoom(this.#dictionary, count);
    this.#readPlain(bytes, count, this.#dictionary);
    return count;
  }

  #readPlain(bytes: PageBytes, count: number, into: Float64Array): void {
    new Uint8Array(into.buffer).set(fixedWidthBytes(Encoding.PLAIN, bytes, count, 8));
    if (!this.hasDoubles) this.#convert(new Int32Array(into.buffer), into, count);
  }

  /** Moves the values to their elements. A level below `inList` is an empty list. Returns the number of elements. */
  #insertNulls({ definition, present }: DataPage, inList: number): number {
    const { numbers, nulls } = this;
    nulls.length = 0;
    if (!definition) return present;
    const { maxDefinition } = this.#pages!.leaf;
    const ofNull = this.hasDoubles ? Number.NaN : 0;
    let elements = 0;
    for (let i = 0; i < definition.length; i++) if (definition[i]! >= inList) elements++;
    for (let i = definition.length - 1, to = elements, from = present; to > from; i--) {
      if (definition[i] === maxDefinition) numbers[--to] = numbers[--from]!;
      else if (definition[i]! >= inList) {
        numbers[--to] = ofNull;
        nulls.push(to);
      }
    }
    return elements;
  }
}
