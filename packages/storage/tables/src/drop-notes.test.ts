import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { createCatalog } from '@signaldb/iceberg-catalog';
import { createMemoryPointers } from '@signaldb/iceberg-catalog/testing/memory-pointers';
import { createLocalStore } from '@signaldb/object-store';
import { createFaultyStore, type FaultyStore } from '@signaldb/object-store/testing/faulty-store';
import { lastDropMs, noteDrops, userTableProperty } from './index.ts';

let dir: string;
let store: FaultyStore;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'drop-notes-'));
  store = createFaultyStore(createLocalStore({ dir }));
});
afterEach(() => rm(dir, { recursive: true, force: true }));

const schema = {
  type: 'struct' as const,
  'schema-id': 0,
  fields: [{ id: 1, name: 'n', required: false, type: 'long' }],
};

it('the catalog remembers when tables that writers create, and namespaces, were dropped', async () => {
  let nowMs = 1000;
  const catalog = createCatalog({
    store,
    pointers: createMemoryPointers(),
    now: () => nowMs,
    beforeDrop: noteDrops(store),
  });
  await catalog.createNamespace('t');
  await catalog.createTable('t', { name: 'traces', schema });
  await catalog.createTable('t', { name: 'own', schema, properties: { [userTableProperty]: 'append_only' } });
  nowMs = 2000;
  await catalog.dropTable('t', 'own');
  await expect(catalog.dropNamespace('t')).rejects.toMatchObject({ code: 'NamespaceNotEmptyException' });
  expect([await lastDropMs(store, 't', 'own'), await lastDropMs(store, 't', 'traces')]).toEqual([0, 0]);
  await catalog.dropTable('t', 'traces');
  expect([await lastDropMs(store, 't', 'traces'), await lastDropMs(store, 't', 'logs')]).toEqual([2000, 0]);
  nowMs = 3000;
  await catalog.dropNamespace('t');
  expect([await lastDropMs(store, 't', 'traces'), await lastDropMs(store, 't', 'logs')]).toEqual([3000, 3000]);
  expect(await lastDropMs(store, 'other', 'traces')).toBe(0);
});
