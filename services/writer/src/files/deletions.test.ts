import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { createLocalStore } from '@signaldb/object-store';
import { createFaultyStore, type FaultyStore } from '@signaldb/object-store/testing/faulty-store';
import { Deletions } from './deletions.ts';

let dir: string;
let store: FaultyStore;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'signaldb-deletions-'));
  store = createFaultyStore(createLocalStore({ dir, fsync: false }));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

it('deletes files although others can not be deleted', async () => {
  const deletions = new Deletions(store, 0);
  for (const key of ['a/locked.avro', 'a/free.avro']) {
    await store.put(key, Buffer.from('x'));
    deletions.add([store.uri(key)]);
  }
  store.fail('refuse', { operations: ['delete'], matching: /locked/ });
  const { signal } = new AbortController();
  await expect(deletions.run(signal)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  await expect(deletions.run(signal)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  await expect(store.stat('a/free.avro')).rejects.toMatchObject({ code: 'NOT_FOUND' });
  store.heal();
  await deletions.finish(signal);
  expect(deletions.count).toBe(0);
  await expect(store.stat('a/locked.avro')).rejects.toMatchObject({ code: 'NOT_FOUND' });
});

it('keeps a file that its table lists again when it is due', async () => {
  const deletions = new Deletions(store, 0);
  const [gone, again] = ['a/gone.parquet', 'a/import.parquet'];
  for (const key of [gone, again]) await store.put(key, Buffer.from('x'));
  deletions.add([store.uri(gone), store.uri(again)], async () => new Set([store.uri(again)]));
  await deletions.finish(new AbortController().signal);
  await expect(store.stat(gone)).rejects.toMatchObject({ code: 'NOT_FOUND' });
  expect(await store.stat(again)).toMatchObject({ key: again });
});
