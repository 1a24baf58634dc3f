import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { until } from '@signaldb/runtime/testing/until';
import { createLocalStore } from '../local-store.ts';
import type { ObjectStore } from '../object-store.ts';
import { createFaultyStore, type FaultyStore } from '../testing/faulty-store.ts';
import { LocalCopies } from './local-copies.ts';
import { watchStore } from './watch-store.ts';
import { withFallback } from './with-fallback.ts';

let dir: string;
let faulty: FaultyStore;
let store: ObjectStore;
let copiesMax: number;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'signaldb-outages-'));
  faulty = createFaultyStore(createLocalStore({ dir: join(dir, 'store'), fsync: false }));
  store = watchStore(faulty, { speed: 25 });
  copiesMax = 3;
});
afterEach(async () => {
  await store.close();
  await rm(dir, { recursive: true });
});

/** A key is its own priority. */
async function openCopies(of = store): Promise<LocalCopies> {
  const copies = new LocalCopies({
    store: of,
    dir: join(dir, 'copies'),
    bytesMax: () => copiesMax << 16,
    priorityOf: (key) => Number(key) || undefined,
    onError: (error) => expect(error).toBeUndefined(),
  });
  await copies.open();
  return copies;
}

async function onDisk(): Promise<string[]> {
  const entries = await readdir(join(dir, 'copies'), { recursive: true, withFileTypes: true });
  return entries.flatMap((entry) => (entry.isFile() ? entry.name : [])).sort();
}

const content = Buffer.from('abcdef');
const forever = { hangMs: 3_600_000 };

it.each(['refuse', 'hang'] as const)('reads the copies of an earlier process if calls %s', async (fault) => {
  const { store: writing } = await openCopies(faulty);
  for (const key of ['1', 'old']) await writing.put(key, content);
  const reading = withFallback(store, await openCopies());
  faulty.fail(fault, forever);
  expect(await reading.get('1')).toEqual(content);
  expect(await reading.get('1', { range: { offset: 1, length: 2 } })).toEqual(Buffer.from('bc'));
  expect(await reading.get('1', { range: { offset: 4, length: 2 ** 42 } })).toEqual(Buffer.from('ef'));
  await expect(reading.get('1', { range: { offset: 6, length: 1 } })).rejects.toMatchObject({ code: 'INVALID_RANGE' });
  expect(await reading.stat('1')).toMatchObject({ size: 6 });
  await reading.download('1', join(dir, 'download'));
  expect(await readFile(join(dir, 'download'))).toEqual(content);
  for (const key of ['old', '../../store/old'])
    await expect(reading.get(key)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  await rm(join(dir, 'copies'), { recursive: true });
  await expect(reading.get('1')).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  faulty.heal();
  await until(
    () => store.health!.isFailing,
    (isFailing) => !isFailing,
  );
  await expect(reading.get('none')).rejects.toMatchObject({ code: 'NOT_FOUND' });
});

it('does not wait for an optional object', async () => {
  faulty.fail('refuse');
  await expect(store.ready()).rejects.toThrow();
  const stuck = withFallback({ ...store, get: () => new Promise(() => {}) }, await openCopies());
  await expect(stuck.get('1', { isOptional: true })).rejects.toMatchObject({ code: 'UNAVAILABLE' });
});

it('reads a cached object while the search for its copy hangs', async () => {
  faulty.fail('refuse');
  await expect(store.ready()).rejects.toThrow();
  const cached = withFallback({ ...store, get: async () => content }, { find: () => new Promise(() => {}) });
  expect(await cached.get('1')).toEqual(content);
});

it('does not end a long call while the store responds to others', async () => {
  faulty.fail('hang', { ...forever, operations: ['put'] });
  let probes = 0;
  const watched = watchStore({ ...faulty, get: async () => Uint8Array.of(probes++) }, { speed: 50 });
  const upload = watched.put('1', content).catch(String);
  await until(
    () => probes,
    (count) => count > 20,
  );
  faulty.heal();
  expect(await upload).toContain('injected');
  await watched.close();
});

it('keeps the copies of the highest priority within the limit', async () => {
  const copies = await openCopies(faulty);
  for (const key of ['3', '5', '2', '4', '1']) await copies.store.put(key, content);
  expect(await onDisk()).toEqual(['3', '4', '5']);
  const { signal } = new AbortController();
  await copies.fetch(faulty, { key: '2', priority: 2 }, signal);
  expect(faulty.calls.download).toBe(0);
  await copies.fetch(faulty, { key: '1', priority: 9 }, signal);
  copiesMax = 2;
  await copies.fit();
  expect(await onDisk()).toEqual(['1', '5']);
});

it('deletes the copies of deleted objects, unwanted ones, and those of another store', async () => {
  const copies = await openCopies(faulty);
  for (const key of ['1', '2', '3']) await copies.store.put(key, content);
  await copies.store.delete(['1']);
  expect(await onDisk()).toEqual(['2', '3']);
  const beganMs = performance.now();
  copies.want('2', 2);
  await copies.sweep(beganMs);
  expect(await onDisk()).toEqual(['2']);
  await openCopies(createLocalStore({ dir: join(dir, 'other') }));
  expect(await onDisk()).toEqual([]);
});
