// A sender offers compression in the descriptor of its stream, and compresses only after the receiver has accepted it.
// So members with and without compression work together.
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { Parts } from '../wire/parts.ts';

/** The answer to a stream whose path is `raft`, `zstd`. */
export const acceptsCompression = 'ok zstd';

const compressedField = 7;
const plainBytesMin = 1024;
/** Frames are about 2 MiB at most, because larger messages are sent in parts. */
const plainBytesMax = 8 * 2 ** 20;
const fastest = { params: { [constants.ZSTD_c_compressionLevel]: 1 } };

/** Wraps an encoded frame in a compressed one, if that is smaller. */
export function compressFrame(frame: Uint8Array): Uint8Array {
  if (frame.length < plainBytesMin) return frame;
  const wrapped = new Parts().field(compressedField, zstdCompressSync(frame, fastest));
  return wrapped.length < frame.length ? wrapped.join() : frame;
}

/** The encoded frame in the field `compressed` of another. Throws an error if it is invalid or too large. */
export function decompressFrame(compressed: Uint8Array): Uint8Array {
  return zstdDecompressSync(compressed, { maxOutputLength: plainBytesMax });
}
