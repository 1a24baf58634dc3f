import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { createLocalStore } from '@signaldb/object-store';
import { ParquetError } from '@signaldb/parquet';
import type { FileOrigins } from './fetch-file.ts';
import { SideFiles } from './side-files.ts';

const dir = await mkdtemp(join(tmpdir(), 'signaldb-side-files-'));
const store = createLocalStore({ dir, fsync: false });
afterAll(() => rm(dir, { recursive: true }));

const kind = {
  name: 'wordIndex',
  open(bytes: Uint8Array) {
    if (bytes.length === 0) throw new ParquetError('damaged');
    return bytes[0];
  },
  bytesOf: () => 1,
};

it('finds a side file that compaction adds later, keeps it, and ignores a damaged one', async () => {
  let nowMs = 0;
  const files = new SideFiles({ store } as FileOrigins, 10_000, () => nowMs);
  const get = (key: string) => files.get({ kind: 'object', uri: store.uri(key) }, kind);
  expect(await get('a.parquet')).toBeUndefined();
  await store.put('a.parquet.words', Uint8Array.of(7));
  expect(await get('a.parquet')).toBeUndefined();
  nowMs += 61_000;
  expect(await get('a.parquet')).toBe(7);
  await store.delete(['a.parquet.words']);
  nowMs += 61_000;
  expect(await get('a.parquet')).toBe(7);
  await store.put('b.parquet.words', new Uint8Array());
  expect(await get('b.parquet')).toBeUndefined();
});
