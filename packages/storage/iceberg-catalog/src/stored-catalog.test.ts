import { mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { Catalog } from '@signaldb/iceberg';
import { folderOfFile, newTableRequest, serializeStoreRecord, storeRecordKey } from '@signaldb/iceberg';
import { createLocalStore, type ObjectStore } from '@signaldb/object-store';
import { Field, Int64, Schema } from 'apache-arrow';
import type { PointerStore } from './pointers.ts';
import { createCatalog } from './server-catalog.ts';
import { createStoredCatalog, type StoredCatalog } from './stored-catalog.ts';
import { createMemoryPointers } from './testing/memory-pointers.ts';

const schema = new Schema([new Field('id', new Int64(), false)]);

describe('createStoredCatalog', () => {
  let dir: string;
  let store: ObjectStore;
  let pointers: PointerStore;
  let catalog: Catalog;
  let stored: StoredCatalog;
  beforeEach(async () => {
    dir = mkdtempSync(join(tmpdir(), 'signaldb-stored-catalog-'));
    store = createLocalStore({ dir });
    pointers = createMemoryPointers();
    catalog = createCatalog({ store, pointers });
    stored = createStoredCatalog(store);
    await catalog.createNamespace('a');
    await catalog.createTable('a', newTableRequest({ name: 'events', schema }));
    await writeRecord();
  });
  afterEach(async () => {
    await store.close();
    rmSync(dir, { recursive: true });
  });

  /** Writes the record as the control plane does. */
  async function writeRecord(): Promise<void> {
    const tables = [...(await pointers.entries('a'))].map(
      ([name, location]) => [name, folderOfFile(store.keyOf(location))] as const,
    );
    const namespaces = [{ name: 'a', properties: [], tables }];
    await store.put(
      storeRecordKey,
      serializeStoreRecord({ clusterId: 'c', generation: 1, writtenBy: '0', writtenAtMs: 0, namespaces }),
    );
  }
  const commit = (value: string) =>
    catalog.commitTable('a', 'events', {
      requirements: [],
      updates: [{ action: 'set-properties', updates: { value } }],
    });
  const pathOf = (location: string) => join(dir, store.keyOf(location));

  it('answers as the catalog does, after each commit', async () => {
    for (const value of ['1', '2', '3']) {
      await commit(value);
      expect(await stored.loadTable('a', 'events')).toEqual(await catalog.loadTable('a', 'events'));
    }
  });

  it('finds the current file after the store was copied in any order', async () => {
    const first = await commit('1');
    const last = await commit('2');
    utimesSync(pathOf(first['metadata-location']!), Date.now() / 1000, Date.now() / 1000 + 60);
    expect(await stored.loadTable('a', 'events')).toEqual(await catalog.loadTable('a', 'events'));
    expect(last.metadata.properties.value).toBe('2');
  });

  it('lists and loads tables and views', async () => {
    const version = {
      'version-id': 1,
      'timestamp-ms': 0,
      'schema-id': 0,
      summary: {},
      representations: [{ type: 'sql' as const, sql: 'SELECT id FROM events', dialect: 'duckdb' }],
      'default-namespace': ['a'],
    };
    const { schema: columns } = newTableRequest({ name: 'x', schema });
    await catalog.createView('a', { name: 'ids', schema: columns, 'view-version': version, properties: {} });
    await writeRecord();
    expect(await stored.listTables('a')).toEqual(['events']);
    expect(await stored.listViews('a')).toEqual(['ids']);
    expect(await stored.loadView('a', 'ids')).toEqual(await catalog.loadView('a', 'ids'));
    await expect(stored.loadTable('a', 'ids')).rejects.toMatchObject({ code: 'NoSuchTableException' });
    await expect(stored.loadView('a', 'events')).rejects.toMatchObject({ code: 'NoSuchViewException' });
  });

  it('lists a table of which it can’t tell the current file', async () => {
    const { 'metadata-location': location } = await commit('1');
    writeFileSync(pathOf(location!.replace(/-[^/]*$/, '-other.metadata.json')), '{}');
    expect([await stored.listTables('a'), await stored.listViews('a')]).toEqual([['events'], []]);
  });

  it('knows a new table as soon as the control plane has recorded it, which others may still reach', async () => {
    expect(await stored.listTables('a')).toEqual(['events']);
    await catalog.createTable('a', newTableRequest({ name: 'more', schema }));
    await writeRecord();
    expect(await stored.listTables('a')).toEqual(['events', 'more']);
  });

  it('shows no rows of a former table once the control plane has recorded the new one', async () => {
    await stored.loadTable('a', 'events');
    await catalog.dropTable('a', 'events');
    await catalog.createTable('a', newTableRequest({ name: 'events', schema }));
    await writeRecord();
    expect(await stored.loadTable('a', 'events')).toEqual(await catalog.loadTable('a', 'events'));
  });

  it.each<[string, () => Promise<unknown>, string, RegExp]>([
    ['the record is missing', () => store.delete([storeRecordKey]), 'events', /no list of tables/],
    ['the record is damaged', () => store.put(storeRecordKey, Buffer.from('{')), 'events', /is damaged/],
    [
      'a table has files but is not in the record yet',
      () => catalog.createTable('a', newTableRequest({ name: 'new', schema })),
      'new',
      /a\.new may have been created just before/,
    ],
    [
      'a dropped table was created again and the record has the former one',
      async () => {
        await catalog.dropTable('a', 'events', { purge: true });
        await catalog.createTable('a', newTableRequest({ name: 'events', schema }));
      },
      'events',
      /a\.events may have been created just before/,
    ],
    [
      'a rejected commit left a file of the same version',
      async () => {
        const { 'metadata-location': location } = await commit('1');
        writeFileSync(pathOf(location!.replace(/-[^/]*$/, '-other.metadata.json')), '{}');
      },
      'events',
      /which of the files .* is the current one/,
    ],
    [
      'the newest file is damaged',
      async () => writeFileSync(pathOf((await commit('1'))['metadata-location']!), '{'),
      'events',
      /unreadable/,
    ],
  ])('says that it can’t tell if %s', async (_what, happen, table, message) => {
    await happen();
    await expect(stored.loadTable('a', table)).rejects.toMatchObject({
      code: 'ServiceUnavailableException',
      message: expect.stringMatching(message),
    });
  });
});
