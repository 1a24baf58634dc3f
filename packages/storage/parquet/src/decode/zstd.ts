import { constants, createZstdDecompress, zstdDecompressSync } from 'node:zlib';
import { ZstdContext } from '../format/zstd-context.ts';

let context: ZstdContext | undefined;

/**
 * Decompresses one frame to the first `size` bytes of `output`, which must have room for one more byte. Returns whether
 * the frame was complete and had that size.
 */
export function decompressZstd(input: Uint8Array, output: Uint8Array, size: number): boolean {
  const isUsed = context !== undefined;
  context ??= ZstdContext.of(createZstdDecompress());
  if (!context) return decompressAlone(input, output, size);
  // The additional byte must stay unused, which shows that the frame isn't longer. Otherwise its rest would become the
  // beginning of the next page.
  if (context.write(constants.ZSTD_e_end, input, output, size + 1) === 1) return true;
  context = undefined;
  return isUsed && decompressZstd(input, output, size); // The previous frame may have been incomplete.
}

function decompressAlone(input: Uint8Array, output: Uint8Array, size: number): boolean {
  try {
    const bytes = zstdDecompressSync(input, { chunkSize: Math.max(size, 64), maxOutputLength: Math.max(size, 1) });
    if (bytes.length !== size) return false;
    output.set(bytes);
    return true;
  } catch {
    return false;
  }
}
