import { buffer } from 'node:stream/consumers';
import { expect, it } from '@jest/globals';
import { ParquetError } from '@signaldb/parquet';
import { encodeRoot, indexIdOf, parseRoot } from './index-root.ts';
import { openRangedFilter } from './ranged-filter.ts';
import {
  entriesOfSegment,
  entrySource,
  findInSegment,
  readIndexedFiles,
  type SegmentInput,
  sizeOfSegment,
  writeSegment,
} from './segment.ts';
import { openTraceFilter, writeTraceFilter } from './trace-filter.ts';
import { hashOfTraceId, wordsOf } from './trace-hashes.ts';

const readerOf =
  (bytes: Uint8Array, sizes: number[] = []) =>
  async (start: number, end: number) => {
    sizes.push(end - start);
    return bytes.subarray(start, end);
  };

/** A file with some traces, among as many others. */
function inputOf(name: string, ids: readonly string[], others = 0): SegmentInput {
  const entries = new BigUint64Array(ids.length + others);
  const words = wordsOf(entries);
  for (let i = 1; i < words.length; i += 2) words[i] = Math.imul(i, Math.imul(i, 0x9e3779b1) >>> 3);
  entries.set(ids.map(hashOfTraceId));
  return {
    files: [{ id: indexIdOf(name), timeMs: 5, entries: entries.length }],
    sources: [entrySource(entries.sort())],
  };
}

async function stored(inputs: readonly SegmentInput[]) {
  const bytes = await buffer(writeSegment(inputs));
  const files = inputs.flatMap((input) => input.files).filter((file) => file !== undefined);
  const [size, reads] = [sizeOfSegment(files), [] as number[]];
  const read = readerOf(bytes, reads);
  const find = async (id: string) => [...(await findInSegment(read, size, id))];
  return { bytes, files, size, read, reads, find };
}

it('keeps the hashes that stored indexes have', () => {
  expect([hashOfTraceId('0af7651916cd43dd8448eb211c80319c').toString(16), indexIdOf('s3://b/a.parquet')]).toEqual([
    '302570585eb10000',
    'dade98367adb4fa9',
  ]);
});

it.each(['0AF7651916CD43DD8448EB211C80319C', 'af7651916cd43dd8448eb211c80319c'])('hashes %s as usual', (id) => {
  expect(hashOfTraceId(id)).toBe(hashOfTraceId('0af7651916cd43dd8448eb211c80319c'));
});

it('finds the files of a trace with one small read, also after a merge that drops a file', async () => {
  const ids = Array.from({ length: 50 }, (_, i) => `trace ${i}`);
  const first = await stored([inputOf('a', ['gone', 'both']), inputOf('b', ids, 130_000), inputOf('c', ['both'])]);
  expect([await first.find('both'), await first.find('none'), first.reads]).toEqual([[0, 2], [], [8192, 8192]]);
  const files = [undefined, ...first.files.slice(1)];
  const merged = await stored([{ files, sources: [entriesOfSegment(first.read, first.size)] }, inputOf('d', ['both'])]);
  expect(await Promise.all(['gone', 'both', ...ids].map(merged.find))).toEqual([[], [1, 2], ...ids.map(() => [0])]);
  expect(await readIndexedFiles(merged.read, merged.size)).toEqual(merged.files);
  expect((await entriesOfSegment(merged.read, merged.size)(2 ** 32)).length).toBe(130_052);
});

it.each([0, 510, 1100])('finds a trace that is in %i files', async (count) => {
  const { find } = await stored(Array.from({ length: count }, (_, i) => inputOf(`${i}`, ['long'])));
  expect([(await find('long')).length, await find('other')]).toEqual([count, []]);
});

it('rejects damaged and cut objects', async () => {
  const { bytes, size, read, find } = await stored([inputOf('a', ['x'])]);
  for (const end of [0, 32, 100])
    await expect(findInSegment(readerOf(bytes.subarray(0, end)), size, 'x')).rejects.toThrow(ParquetError);
  for (const at of [15, 50]) bytes[at]! ^= 1;
  await expect(find('x')).rejects.toThrow('checksum');
  await expect(readIndexedFiles(read, size)).rejects.toThrow('checksum');
  const segment = { ...size, name: '../data', minMs: 0, maxMs: 0, builtMs: 0 };
  for (const root of [{ segments: [segment], manifests: {} }, {}, null])
    expect(() => parseRoot(encodeRoot(root as never))).toThrow(ParquetError);
});

it.each([
  ['uniform', (i: number) => Math.imul(i >> 1, 0x9e3779b1) >>> 0],
  ['skewed', (i: number) => (i < 300 ? 7 : 2 ** 32 - i)],
])('reads a filter with %s fingerprints by range, in both versions', async (_, fingerprintOf) => {
  const n = 1000;
  const entry = (i: number) => ({
    fingerprint: fingerprintOf(i),
    rowGroup: i % 9,
    firstRow: i,
    rowCount: i % 3,
    minTime: 0n,
    maxTime: 0n,
  });
  const present = writeTraceFilter(Array.from({ length: n }, (_, i) => entry(i)));
  const former = Buffer.concat([present.subarray(0, 32 + 4 * n), present.subarray(32 + 12 * n)]).fill(1, 4, 5);
  for (const bytes of [present, former]) {
    const [whole, ranged] = [openTraceFilter(bytes), await openRangedFilter(readerOf(bytes))];
    for (const wanted of [0, 8, 2 ** 32 - 1, ...[2, 300, 555, 999].map(fingerprintOf)])
      expect(await ranged.withFingerprint(wanted)).toEqual(
        whole.withFingerprint(wanted).map(({ rowGroups, rows }) => ({ rowGroups, rows })),
      );
    expect(String(await ranged.fingerprints())).toBe(String(whole.fingerprints()));
  }
  await expect((await openRangedFilter(readerOf(present.subarray(0, 5000)))).fingerprints()).rejects.toThrow(
    ParquetError,
  );
});
