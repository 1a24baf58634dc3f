import { expect, it } from '@jest/globals';
import { Cache } from '@signaldb/runtime/cache';
import { coalescingReader, readInBlocks, readRanges } from './read-ranges.ts';

it.each([
  ['a Buffer', (bytes: Uint8Array) => Buffer.from(bytes)],
  ['an array', (bytes: Uint8Array) => bytes.slice()],
])('does not keep the memory of ranges that were read together, if the file gives %s', async (_name, give) => {
  const stored = Uint8Array.from({ length: 100_000 }, (_, i) => i % 251);
  const reads: number[] = [];
  const file = {
    size: stored.length,
    read: async (start: number, end: number) => {
      reads.push(end - start);
      return give(stored.subarray(start, end));
    },
  };
  const parts = await readRanges(
    file,
    [
      { start: 10, end: 20 },
      { start: 50_000, end: 60_000 },
    ],
    1 << 20,
  );
  expect(reads).toEqual([59_990]);
  expect(parts.map((part) => [...part.subarray(0, 2)])).toEqual([
    [10, 11],
    [50_000 % 251, 50_001 % 251],
  ]);
  expect(parts.map(({ buffer }) => buffer.byteLength)).toEqual([10, 10_000]);
});

/** A file whose bytes are their positions modulo 251. Its first `failures` reads fail. */
function countedFile(failures = 0) {
  const reads: string[] = [];
  async function read(start: number, end: number) {
    if (reads.push(`${start}-${end}`) <= failures) throw new Error('unavailable');
    return Uint8Array.from({ length: end - start }, (_, i) => (start + i) % 251);
  }
  return { reads, file: { size: 20_000, read } };
}

it('coalesces the reads that begin together, and fails only those of a failed request', async () => {
  const { reads, file } = countedFile(1);
  const { read } = coalescingReader(file, 100);
  const later = Promise.resolve().then(() => read(1050, 1052));
  const results = await Promise.allSettled([read(1000, 1002), later, read(1001, 1003), read(0, 2), read(7, 7)]);
  expect(results.map((result) => (result.status === 'fulfilled' ? [...result.value] : 'failed'))).toEqual([
    [247, 248],
    [46, 47],
    [248, 249],
    'failed',
    [],
  ]);
  await read(0, 2);
  expect(reads).toEqual(['0-2', '1000-1052', '0-2']);
});

it('does not copy a range that is most of its read', async () => {
  const { file } = countedFile();
  const ranges = [0, 10].map((start) => ({ start, end: start === 0 ? 10 : 100 }));
  const parts = await readRanges(file, ranges, 0);
  expect(parts.map((part) => [part[0], part.length, part.buffer.byteLength])).toEqual([
    [0, 10, 10],
    [10, 90, 100],
  ]);
});

it('keeps the blocks around small ranges, but not a failure', async () => {
  const { reads, file } = countedFile(1);
  const place = { cache: new Cache({ bytesMax: 1 << 20 }), key: 'file' };
  const read = async (start: number) => [...(await readInBlocks(file, [{ start, end: start + 2 }], place))[0]!];
  await expect(read(10)).rejects.toThrow('unavailable');
  for (const start of [10, 300, 16_383, 19_000, 19_998])
    expect(await read(start)).toEqual([start % 251, (start + 1) % 251]);
  expect(reads).toEqual(['0-4096', '0-4096', '12288-20000', '16384-20000']);
});
