import { constants, createZstdCompress, createZstdDecompress, zstdDecompressSync } from 'node:zlib';
import { expect, it } from '@jest/globals';
import { ZstdContext } from './zstd-context.ts';

function write(context: ZstdContext, input: Uint8Array): Buffer | undefined {
  const output = Buffer.alloc(100);
  const left = context.write(constants.ZSTD_e_end, input, output, output.length);
  return left === undefined ? undefined : output.subarray(0, -left);
}

it('reuses the contexts of the pinned version of Node, and notices damage', () => {
  const compressor = ZstdContext.of(createZstdCompress())!;
  const decompressor = ZstdContext.of(createZstdDecompress())!;
  for (const text of ['one page', 'another page']) {
    const frame = write(compressor, Buffer.from(text))!;
    expect([zstdDecompressSync(frame), write(decompressor, frame)].map(String)).toEqual([text, text]);
  }
  expect(write(decompressor, Buffer.from('this is no frame'))).toBeUndefined();
});
