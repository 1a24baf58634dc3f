import { constants, createZstdCompress, zstdCompressSync } from 'node:zlib';
import { ZstdContext } from '../format/zstd-context.ts';

const contexts = new Map<string, ZstdContext | undefined>();
let scratch = Buffer.alloc(0);

/**
 * Pages of this size have long texts, such as log lines. Short matches within their numbers and ids cost more than they
 * save.
 */
const longTextBytesMin = 256 << 10;
const longTextMatchMin = 6;

/** Compresses a page into a zstd frame. */
export function compressZstd(raw: Uint8Array, level: number): Uint8Array {
  const isLongText = level > 1 && raw.length >= longTextBytesMin;
  const params = {
    [constants.ZSTD_c_compressionLevel]: level,
    ...(isLongText && { [constants.ZSTD_c_minMatch]: longTextMatchMin }),
  };
  const key = `${level} ${isLongText}`;
  if (!contexts.has(key)) contexts.set(key, ZstdContext.of(createZstdCompress({ params })));
  const context = contexts.get(key);
  if (context) {
    const room = raw.length + (raw.length >> 7) + 512; // The greatest possible size of a frame.
    if (scratch.length < room) scratch = Buffer.allocUnsafeSlow(room * 2);
    const left = context.write(constants.ZSTD_e_end, raw, scratch, room);
    if (left) return new Uint8Array(scratch.subarray(0, room - left));
    contexts.delete(key);
  }
  return zstdCompressSync(raw, { params });
}
