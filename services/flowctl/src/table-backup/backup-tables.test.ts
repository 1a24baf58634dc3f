import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { recordBatchOf } from '@signaldb/flight';
import {
  type Catalog,
  CatalogError,
  deletedPathId,
  parseTableMetadata,
  planFiles,
  replaceFiles,
} from '@signaldb/iceberg';
import { addDeleteFile } from '@signaldb/iceberg/testing/add-delete-file';
import type { ObjectStore } from '@signaldb/object-store';
import { createEncoder } from '@signaldb/parquet';
import { Field, Int64, Schema, Utf8, vectorFromArray } from 'apache-arrow';
import { type BackupSite, fileWith, openBackupSite } from '../testing/backup-site.ts';
import { exampleService } from '../testing/example-service.ts';
import { readIndex } from './backup-index.ts';

let site: BackupSite;
beforeEach(async () => {
  site = await openBackupSite();
});
afterEach(() => site.close());

it('has the tables of a tenant that is dropped while they are copied', async () => {
  const { catalog, place } = site;
  await site.addFile('acme', 'orders', 'a');
  await site.addFile('acme', 'users', 'b');
  let dropped: Promise<void> | undefined;
  const drop = async () => {
    await catalog.dropTable('acme', 'orders');
    await catalog.dropTable('acme', 'users');
    await catalog.dropNamespace('acme');
  };
  const backup: ObjectStore = {
    ...place,
    async put(...args) {
      dropped ??= drop();
      await dropped;
      await place.put(...args);
    },
  };
  await site.backup({ backup });
  expect(await readIndex(place)).toMatchObject({
    tenants: [{ name: 'acme', tables: [{ name: 'orders' }, { name: 'users' }] }],
  });
});

it('fails if the catalog cannot name a table’s current index', async () => {
  await site.addFile('acme', 'orders', 'a');
  await site.addFile('acme', 'users', 'b');
  let isDown = false;
  const catalog: Catalog = Object.create(site.catalog, {
    loadTable: {
      value(tenant: string, name: string) {
        if (!isDown) return site.catalog.loadTable(tenant, name);
        isDown = false;
        return Promise.reject(new CatalogError('ServiceUnavailableException', 'no leader'));
      },
    },
  });
  const print = (line: string) => {
    isDown = line.startsWith('acme.orders: 1 rows');
  };
  await expect(site.backup({ catalog, print })).rejects.toThrow('no leader');
});

it('fails if accepted rows stay uncommitted, and has the committed ones', async () => {
  await site.addFile('acme', 'orders', 'a');
  const plane = site.flowctl.controlPlane;
  await plane.register(exampleService('a', { role: 'acceptor', type: 'source' }));
  await plane.assignLog({ logId: 'l', acceptorId: 'a', writerId: 'w' });
  await plane.unregister('a');
  await expect(site.backup({ waitMsMax: 1 })).rejects.toThrow("the backup lacks rows that weren't committed");
  await site.restore({ into: 'copy' });
  expect(await site.files('copy', 'orders')).toEqual(['a']);
});

it('has all tables that can be copied, and names the others with the reasons', async () => {
  const { catalog, store } = site;
  await site.addFile('acme', 'orders', 'a');
  await site.addFile('acme', 'users', 'b');
  const lost = await site.addFile('acme', 'events', 'c');
  await store.delete([store.keyOf(lost)]);
  await site.addFile('zeta', 'damaged', 'd');
  const { 'metadata-location': location } = await catalog.loadTable('zeta', 'damaged');
  await store.put(store.keyOf(location!), Buffer.from('{'));
  await expect(site.backup()).rejects.toThrow(
    /^2 tables or views are missing from the backup.*acme\.events \(.*c\.parquet.*zeta\.damaged \(.*JSON/,
  );
  await expect(site.restore({ into: 'copy', tenant: 'acme' })).rejects.toThrow('copy.events (the backup lacks it');
  expect([await site.files('copy', 'orders'), await site.files('copy', 'users')]).toEqual([['a'], ['b']]);
  expect(await catalog.tableExists('copy', 'events')).toBe(false);
});

const dataNames = (keys: readonly string[]) =>
  keys.flatMap((key) => key.split('/data/')[1]?.replace(/\.v\d+\.parquet/, '') ?? []).sort();

/** Backs up the files a and b, which have side files, and then replaces a by c. Returns the backup's time. */
async function changeAfterBackup(): Promise<string> {
  const { catalog, store } = site;
  for (const name of 'ab')
    await store.put(`${store.keyOf(await site.addFile('acme', 'orders', name))}.stamp`, Buffer.from('1'));
  await site.backup();
  const { files } = await planFiles({ ...(await catalog.loadTable('acme', 'orders')), store });
  const remove = files.map(({ file }) => file).filter((file) => file['file-path'].endsWith('/a.parquet'));
  await replaceFiles({ catalog, store, ns: 'acme', table: 'orders', remove, add: [] });
  await site.addFile('acme', 'orders', 'c');
  return new Date((await readIndex(site.place))!.takenAtMs).toISOString();
}

it('a quick second backup makes requests only for new files, and leaves the first one whole', async () => {
  const asOf = await changeAfterBackup();
  const asked: string[] = [];
  const counted = (store: ObjectStore): ObjectStore => ({
    ...store,
    stat: (key) => store.stat(key).finally(() => asked.push(key)),
    download: (key, path) => store.download(key, path).finally(() => asked.push(key)),
  });
  await site.backup({ quick: true, store: counted(site.store), backup: counted(site.place) });
  expect(dataNames(asked)).toEqual(['c.parquet']);
  await site.restore({ into: 'new' });
  await site.restore({ into: 'old', asOf });
  expect(await site.files('new', 'orders')).toEqual(['b', 'c']);
  expect(await site.files('old', 'orders')).toEqual(['a', 'b']);
  await expect(site.restore({ asOf: 'monday' })).rejects.toThrow(asOf);
});

it('a second backup that fails at any write harms nothing, and deletes the first one only after its success', async () => {
  const asOf = await changeAfterBackup();
  const { place } = site;
  for (let allowed = 0; ; allowed++) {
    let left = allowed;
    const put: ObjectStore['put'] = (...args) => (left-- > 0 ? place.put(...args) : Promise.reject(new Error('full')));
    if (await site.backup({ backup: { ...place, put }, tenant: 'acme', keep: 1 }).catch(() => '')) break;
    await site.restore({ into: `try${allowed}`, asOf });
    expect(await site.files(`try${allowed}`, 'orders')).toEqual(['a', 'b']);
  }
  const keys: string[] = [];
  for await (const { key } of place.list('')) keys.push(key);
  expect(dataNames(keys)).toEqual(['b.parquet', 'b.parquet.stamp', 'c.parquet']);
  await site.restore({ into: 'new' });
  expect(await site.files('new', 'orders')).toEqual(['b', 'c']);
  await expect(site.restore({ asOf })).rejects.toThrow('there is no backup as of');
});

it('a backup that another one overtakes is discarded', async () => {
  await changeAfterBackup();
  let other: Promise<unknown> | undefined;
  const put: ObjectStore['put'] = async (key, body) => {
    if (key.endsWith('.json')) other ??= site.addFile('acme', 'orders', 'd').then(() => site.backup({ keep: 1 }));
    await other;
    await site.place.put(key, body);
  };
  await expect(site.backup({ backup: { ...site.place, put } })).rejects.toThrow('run one at a time');
  await site.restore({ into: 'new' });
  expect(await site.files('new', 'orders')).toEqual(['b', 'c', 'd']);
});

it('a second backup copies again what the directory has lost', async () => {
  await changeAfterBackup();
  for await (const { key } of site.place.list('acme/'))
    if (/\.(avro|parquet)$/.test(key) && !key.includes('snap-')) await site.place.delete([key]);
  await site.backup();
  await site.restore({ into: 'new' });
  expect(await site.files('new', 'orders')).toEqual(['b', 'c']);
});

/** A file that deletes the first row of a data file, with the bounds that Spark writes. */
async function deleteFirstRow(uri: string): Promise<void> {
  const { catalog, store } = site;
  const schema = new Schema([new Field('file_path', new Utf8(), false), new Field('pos', new Int64(), false)]);
  const columns = [vectorFromArray([uri], new Utf8()).data[0]!, vectorFromArray([0n], new Int64()).data[0]!];
  const encoder = createEncoder({ workers: 0 });
  const [part] = await encoder.encode([recordBatchOf(schema, columns, 1)], { schema });
  await encoder.close();
  const path = uri.replace(/\.parquet$/, '-deletes.parquet');
  await store.put(store.keyOf(path), part!.bytes);
  const bounds = new Map([[deletedPathId, Buffer.from(uri)]]);
  await addDeleteFile({ catalog, store }, ['acme', 'orders'], {
    content: 'position-deletes',
    'file-path': path,
    'file-size-in-bytes': part!.bytes.length,
    'record-count': 1,
    'spec-id': 0,
    partition: [],
    'lower-bounds': bounds,
    'upper-bounds': bounds,
  });
}

it('rows that another engine has deleted by position stay deleted, in the backup and after a restore', async () => {
  const { catalog, store, place } = site;
  await site.addFile('acme', 'orders', 'a');
  await deleteFirstRow(await site.addFile('acme', 'orders', 'b'));
  await site.backup();
  await site.addFile('acme', 'orders', 'c');
  await site.backup({ keep: 1 });
  const { metadataKey } = (await readIndex(place))!.tenants[0]!.tables[0]!;
  const copy = parseTableMetadata(Buffer.from(await place.get(metadataKey)).toString());
  await site.restore({ into: 'copy' });
  const restored = (await catalog.loadTable('copy', 'orders')).metadata;
  for (const { metadata, at } of [
    { metadata: copy, at: place },
    { metadata: restored, at: store },
  ]) {
    const { files } = await planFiles({ metadata, store: at, supports: { positionDeletes: true } });
    const deleted = files.filter(({ deletes }) => deletes.length > 0);
    expect(deleted).toHaveLength(1);
    const { file, deletes } = deleted[0]!;
    expect(Buffer.from(await at.get(at.keyOf(file['file-path'])))).toEqual(Buffer.from(fileWith('b')));
    expect(String(deletes[0]!['lower-bounds']!.get(deletedPathId))).toBe(file['file-path']);
    expect((await at.stat(at.keyOf(deletes[0]!['file-path']))).size).toBe(deletes[0]!['file-size-in-bytes']);
  }
});
