import { randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { createLocalStore, type GetOptions } from '@signaldb/object-store';
import { createFaultyStore } from '@signaldb/object-store/testing/faulty-store';
import { RangeReader } from './range-reader.ts';

const root = mkdtempSync(join(tmpdir(), 'signaldb-ranges-'));
const readers: RangeReader[] = [];
afterAll(async () => {
  await Promise.all(readers.map((reader) => reader.settled()));
  rmSync(root, { recursive: true });
});

async function setUp(size = 10_000, bytesMax = 1 << 30, isDiskLow = async () => false) {
  const dir = mkdtempSync(join(root, 'cache-'));
  const faulty = createFaultyStore(createLocalStore({ dir: mkdtempSync(join(root, 'store-')), fsync: false }));
  const data = randomBytes(size);
  await faulty.put('a', data);
  const requests: number[][] = [];
  const errors: Error[] = [];
  const get = async (key: string, options: GetOptions = {}) => {
    const bytes = await faulty.get(key, options);
    options.onProgress?.({ size: (await faulty.stat(key)).size, etag: '' });
    const start = options.range?.offset ?? 0;
    requests.push([start, start + bytes.length]);
    requests.sort((a, b) => a[0]! - b[0]!);
    return bytes;
  };
  const reader = () => readers.at(-1)!;
  const restart = async () => {
    await reader()?.settled();
    readers.push(
      new RangeReader({ store: { ...faulty, get }, dir, bytesMax, isDiskLow, onDiskError: (e) => errors.push(e) }),
    );
  };
  await restart();
  const read = async (offset: number, length: number, options: GetOptions = {}) => {
    const bytes = await reader().store.get('a', { range: { offset, length }, version: '', ...options });
    expect(data.subarray(offset, offset + length).equals(bytes)).toBe(true);
    bytes.fill(0); // The memory belongs to the caller.
  };
  const files = () => readdirSync(dir).map((name) => join(dir, name));
  return { dir, data, faulty, requests, errors, reader, restart, read, files };
}

it.each([1, 2, 3])('fetches no byte twice for random reads and restarts, seed %d', async (seed) => {
  const { data, requests, errors, reader, restart, read } = await setUp(7 << 20);
  let state = seed;
  const below = (limit: number) => {
    state = (state * 48_271) % 0x7fff_ffff;
    return state % limit;
  };
  for (let round = 0; round < 12; round++) {
    const one = () => read(below(data.length), 1 + below(2 ** below(22)), { gapBytesMax: below(2) << 16 });
    await Promise.all([one(), one(), one().then(one), one().then(one)]);
    if (round % 4 === 3) await restart();
  }
  expect(data.equals(await reader().store.get('a', { version: '' }))).toBe(true);
  expect(requests.map(([start]) => start)).toEqual([0, ...requests.slice(0, -1).map(([, end]) => end)]);
  expect(errors).toEqual([]);
});

it('joins close ranges, but not across cached bytes, and divides large ones', async () => {
  const { requests, read } = await setUp(4 << 20);
  await read(250, 10);
  await Promise.all([0, 100, 200, 300, 1000].map((offset) => read(offset, 10, { gapBytesMax: 90 })));
  await read(1e6, 3e6);
  expect(requests.join(' ')).toBe('0,210 250,260 300,310 1000,1010 1000000,2500000 2500000,4000000');
});

it('treats the end of an object as the store does', async () => {
  const { read, restart, requests } = await setUp();
  for (const _ of [1, 2]) {
    await expect(read(10_000, 1)).rejects.toMatchObject({ code: 'INVALID_RANGE' });
    await read(9000, 5 << 20);
    await restart();
  }
  expect(requests).toEqual([[9000, 10_000]]);
});

it('caches neither failures nor reads without a version, and keeps versions apart', async () => {
  const { read, faulty, requests } = await setUp();
  faulty.fail('refuse', { times: 1 });
  await expect(read(0, 10)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  for (const version of ['', '', '2', '2', undefined, undefined]) await read(0, 10, { version });
  expect(requests).toHaveLength(4);
});

it('completes a shared request if one reader cancels', async () => {
  const { read, requests } = await setUp();
  const abort = new AbortController();
  const both = Promise.allSettled([read(0, 10, { signal: abort.signal }), read(0, 10)]);
  abort.abort();
  expect((await both).map(({ status }) => status)).toEqual(['rejected', 'fulfilled']);
  expect(requests).toHaveLength(1);
});

it('never mixes the ranges of a replaced object', async () => {
  const { read, faulty, reader, restart } = await setUp();
  await read(0, 10);
  await restart();
  await faulty.put('a', Buffer.alloc(20, 7));
  await expect(read(0, 20)).rejects.toMatchObject({ code: 'NOT_FOUND' });
  expect([...(await reader().store.get('a', { version: '' }))]).toEqual(Array(20).fill(7));
});

const flip = (at: number) => (path: string) =>
  writeFileSync(
    path,
    readFileSync(path).map((byte, i) => (i === at ? ~byte : byte)),
  );
it.each([
  ['a damaged header', flip(3), 0],
  ['damaged bytes', flip(50), 1],
  ['a torn record', (path: string) => truncateSync(path, 100), 0],
  ['a deleted file', (path: string) => rmSync(path), 1],
])('reads the store after %s', async (_, damage, reported) => {
  const { read, restart, files, errors } = await setUp();
  await read(0, 1000);
  await restart();
  damage(files()[0]!);
  await read(10, 500);
  await read(0, 1000);
  expect(errors).toHaveLength(reported);
});

it('reads the store if the disk fails', async () => {
  const { dir, read, reader, errors } = await setUp();
  rmSync(dir, { recursive: true });
  await read(0, 1000);
  await reader().settled();
  expect([errors.length, reader().counts.cachedBytes]).toEqual([1, 0]);
  await read(0, 1000);
});

it('gives space back if the disk is low', async () => {
  const { read, reader, files } = await setUp(1 << 20, 1 << 30, async () => true);
  for (const version of '12345') await read(0, 1 << 20, { version });
  await reader().settled();
  expect(files()).toHaveLength(1);
});

it('stays within its size, and deletes what is forgotten or purged', async () => {
  const { read, reader, restart, files, errors } = await setUp(10_000, 3500);
  const sizes = async () => {
    await reader().settled();
    return files().map((path) => statSync(path).size);
  };
  await read(0, 10_000);
  for (const version of '12345') await read(0, 1000, { version });
  expect(await sizes()).toEqual([1032, 1032, 1032]);
  reader().forget((id) => id.endsWith('/a (5)'));
  expect(await sizes()).toHaveLength(2);
  await restart();
  await reader().purge();
  expect([files(), errors]).toEqual([[], []]);
});

it.each([false, true])('deletes what nobody has read for four days (after a restart: %p)', async (isRestarted) => {
  const { reader, restart, read, files } = await setUp();
  const filesAfter = async (days: number) => {
    reader().forgetIdle(Date.now() + days * 86_400_000);
    await reader().settled();
    return files().length;
  };
  await read(0, 100);
  if (isRestarted) await restart();
  expect([await filesAfter(3.9), await filesAfter(4.1)]).toEqual([1, 0]);
});

it('keeps its index within its part of the memory, and reports it', async () => {
  const { dir, faulty, files } = await setUp();
  const options = { store: faulty, dir, bytesMax: 1 << 30, isDiskLow: async () => false, onDiskError() {} };
  const reader = new RangeReader({ ...options, indexBytesMax: 10 * 2560 });
  readers.push(reader);
  for (let i = 0; i < 30; i++) await reader.store.get('a', { version: `${i}` });
  await reader.settled();
  expect([reader.indexBytes, files().length]).toEqual([10 * 2560, 10]);
  reader.forget(() => true);
  expect(reader.indexBytes).toBe(0);
});
