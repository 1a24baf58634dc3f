import { constants, createZstdCompress, zstdCompressSync } from 'node:zlib';
import { ZstdContext } from '../format/zstd-context.ts';

const contexts = new Map<number, ZstdContext | undefined>();
let scratch = Buffer.alloc(0);

/** Compresses a page into a zstd frame. */
export function compressZstd(raw: Uint8Array, level: number): Uint8Array {
  const params = { [constants.ZSTD_c_compressionLevel]: level };
  if (!contexts.has(level)) contexts.set(level, ZstdContext.of(createZstdCompress({ params })));
  const context = contexts.get(level);
  if (context) {
    const room = raw.length + (raw.length >> 7) + 512; // The greatest possible size of a frame.
    if (scratch.length < room) scratch = Buffer.allocUnsafeSlow(room * 2);
    const left = context.write(constants.ZSTD_e_end, raw, scratch, room);
    if (left) return new Uint8Array(scratch.subarray(0, room - left));
    contexts.delete(level);
  }
  return zstdCompressSync(raw, { params });
}
