import { describe, expect, it } from '@jest/globals';
import type { Catalog, TableRequirement, TableUpdate } from '@signaldb/iceberg';
import {
  addToMain,
  appendFiles,
  createSnapshotWriter,
  currentSchema,
  currentSnapshot,
  newTableRequest,
  planFiles,
  readManifest,
  readManifestList,
  specById,
  writeManifestList,
} from '@signaldb/iceberg';
import { createTestTable, dataFile, type TestCatalog, tracesSchema } from '@signaldb/iceberg/testing/fixtures';
import type { ObjectBody } from '@signaldb/object-store';
import { guardFiles } from './guard-files.ts';

const table = { ns: 'default', table: 'traces' };
const home = 'memory://warehouse/default/traces';

/** The same table as clients see it, and as it is without the guard. */
async function guardedTable(): Promise<TestCatalog & { readonly open: Catalog }> {
  const test = await createTestTable();
  return { ...test, open: test.catalog, catalog: guardFiles(test.catalog, test) };
}

const fileAt = (path: string) => ({ ...dataFile('x'), 'file-path': path });
/** Deletes a file from the table as other engines do: they rewrite its manifest and mark the file as deleted. */
async function takeAway({ catalog, store }: TestCatalog, path: string): Promise<void> {
  const { metadata } = await catalog.loadTable('default', 'traces');
  const parent = currentSnapshot(metadata)!;
  const [before] = await readManifestList(await store.get(store.keyOf(parent['manifest-list'])));
  const spec = specById(metadata, 0);
  const bytes = await store.get(store.keyOf(before!['manifest-path']));
  const writer = createSnapshotWriter(store);
  const entries = (await readManifest(bytes, spec, currentSchema(metadata))).map((entry) => ({
    ...entry,
    status: entry.file['file-path'] === path ? ('deleted' as const) : ('existing' as const),
    'snapshot-id': parent['snapshot-id'],
    'sequence-number': 1,
    'file-sequence-number': 1,
  }));
  const manifests = [await writer.manifest(metadata, 0, entries)];
  const { 'manifest-list': list } = await writer.list(metadata, {
    parentSnapshotId: parent['snapshot-id'],
    sequenceNumber: 2,
    manifests,
  });
  const snapshot = {
    ...parent,
    'snapshot-id': writer.snapshotId,
    'parent-snapshot-id': parent['snapshot-id'],
    'sequence-number': 2,
    'manifest-list': list,
  };
  await catalog.commitTable('default', 'traces', { requirements: [], updates: addToMain(snapshot) });
}

const forbidden = { code: 'ForbiddenException' };

describe('a snapshot', () => {
  it.each([
    'memory://warehouse/other/traces/data/secret.parquet',
    'memory://warehouse/default/../other/secret.parquet',
    'memory://warehouse//other/secret.parquet',
    'memory:/warehouse/other/secret.parquet',
    's3://other-bucket/d.parquet',
    'file:///tmp/d.parquet',
  ])('is rejected when a manifest names a file outside of the namespace’s directory: %s', async (path) => {
    const test = await guardedTable();
    await appendFiles({ ...test, ...table, files: [dataFile('a')] });
    const before = await test.open.loadTable('default', 'traces');
    await expect(appendFiles({ ...test, ...table, files: [dataFile('b'), fileAt(path)] })).rejects.toMatchObject(
      forbidden,
    );
    expect(await test.open.loadTable('default', 'traces')).toEqual(before);
  });

  it('may name any file of its own namespace', async () => {
    const test = await guardedTable();
    for (const path of [`${home}/data/b.parquet`, 'memory://warehouse/default/elsewhere/c.parquet'])
      await appendFiles({ ...test, ...table, files: [fileAt(path)] });
    expect((await test.open.loadTable('default', 'traces')).metadata.snapshots).toHaveLength(2);
  });

  it('is rejected when it names a file of another table, which may be deleted at any time', async () => {
    const test = await guardedTable();
    const schema = { type: 'struct' as const, 'schema-id': 0, fields: [] };
    const { metadata } = await test.catalog.createTable('default', { name: 'other', schema });
    await expect(
      appendFiles({ ...test, ...table, files: [fileAt(`${metadata.location}/data/a.parquet`)] }),
    ).rejects.toMatchObject({
      code: 'ValidationException',
      message: expect.stringContaining('belongs to the table default.other'),
    });
  });

  it('is rejected when it names a file that another table has left in its former directory', async () => {
    const test = await guardedTable();
    const partitionBy = { time_hour: 'hour(hour)' };
    const request = newTableRequest({ name: 'other', schema: tracesSchema, partitionBy });
    const { metadata } = await test.catalog.createTable('default', request);
    const old = fileAt(`${metadata.location}/data/old.parquet`);
    const updates = [{ action: 'set-location' as const, location: `${metadata.location}-new` }];
    await test.catalog.commitTable('default', 'other', { requirements: [], updates });
    await test.catalog.renameTable({ namespace: 'default', name: 'other' }, { namespace: 'default', name: 'renamed' });
    const add = (name: string) => appendFiles({ ...test, ns: 'default', table: name, files: [old] });
    await expect(add('traces')).rejects.toMatchObject({
      code: 'ValidationException',
      message: expect.stringContaining('belongs to the table default.other'),
    });
    await add('renamed');
    await test.catalog.dropTable('default', 'renamed');
    await add('traces');
  });

  it.each([
    ['manifest list', /\/snap-/],
    ['manifest', /-m\d+\.avro$/],
  ])('is rejected when its %s is missing, as after a client wrote it to its own disk', async (_what, name) => {
    const test = await guardedTable();
    await appendFiles({ ...test, ...table, files: [dataFile('a')] });
    const before = await test.open.loadTable('default', 'traces');
    const elsewhere = new Map<string, Uint8Array>();
    const store = {
      ...test.store,
      put: async (key: string, body: ObjectBody) =>
        name.test(key) ? void elsewhere.set(key, body as Uint8Array) : test.store.put(key, body),
    };
    await expect(appendFiles({ ...test, store, ...table, files: [dataFile('b')] })).rejects.toMatchObject({
      code: 'ValidationException',
      message: expect.stringContaining("isn't in the object store"),
    });
    expect(elsewhere.size).toBe(1);
    expect(await test.open.loadTable('default', 'traces')).toEqual(before);
  });

  it('is rejected when its manifest list names a manifest of another namespace, or is no manifest list', async () => {
    const test = await guardedTable();
    const { metadata } = await appendFiles({ ...test, ...table, files: [dataFile('a')] });
    const snapshot = metadata.snapshots[0]!;
    const commit = (uri: string) =>
      test.catalog.commitTable('default', 'traces', {
        requirements: [],
        updates: [
          {
            action: 'add-snapshot',
            snapshot: { ...snapshot, 'snapshot-id': 5, 'sequence-number': 9, 'manifest-list': uri },
          },
        ],
      });
    const list = test.store.uri('default/traces/metadata/forged.avro');
    const [manifest] = await readManifestList(await test.store.get(test.store.keyOf(snapshot['manifest-list'])));
    const manifests = [{ ...manifest!, 'manifest-path': 'memory://warehouse/other/traces/metadata/m.avro' }];
    const forged = await writeManifestList({ snapshotId: 5, sequenceNumber: 9, manifests });
    for (const [bytes, refusal] of [
      [forged, 'ForbiddenException'],
      [Buffer.from('no Avro file'), 'ValidationException'],
    ] as const) {
      await test.store.put(test.store.keyOf(list), bytes);
      await expect(commit(list)).rejects.toMatchObject({ code: refusal });
    }
  });

  it('is judged by what it adds: a table with such a file can still be mended', async () => {
    const test = await guardedTable();
    await appendFiles({ ...test, catalog: test.open, ...table, files: [fileAt('memory://warehouse/other/a.parquet')] });
    await appendFiles({ ...test, ...table, files: [dataFile('b')] });
    expect((await test.open.loadTable('default', 'traces')).metadata.snapshots).toHaveLength(2);
  });

  it('may take away a file that lies outside of the store: then the table can be read again', async () => {
    const test = await guardedTable();
    const foreign = fileAt('s3://other-bucket/d.parquet');
    await appendFiles({ ...test, catalog: test.open, ...table, files: [dataFile('a'), foreign] });
    const plan = async () =>
      planFiles({ store: test.store, metadata: (await test.open.loadTable('default', 'traces')).metadata });
    await expect(plan()).rejects.toMatchObject({ code: 'TableDamagedException' });
    await takeAway(test, foreign['file-path']);
    expect((await plan()).files.map(({ file }) => file['file-path'])).toEqual([dataFile('a')['file-path']]);
  });

  it.each([
    ['of another client', 'the default one'],
    ['of a writer', 'the default one'],
    ['of a writer', 'a former one'],
  ])('%s is rejected when the partition spec of its files was removed: it was %s', async (client, spec) => {
    const test = await guardedTable();
    const change = (...updates: readonly TableUpdate[]) =>
      test.open.commitTable('default', 'traces', { requirements: [], updates });
    const before = await test.open.loadTable('default', 'traces');
    const other = { 'spec-id': 1, fields: [] };
    const after = await change({ action: 'add-spec', spec: other }, { action: 'set-default-spec', 'spec-id': -1 });
    await change({ action: 'remove-partition-specs', 'spec-ids': [0] });
    const isKnown = ({ type }: TableRequirement) => type === 'assert-ref-snapshot-id';
    const others: Catalog = {
      ...test.catalog,
      commitTable: (namespace, name, { requirements, updates }) =>
        test.catalog.commitTable(namespace, name, { requirements: requirements.filter(isKnown), updates }),
    };
    const catalog = client === 'of a writer' ? test.open : others;
    const base = spec === 'a former one' ? after : before;
    const files = [{ ...dataFile('a'), 'spec-id': 0 }];
    const late = appendFiles({ ...test, catalog, ...table, base, files });
    await expect(late).rejects.toThrow('the table has no partition spec 0 any more');
    const { metadata } = await test.open.loadTable('default', 'traces');
    expect((await planFiles({ metadata, store: test.store })).files).toEqual([]);
  });

  it('may come together with the partition spec of its files, whose id the client leaves out', async () => {
    const test = await guardedTable();
    const load = () => test.open.loadTable('default', 'traces');
    const { metadata } = await load();
    const addSpec = { action: 'add-spec', spec: { fields: [] } } as unknown as TableUpdate;
    const catalog: Catalog = {
      ...test.catalog,
      commitTable: (namespace, name, { updates }) =>
        test.catalog.commitTable(namespace, name, { requirements: [], updates: [addSpec, ...updates] }),
    };
    const specs = [...metadata['partition-specs'], { 'spec-id': 1, fields: [] }];
    const base = { metadata: { ...metadata, 'partition-specs': specs } };
    const files = [{ ...dataFile('a'), 'spec-id': 1, partition: [] }];
    await appendFiles({ ...test, catalog, ...table, base, files });
    expect((await planFiles({ metadata: (await load()).metadata, store: test.store })).files).toHaveLength(1);
  });

  it('costs the manifests that it adds, not those that were there', async () => {
    const test = await guardedTable();
    const gets: number[] = [];
    for (let i = 0; i < 6; i++) {
      const before = test.store.calls.get;
      await appendFiles({ ...test, ...table, files: [dataFile(`f${i}`)] });
      gets.push(test.store.calls.get - before);
    }
    expect(gets[5]).toBe(gets[2]);
  });
});

it('refuses to register metadata whose manifests name files of another namespace', async () => {
  const test = await guardedTable();
  const path = 'memory://warehouse/other/a.parquet';
  await appendFiles({ ...test, catalog: test.open, ...table, files: [fileAt(path)] });
  const { 'metadata-location': location } = await test.open.loadTable('default', 'traces');
  await test.open.dropTable('default', 'traces');
  await expect(test.catalog.registerTable('default', 'again', location!)).rejects.toMatchObject(forbidden);
});
