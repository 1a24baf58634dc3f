import { mkdtemp, readdir, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { createCatalog } from '@signaldb/iceberg-catalog';
import { createMemoryPointers } from '@signaldb/iceberg-catalog/testing/memory-pointers';
import { createLocalStore, type ObjectStore } from '@signaldb/object-store';
import { Field, Int64, Schema, Utf8 } from 'apache-arrow';
import { arrowToIcebergSchema } from '../arrow/arrow-schema.ts';
import { appendFiles } from '../commit/append-files.ts';
import { deletedPathId, deletedPositionId } from '../manifests/delete-files.ts';
import { writeManifest } from '../manifests/manifest.ts';
import { createManifestReader, type ResolvedEntry } from '../manifests/manifest-cache.ts';
import { describeManifest, writeManifestList } from '../manifests/manifest-list.ts';
import type { FileFormat } from '../metadata/data-file.ts';
import { partitionColumns } from '../metadata/partition-spec.ts';
import { currentSchema, defaultSpec } from '../metadata/table-metadata.ts';
import { parseTableMetadata } from '../metadata/table-metadata-json.ts';
import { planFiles } from '../scan/plan-files.ts';
import { type RelocateTableOptions, relocateTable } from './relocate-table.ts';
import { createRelocation, findFormerRoot } from './relocation.ts';

let dir: string;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'relocate-'));
});
afterEach(() => rm(dir, { recursive: true, force: true }));

/** A table with three snapshots, whose partition column has a name and values that look like a manifest's own. */
async function writeTable(folder: string): Promise<string> {
  const store = createLocalStore({ dir: join(dir, folder), fsync: false });
  const catalog = createCatalog({ store, pointers: createMemoryPointers() });
  await catalog.createNamespace('default');
  const schema = arrowToIcebergSchema(new Schema([new Field('file_path', new Utf8()), new Field('n', new Int64())]));
  const spec = {
    'spec-id': 0,
    fields: [{ 'source-id': 1, 'field-id': 1000, name: 'file_path', transform: 'identity' }],
  };
  const properties = { 'write.data.path': store.uri('default/t/data'), note: 'file' };
  const { metadata } = await catalog.createTable('default', { name: 't', schema, 'partition-spec': spec, properties });
  let location = '';
  for (let i = 0; i < 3; i++) {
    const file = {
      'file-path': `${metadata.location}/data/${i}.parquet`,
      'file-size-in-bytes': 100,
      'record-count': 10,
      partition: [store.uri('default/partition')],
    };
    const committed = await appendFiles({ store, catalog, ns: 'default', table: 't', files: [file] });
    location = committed['metadata-location']!;
  }
  return location;
}

async function relocate(
  store: ObjectStore,
  location: string,
  relocateDeletes?: RelocateTableOptions['relocateDeletes'],
): Promise<string> {
  const { formerRoot, key } = (await findFormerRoot(store, 'default', location))!;
  const deletes = relocateDeletes && { relocateDeletes };
  await relocateTable({ store, metadataKey: key, relocate: createRelocation(store, formerRoot), ...deletes });
  return key;
}

async function expectAllUnder(store: ObjectStore, key: string, formerRoot: string): Promise<void> {
  const text = Buffer.from(await store.get(key)).toString();
  expect(text).not.toContain(formerRoot);
  const metadata = parseTableMetadata(text);
  expect(metadata.properties).toMatchObject({ 'write.data.path': store.uri('default/t/data'), note: 'file' });
  const reader = createManifestReader({ store });
  for (const snapshot of metadata.snapshots) {
    for (const manifest of await reader.list(snapshot, metadata)) {
      const { size } = await store.stat(store.keyOf(manifest['manifest-path']));
      expect(manifest['manifest-length']).toBe(size);
    }
  }
  const { files } = await planFiles({ metadata, store });
  expect(files.map(({ file }) => file['file-path']).sort()).toEqual(
    [0, 1, 2].map((i) => `${metadata.location}/data/${i}.parquet`),
  );
  // A row's value isn't a path of the table, whatever it looks like.
  expect(new Set(files.map(({ file }) => file.partition[0]))).toEqual(new Set([`${formerRoot}/default/partition`]));
}

describe('relocateTable', () => {
  it.each([
    ['warehouse', 'elsewhere/warehouse'],
    ['warehouse', 'default/warehouse/default'],
    ['a/b/warehouse', 'a'],
    ['warehouse', 'c#?/warehouse'],
    ['c#?/warehouse', 'elsewhere'],
  ])('lets a table be read that was moved from %s to %s', async (from, to) => {
    const location = await writeTable(from);
    await rename(join(dir, from), join(dir, 'moving'));
    await rm(join(dir, from.split('/')[0]!), { recursive: true, force: true });
    const store = createLocalStore({ dir: join(dir, to), fsync: false });
    await store.ready();
    await rename(join(dir, 'moving'), join(dir, to));
    const key = await relocate(store, location);
    const former = createLocalStore({ dir: join(dir, from) });
    await expectAllUnder(store, key, former.uri('x').slice(0, -2));
  });

  it('can be repeated after it was interrupted at any file', async () => {
    const location = await writeTable('a');
    await rename(join(dir, 'a'), join(dir, 'b'));
    const inner = createLocalStore({ dir: join(dir, 'b'), fsync: false });
    const files = (await readdir(join(dir, 'b'), { recursive: true })).filter((name) => name.endsWith('.avro'));
    /** Ends after one file was written. */
    const interrupted = async () => {
      let first: Promise<void> | undefined;
      const put: ObjectStore['put'] = (...call) => {
        if (first) return Promise.reject(new Error('killed'));
        first = inner.put(...call);
        return first;
      };
      const outcome = await relocate({ ...inner, put }, location).then(
        () => 'done',
        (error: Error) => error.message,
      );
      await first;
      return outcome;
    };
    const outcomes = [];
    while (outcomes.at(-1) !== 'done') outcomes.push(await interrupted());
    expect(outcomes).toEqual([...files.map(() => 'killed'), 'done']);
    await expectAllUnder(inner, await relocate(inner, location), `file://${join(dir, 'a')}`);
  });

  /** Adds a delete file that names the URI in it, and moves the store from `a` to `b`. Returns the key of the manifest list. */
  async function deleteAndMove(location: string, format: FileFormat): Promise<string> {
    const store = createLocalStore({ dir: join(dir, 'a'), fsync: false });
    const metadata = parseTableMetadata(Buffer.from(await store.get(store.keyOf(location))).toString());
    const [schema, spec] = [currentSchema(metadata), defaultSpec(metadata)];
    const named = `${metadata.location}/data/1.parquet`;
    const bounds = new Map([
      [deletedPathId, Buffer.from(named)],
      [deletedPositionId, Buffer.alloc(8)],
    ]);
    const deletes = `${metadata.location}/data/deletes.parquet`;
    await store.put(store.keyOf(deletes), Buffer.from(named));
    const path = `${metadata.location}/metadata/deletes.avro`;
    const entries = [
      {
        status: 'added' as const,
        'snapshot-id': 1,
        'sequence-number': 4,
        'file-sequence-number': 4,
        file: {
          content: 'position-deletes' as const,
          'file-format': format,
          'spec-id': 0,
          'file-path': deletes,
          'file-size-in-bytes': named.length,
          'record-count': 1,
          partition: ['x'],
          'lower-bounds': bounds,
          'upper-bounds': bounds,
          'referenced-data-file': named,
        },
      },
    ];
    const bytes = await writeManifest({ schema, spec, content: 'deletes', entries });
    const partition = partitionColumns(spec, schema);
    const described = { path, length: bytes.length, specId: 0, snapshotId: 1, partition, entries };
    const manifests = [describeManifest({ ...described, content: 'deletes' })];
    await store.put(store.keyOf(path), bytes);
    const list = store.keyOf(metadata.snapshots.at(-1)!['manifest-list']);
    await store.put(list, await writeManifestList({ snapshotId: 1, sequenceNumber: 4, manifests }));
    await rename(join(dir, 'a'), join(dir, 'b'));
    return list;
  }

  const relocateDeletes = async (file: Uint8Array, relocate: (uri: string) => string) => {
    const uri = relocate(Buffer.from(file).toString());
    return { file: Buffer.from(uri), first: uri, last: uri };
  };

  it.each<[string, FileFormat, typeof relocateDeletes | undefined]>([
    ['nobody can rewrite', 'PARQUET', undefined],
    ['are no Parquet files', 'ORC', relocateDeletes],
  ])('rejects a table with position deletes that %s, and changes nothing', async (_why, format, rewrite) => {
    const location = await writeTable('a');
    const list = await deleteAndMove(location, format);
    const moved = createLocalStore({ dir: join(dir, 'b'), fsync: false });
    const before = await moved.get(list);
    await expect(relocate(moved, location, rewrite)).rejects.toMatchObject({ name: 'NotRelocatableError' });
    expect(await moved.get(list)).toEqual(before);
  });

  it('gives position deletes of other engines new URIs, in their files and in the bounds', async () => {
    const location = await writeTable('a');
    const list = await deleteAndMove(location, 'PARQUET');
    const moved = createLocalStore({ dir: join(dir, 'b'), fsync: false });
    const key = await relocate(moved, location, relocateDeletes);
    const metadata = parseTableMetadata(Buffer.from(await moved.get(key)).toString());
    const reader = createManifestReader({ store: moved });
    const [manifest] = await reader.list({ 'manifest-list': moved.uri(list) }, metadata);
    const [{ file }] = (await reader.entries(manifest!, metadata)) as [ResolvedEntry];
    const named = `${metadata.location}/data/1.parquet`;
    expect(Buffer.from(await moved.get(moved.keyOf(file['file-path']))).toString()).toBe(named);
    expect(file['file-size-in-bytes']).toBe(named.length);
    for (const bounds of [file['lower-bounds']!, file['upper-bounds']!]) {
      expect(String(bounds.get(deletedPathId))).toBe(named);
      expect(bounds.get(deletedPositionId)).toEqual(Buffer.alloc(8));
    }
  });

  it('gives a deletion vector the new URI of its data file, and leaves its Puffin file as it is', async () => {
    const location = await writeTable('a');
    const list = await deleteAndMove(location, 'PUFFIN');
    const moved = createLocalStore({ dir: join(dir, 'b'), fsync: false });
    const key = await relocate(moved, location);
    const metadata = parseTableMetadata(Buffer.from(await moved.get(key)).toString());
    const reader = createManifestReader({ store: moved });
    const [manifest] = await reader.list({ 'manifest-list': moved.uri(list) }, metadata);
    const [{ file }] = (await reader.entries(manifest!, metadata)) as [ResolvedEntry];
    expect(file['referenced-data-file']).toBe(`${metadata.location}/data/1.parquet`);
    const puffin = Buffer.from(await moved.get(moved.keyOf(file['file-path']))).toString();
    expect(puffin).toContain(`file://${join(dir, 'a')}/`);
  });
});
