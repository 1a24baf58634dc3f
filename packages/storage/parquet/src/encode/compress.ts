import { constants, createZstdCompress, zstdCompressSync } from 'node:zlib';
import { ZstdContext } from '../format/zstd-context.ts';

const contexts = new Map<string, ZstdContext | undefined>();
let scratch = Buffer.alloc(0);

/**
 * Pages of this size have long texts. Short matches within their numbers and ids cost more than they
 * save.
 */
const longTextBytesMin = 256 << 10;
const longTextMatchMin = 6;

/** How zstd's fastest level looks for repetitions. Suitable values make it as good as level 3 for some kinds of data. */
export interface MatchSearch {
  /** The least length of a repetition in bytes, from 4 to 7. */
  readonly minMatch: number;
  /** It remembers two to the power of this many places, from 6 on. Few of them stay in the processor's cache. */
  readonly hashLog: number;
}

/** Compresses a page into a zstd frame, with a level or with a search of level 1. */
export function compressZstd(raw: Uint8Array, how: number | MatchSearch): Uint8Array {
  const [level, search] = typeof how === 'number' ? [how, undefined] : [1, how];
  const minMatch = level > 1 && raw.length >= longTextBytesMin ? longTextMatchMin : search?.minMatch;
  const params = {
    [constants.ZSTD_c_compressionLevel]: level,
    ...(minMatch && { [constants.ZSTD_c_minMatch]: minMatch }),
    ...(search && { [constants.ZSTD_c_hashLog]: search.hashLog }),
  };
  const key = `${level} ${minMatch} ${search?.hashLog}`;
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
