import { brotliDecompressSync, gunzipSync } from 'node:zlib';
import { decompressLz4Block, decompressSnappy, snappySize } from '@signaldb/codecs';
import { ParquetError } from '../format/footer.ts';
import { Codec } from '../format/format.ts';
import { damagedPage, PageBytes } from './page-bytes.ts';
import { decompressZstd } from './zstd.ts';

/** No writer creates pages of this size, but a damaged header may claim one. */
const pageBytesMax = 256 << 20;
const scratchBytesMax = 4 << 20;
let scratch = Buffer.alloc(0);

/**
 * Where a page is decompressed. `scratch` is valid until the next page is opened, and `new` for good. A function may be
 * asked for a buffer of at least some size.
 */
export type PageMemory = 'scratch' | 'new' | ((size: number) => Buffer);

/** Decompresses the body of a page to exactly `size` bytes. Throws ParquetError. */
export function decompress(codec: number, body: Uint8Array, size: number, memory: PageMemory): PageBytes {
  if (!(size >= 0 && size <= pageBytesMax)) throw new ParquetError(`a page has ${size} bytes, which exceeds the limit`);
  switch (codec) {
    case Codec.UNCOMPRESSED:
      return ofSize(body, size);
    case Codec.ZSTD: {
      const output = (memory === 'scratch' ? scratchFor : memory === 'new' ? Buffer.allocUnsafeSlow : memory)(size + 8);
      if (!decompressZstd(body, output, size)) throw new ParquetError('a page compressed with zstd is damaged');
      return new PageBytes(output.subarray(0, size));
    }
    case Codec.SNAPPY:
      checkSize(snappySize(body, damagedPage), size);
      return new PageBytes(decompressSnappy(body, damagedPage));
    case Codec.LZ4_RAW: {
      const output = new Uint8Array(size);
      if (size > 0) checkSize(decompressLz4Block(body, output, 0, damagedPage), size);
      return new PageBytes(output);
    }
    case Codec.GZIP:
      return ofSize(unzip(gunzipSync, body, size), size);
    case Codec.BROTLI:
      return ofSize(unzip(brotliDecompressSync, body, size), size);
    default:
      throw new ParquetError(`pages compressed with ${nameOf(codec)} are not supported`);
  }
}

const nameOf = (codec: number): string =>
  Object.entries(Codec).find(([, number]) => number === codec)?.[0] ?? `codec ${codec}`;

function checkSize(found: number, size: number): void {
  if (found !== size) throw new ParquetError(`a page has ${found} bytes, but its header says ${size}`);
}

function ofSize(bytes: Uint8Array, size: number): PageBytes {
  checkSize(bytes.length, size);
  return new PageBytes(bytes);
}

function unzip(decode: typeof gunzipSync, body: Uint8Array, size: number): Uint8Array {
  try {
    return decode(body, { maxOutputLength: Math.max(size, 1) });
  } catch (error) {
    throw new ParquetError(`a compressed page is damaged: ${(error as Error).message}`);
  }
}

/** Most pages are decoded immediately, so they can share one buffer. */
function scratchFor(size: number): Buffer {
  if (size > scratchBytesMax) return Buffer.allocUnsafeSlow(size);
  if (scratch.length < size) scratch = Buffer.allocUnsafeSlow(Math.max(size, scratch.length * 2, 1 << 16));
  return scratch;
}
