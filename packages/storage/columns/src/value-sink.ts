import { Encoding, type PageBytes, type PageMemory, ParquetError } from '@signaldb/parquet/scan';
import type { Values } from './column.ts';

/** Collects the values of successive pages (https://parquet.apache.org/docs/file-format/data-pages/encodings/). */
export interface ValueSink {
  /** The number of values so far. */
  readonly count: number;
  /** Where its pages are decompressed. Values that refer to their page need more than `scratch`. */
  readonly memory: PageMemory;
  /** Announces the size of the pages that follow. `memory` may then supply their memory. */
  reserve?(bytes: number): void;
  /** Adds `count` values, beginning at the page's position. Throws ParquetError. */
  add(encoding: number, page: PageBytes, count: number): void;
  finish(): Values;
}

/** Reads `count` values of `width` bytes each. */
export function fixedWidthBytes(encoding: number, page: PageBytes, count: number, width: number): Buffer {
  const start = page.skip(count * width, page.bytes.length);
  if (encoding === Encoding.PLAIN) return page.bytes.subarray(start, page.at);
  if (encoding !== Encoding.BYTE_STREAM_SPLIT) throw unsupportedEncoding(encoding);
  // The page has the first bytes of all values first, then all second bytes, and so on.
  const joined = Buffer.allocUnsafe(count * width);
  for (let k = 0; k < width; k++)
    for (let i = 0, from = start + k * count; i < count; i++) joined[i * width + k] = page.bytes[from + i]!;
  return joined;
}

export function unsupportedEncoding(encoding: number): ParquetError {
  const name = Object.entries(Encoding).find(([, number]) => number === encoding)?.[0] ?? encoding;
  return new ParquetError(`the encoding ${name} is not supported for values of this type`);
}

/** The first `length` elements. They are copied if most of the array is unused, so that its memory can be freed. */
export function trimmed<T extends Uint32Array | Int32Array | BigInt64Array | Float64Array>(
  array: T,
  length: number,
): T {
  return (length * 2 < array.length ? array.slice(0, length) : array.subarray(0, length)) as T;
}
