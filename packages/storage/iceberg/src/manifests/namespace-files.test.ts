import { describe, expect, it } from '@jest/globals';
import { createCatalog } from '@signaldb/iceberg-catalog';
import { appendFiles } from '../commit/append-files.ts';
import type { Snapshot } from '../metadata/snapshot.ts';
import type { TableMetadata } from '../metadata/table-metadata.ts';
import { serializeTableMetadata } from '../metadata/table-metadata-json.ts';
import { planFiles } from '../scan/plan-files.ts';
import { createTestTable, dataFile, type TestCatalog } from '../testing/fixtures.ts';

const table = { ns: 'default', table: 'traces' };
const secret = 'memory://warehouse/other/traces/data/secret.parquet';

async function metadataOf({ catalog }: TestCatalog): Promise<TableMetadata> {
  return (await catalog.loadTable('default', 'traces')).metadata;
}

/** A table of `default` with one file, and its last snapshot. */
async function tableWithFile(): Promise<TestCatalog & { readonly snapshot: Snapshot }> {
  const test = await createTestTable();
  const { metadata } = await appendFiles({ ...test, ...table, files: [dataFile('a')] });
  return { ...test, snapshot: metadata.snapshots[0]! };
}

/** Puts forged metadata in the place of the table's file, as a tenant can that may write to its own folder of the store. */
async function forge(test: TestCatalog, change: (metadata: TableMetadata) => TableMetadata): Promise<TestCatalog> {
  const { 'metadata-location': location, metadata } = await test.catalog.loadTable('default', 'traces');
  await test.store.put(test.store.keyOf(location!), Buffer.from(serializeTableMetadata(change(metadata))));
  // Another process, which hasn't read the file yet.
  return { ...test, catalog: createCatalog(test) };
}

const damaged = { code: 'TableDamagedException' };

describe('a table reads no files of another namespace', () => {
  it.each([secret, `memory://warehouse/default/../other/x.parquet`, '/etc/passwd', 's3://elsewhere/default/x.parquet'])(
    'named by a manifest: %s',
    async (path) => {
      const test = await createTestTable();
      await appendFiles({ ...test, ...table, files: [{ ...dataFile('a'), 'file-path': path }] });
      await expect(planFiles({ metadata: await metadataOf(test), store: test.store })).rejects.toMatchObject(damaged);
    },
  );

  it('named by a metadata file', async () => {
    const other = 'memory://warehouse/other/traces/metadata/snap-1.avro';
    const lists = await forge(await tableWithFile(), (metadata) => ({
      ...metadata,
      snapshots: metadata.snapshots.map((snapshot) => ({ ...snapshot, 'manifest-list': other })),
    }));
    await expect(planFiles({ metadata: await metadataOf(lists), store: lists.store })).rejects.toMatchObject(damaged);
    const homes = await forge(await tableWithFile(), (metadata) => ({
      ...metadata,
      location: 'memory://warehouse/other/traces',
    }));
    await expect(metadataOf(homes)).rejects.toMatchObject(damaged);
  });
});

const createdSchema = { type: 'struct', 'schema-id': 0, fields: [] } as const;

it.each(['decimal(9, 2), (SELECT 1)', "decimal('x')", 'int -- ', 'fixed[1]::text', 'a b', ''])(
  'a metadata file with the type %j is damaged, because types become part of SQL',
  async (type) => {
    const forged = await forge(await tableWithFile(), (metadata) => ({
      ...metadata,
      schemas: metadata.schemas.map((schema) => ({
        ...schema,
        fields: [...schema.fields, { id: 9999, name: 'x', required: false, type }],
      })),
    }));
    await expect(metadataOf(forged)).rejects.toMatchObject({ code: 'TableDamagedException' });
  },
);

describe('the catalog', () => {
  it('takes no metadata that name files of another namespace', async () => {
    const { catalog, snapshot } = await tableWithFile();
    const file = { 'snapshot-id': 1, 'statistics-path': secret, 'file-size-in-bytes': 1 };
    for (const update of [
      {
        action: 'add-snapshot',
        snapshot: { ...snapshot, 'snapshot-id': 5, 'sequence-number': 9, 'manifest-list': secret },
      },
      { action: 'set-properties', updates: { 'write.data.path': 'memory://warehouse/other/traces' } },
      { action: 'set-location', location: 'memory://warehouse/other/traces' },
      { action: 'set-partition-statistics', 'partition-statistics': file },
    ] as const) {
      const commit = catalog.commitTable('default', 'traces', { requirements: [], updates: [update as never] });
      await expect(commit).rejects.toMatchObject({ code: 'ForbiddenException' });
    }
    const properties = { 'write.data.path': 'memory://warehouse/other/traces' };
    const creation = catalog.createTable('default', { name: 'new', schema: createdSchema, properties });
    await expect(creation).rejects.toMatchObject({ code: 'ForbiddenException' });
  });

  it('deletes no file of another namespace that a forged log names', async () => {
    const victim = 'other/traces/metadata/00001-x.metadata.json';
    const test = await tableWithFile();
    await test.store.put(victim, Buffer.from('{}'));
    const forged = await forge(test, (metadata) => ({
      ...metadata,
      properties: { 'write.metadata.previous-versions-max': '1', 'write.metadata.delete-after-commit.enabled': 'true' },
      'metadata-log': [{ 'timestamp-ms': 1, 'metadata-file': test.store.uri(victim) }],
    }));
    for (const owner of ['a', 'b']) {
      const updates = [{ action: 'set-properties' as const, updates: { owner } }];
      await forged.catalog.commitTable('default', 'traces', { requirements: [], updates });
    }
    expect(test.store.objects.has(victim)).toBe(true);
  });

  it.each([
    ['dropped', 'dropped/shop/namespace.json'],
    ['set-aside', 'set-aside/shop/orders/log-1-2.arrow'],
  ])('has a namespace %s, which does not reach %s', async (namespace, key) => {
    const { catalog, store } = await createTestTable();
    const { schemas } = (await catalog.loadTable('default', 'traces')).metadata;
    await store.put(key, Buffer.from('{}'));
    await catalog.createNamespace(namespace);
    await expect(catalog.registerTable(namespace, 't', store.uri(key))).rejects.toMatchObject({
      code: 'ForbiddenException',
    });
    await catalog.createTable(namespace, { name: 't', schema: schemas[0]!, location: store.uri(`${namespace}/shop`) });
    await catalog.dropTable(namespace, 't', { purge: true });
    expect([...store.objects.keys()].filter((one) => one.startsWith(`${namespace}/shop/`))).toEqual([key]);
  });

  it.each(['.hidden', '..'])('has no namespace %s', async (name) => {
    const { catalog } = await createTestTable();
    await expect(catalog.createNamespace(name)).rejects.toMatchObject({ code: 'BadRequestException' });
  });
});
