// What a scan needs of a footer. A month's footers have millions of column chunks, so these are decoded straight into
// arrays. format.ts has the fields' ids.
import type { ByteCursor } from '@signaldb/codecs';
import { distinctRowsKey, distinctRowsVersion, keyValue, schemaElementType } from './format.ts';
import { readValue, skip, struct, ThriftError, type ValueOf, wire } from './thrift.ts';

interface ByteRange {
  readonly start: number;
  readonly end: number;
}

/** Numbers of a chunk, by their places in the array. */
const [codecAt, startAt, endAt, indexStartAt, indexEndAt, presentAt, width] = [0, 1, 2, 3, 4, 5, 6];
/** No valid chunk's metadata are shorter. */
const chunkBytesMin = 8;
const keyValues = { list: keyValue };

const idAfter = (id: number, header: number, c: ByteCursor): number => (header < 16 ? c.zigzag() : id + (header >> 4));
const lacksMetadata = () => new ThriftError('the footer lacks the metadata of a column chunk');

/**
 * The facts about the column chunks of a row group that readers need, as numbers in arrays. An object for each chunk would
 * take twenty times the memory, and the footers of tens of thousands of files stay in memory.
 */
export class ColumnChunks {
  readonly length: number;
  /** Whether a chunk has the mark `distinctRowsKey`. */
  hasDistinctRows = false;
  readonly #numbers: Float64Array;
  /** The lower and the upper bound of each integer column. If there are none, the lower one is greater. */
  readonly #bounds: BigInt64Array;

  /** Reads a list's structs of the type `ColumnChunk`. Throws ThriftError. */
  constructor(c: ByteCursor, length: number) {
    if (chunkBytesMin * length > c.remaining) throw lacksMetadata();
    const buffer = new ArrayBuffer(8 * (2 + width) * length);
    this.length = length;
    this.#bounds = new BigInt64Array(buffer, 0, 2 * length);
    this.#numbers = new Float64Array(buffer, this.#bounds.byteLength);
    const words = new Int32Array(buffer);
    for (let i = 0; i < length; i++) this.#readChunk(c, i, words);
  }

  #readChunk(c: ByteCursor, i: number, words: Int32Array): void {
    let values = -1;
    let indexStart = 0;
    let indexBytes = 0;
    words[4 * i] = 1;
    for (let id = 0, header = c.byte(); header !== 0; header = c.byte()) {
      id = idAfter(id, header, c);
      if (id === 3 && (header & 15) === wire.struct) values = this.#readMetadata(c, i, words);
      else if (id === 4) indexStart = c.zigzag();
      else if (id === 5) indexBytes = c.zigzag();
      else skip(header & 15, c, 0);
    }
    if (values < 0) throw lacksMetadata();
    if (indexStart <= 0 || indexBytes <= 0) return;
    this.#numbers[width * i + indexStartAt] = indexStart;
    this.#numbers[width * i + indexEndAt] = indexStart + indexBytes;
  }

  /** Returns the number of values, or -1. */
  #readMetadata(c: ByteCursor, i: number, words: Int32Array): number {
    let values = -1;
    let nulls = -1;
    let codec = Number.NaN;
    let bytes = Number.NaN;
    let dataStart = Number.NaN;
    let dictionaryStart = 0;
    for (let id = 0, header = c.byte(); header !== 0; header = c.byte()) {
      id = idAfter(id, header, c);
      if (id === 4) codec = c.zigzag();
      else if (id === 5) values = c.zigzag();
      else if (id === 7) bytes = c.zigzag();
      else if (id === 8) this.#readMark(c, header & 15);
      else if (id === 9) dataStart = c.zigzag();
      else if (id === 11) dictionaryStart = c.zigzag();
      else if (id === 12 && (header & 15) === wire.struct) nulls = readStatistics(c, words, 4 * i);
      else skip(header & 15, c, 0);
    }
    const start = dictionaryStart > 0 ? Math.min(dictionaryStart, dataStart) : dataStart;
    this.#numbers[width * i + codecAt] = codec;
    this.#numbers[width * i + startAt] = start;
    this.#numbers[width * i + endAt] = start + bytes;
    this.#numbers[width * i + presentAt] = values > 0 && nulls !== values ? values : 0;
    return values;
  }

  #readMark(c: ByteCursor, wireType: number): void {
    const [mark] = readValue(keyValues, wireType, c, 0) as ValueOf<typeof keyValues>;
    this.hasDistinctRows ||= mark?.key === distinctRowsKey && mark.value === distinctRowsVersion;
  }

  hasValue(i: number): boolean {
    return this.levels(i) > 0;
  }

  /** The number of values, nulls and empty lists, or 0 if the chunk has no value. */
  levels(i: number): number {
    return this.#numbers[width * i + presentAt]!;
  }

  codec(i: number): number {
    return this.#numbers[width * i + codecAt]!;
  }

  /** Where the footer says that the chunk is. */
  range(i: number): ByteRange {
    return { start: this.#numbers[width * i + startAt]!, end: this.#numbers[width * i + endAt]! };
  }

  /** The position of the chunk's offset index, if it has one. */
  indexRange(i: number): ByteRange | undefined {
    const [start, end] = [this.#numbers[width * i + indexStartAt]!, this.#numbers[width * i + indexEndAt]!];
    return end > 0 ? { start, end } : undefined;
  }

  /** The bounds of an integer column, if the file has them. */
  bounds(i: number): { readonly min: bigint; readonly max: bigint } | undefined {
    const [min, max] = [this.#bounds[2 * i]!, this.#bounds[2 * i + 1]!];
    return min > max ? undefined : { min, max };
  }
}

/** Stores the bounds of integers, which have 4 or 8 little-endian bytes. Returns the number of nulls, or -1. */
function readStatistics(c: ByteCursor, words: Int32Array, at: number): number {
  let nulls = -1;
  let minAt = 0;
  let minBytes = -1;
  let maxAt = 0;
  let maxBytes = -1;
  for (let id = 0, header = c.byte(); header !== 0; header = c.byte()) {
    id = idAfter(id, header, c);
    // `min_value` and `max_value` take precedence over `min` and `max`.
    if (id === 6 || (id === 2 && minBytes < 0)) {
      minBytes = c.varint();
      minAt = c.skip(minBytes);
    } else if (id === 5 || (id === 1 && maxBytes < 0)) {
      maxBytes = c.varint();
      maxAt = c.skip(maxBytes);
    } else if (id === 3) nulls = c.zigzag();
    else skip(header & 15, c, 0);
  }
  if ((minBytes === 4 || minBytes === 8) && (maxBytes === 4 || maxBytes === 8)) {
    putInteger(c.bytes, minAt, minBytes, words, at);
    putInteger(c.bytes, maxAt, maxBytes, words, at + 2);
  }
  return nulls;
}

const wordAt = (bytes: Uint8Array, at: number): number =>
  bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);

function putInteger(bytes: Uint8Array, from: number, length: number, words: Int32Array, at: number): void {
  words[at] = wordAt(bytes, from);
  words[at + 1] = length === 8 ? wordAt(bytes, from + 4) : words[at] >> 31;
}

export type ScannedRowGroup = ValueOf<typeof scannedRowGroupType>;
export const scannedRowGroupType = struct({
  1: ['columns', { list: struct({}), readAll: (c: ByteCursor, size: number) => new ColumnChunks(c, size) }],
  3: ['num_rows', 'i64'],
});

/** The fields of a footer that are needed to read columns. */
export const scannedFooterType = struct({
  2: ['schema', { list: schemaElementType, recent: [] }],
  4: ['row_groups', { list: scannedRowGroupType }],
});
