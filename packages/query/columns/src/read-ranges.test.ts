import { expect, it } from '@jest/globals';
import { readRanges } from './read-ranges.ts';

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
