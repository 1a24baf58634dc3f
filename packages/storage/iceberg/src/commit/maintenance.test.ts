import { describe, expect, it } from '@jest/globals';
import type { Catalog } from '../catalog/catalog.ts';
import type { Long } from '../json.ts';
import { createManifestReader } from '../manifests/manifest-cache.ts';
import type { NewDataFile } from '../metadata/data-file.ts';
import { listFiles, planFiles } from '../scan/plan-files.ts';
import { createTestTable, dataFile, type TestCatalog } from '../testing/fixtures.ts';
import { appendFiles } from './append-files.ts';
import { expireSnapshots } from './expire-snapshots.ts';
import { removeFiles } from './remove-files.ts';
import { overwriteFiles, replaceFiles } from './replace-files.ts';

const table = { ns: 'default', table: 'traces' };
const append = (test: TestCatalog, ...files: NewDataFile[]) => appendFiles({ ...test, ...table, files });

async function plan({ catalog, store }: TestCatalog) {
  const { metadata } = await catalog.loadTable('default', 'traces');
  return planFiles({ metadata, store });
}
const names = (paths: readonly string[]) => paths.map((path) => /([^/]+)\.parquet$/.exec(path)?.[1]).sort();
const planned = async (test: TestCatalog) => names((await plan(test)).files.map(({ file }) => file['file-path']));
const forever = { olderThanMs: Number.MAX_SAFE_INTEGER };

describe('replaceFiles', () => {
  it('changes files and keeps rows', async () => {
    const test = await createTestTable();
    for (const name of ['a', 'b', 'c']) await append(test, dataFile(name));
    const old = (await plan(test)).files
      .filter(({ file }) => !file['file-path'].includes('/c.'))
      .map(({ file }) => file);
    const { metadata } = await replaceFiles({ ...test, ...table, remove: old, add: [dataFile('ab', 20)] });
    expect(await planned(test)).toEqual(['ab', 'c']);
    expect(metadata.snapshots.at(-1)!.summary).toMatchObject({
      operation: 'replace',
      'total-records': '30',
      'total-data-files': '2',
    });
    const sequence = (await plan(test)).files.find(({ file }) => file['file-path'].includes('/ab.'))!.sequenceNumber;
    expect(sequence).toBe(2);
  });

  it('holds while others append', async () => {
    const test = await createTestTable();
    await append(test, dataFile('a'), dataFile('b'));
    const remove = (await plan(test)).files.map(({ file }) => file);
    const retry = { pauseMs: 1, attemptsMax: 100 };
    const appends = Array.from({ length: 6 }, (_, i) =>
      appendFiles({ ...test, ...table, files: [dataFile(`n${i}`)], retry }),
    );
    await Promise.all([replaceFiles({ ...test, ...table, remove, add: [dataFile('ab', 20)], retry }), ...appends]);
    expect(await planned(test)).toEqual(['ab', 'n0', 'n1', 'n2', 'n3', 'n4', 'n5']);
  });

  it.each([
    [3, 2],
    [10, 3], // An append merges the manifests of the old files.
  ])('after %i lost races has written %i manifests, and leaves no unused one', async (races, manifests) => {
    const test = await createTestTable();
    for (let i = 0; i < 10; i++) await append(test, dataFile(`old${i}`));
    const remove = (await plan(test)).files.map(({ file }) => file);
    const written: string[] = [];
    const put: typeof test.store.put = (key, body) => test.store.put(key, body).then(() => void written.push(key));
    const appended: string[] = [];
    const commitTable: Catalog['commitTable'] = async (...request) => {
      const name = `n${appended.length}`;
      if (appended.length < races) await append(test, dataFile(name)).then(() => appended.push(name));
      return test.catalog.commitTable(...request);
    };
    const racing = {
      catalog: { ...test.catalog, commitTable },
      store: { ...test.store, put },
      retry: { pauseMsMax: 1 },
    };
    await replaceFiles({ ...racing, ...table, remove, add: [dataFile('all', 100)] });
    expect(await planned(test)).toEqual(['all', ...appended]);
    expect(written).toHaveLength(manifests + races + 1);
    expect(written.filter((key) => test.store.objects.has(key))).toHaveLength(3);
  });

  it('rejects when somebody else has replaced a file', async () => {
    const test = await createTestTable();
    await append(test, dataFile('a'), dataFile('b'));
    const remove = (await plan(test)).files.map(({ file }) => file);
    await replaceFiles({ ...test, ...table, remove, add: [dataFile('ab', 20)] });
    const objects = test.store.objects.size;
    const again = replaceFiles({ ...test, ...table, remove, add: [dataFile('ba', 20)] });
    await expect(again).rejects.toMatchObject({ code: 'FILES_CHANGED' });
    expect(test.store.objects.size).toBe(objects);
  });

  it('reads only the manifests that can list the files', async () => {
    const test = await createTestTable();
    for (let hour = 0; hour < 10; hour++) await append(test, dataFile(`h${hour}`, 10, hour));
    const old = (await plan(test)).files.filter(({ file }) => file.partition[0] === 3).map(({ file }) => file);
    const reader = createManifestReader(test);
    await replaceFiles({ ...test, ...table, reader, remove: old, add: [dataFile('x', 10, 3)] });
    expect(reader.fetches).toBe(2);
  });
});

describe('removeFiles', () => {
  it('removes files that the table still has, beside appends', async () => {
    const test = await createTestTable();
    await append(test, dataFile('a', 10, 1), dataFile('b', 10, 2));
    await append(test, dataFile('c', 10, 2));
    const remove = (await plan(test)).files.flatMap(({ file }) => (file['file-path'].includes('/c.') ? [] : [file]));
    await removeFiles({ ...test, ...table, remove: remove.slice(0, 1) });
    const retry = { pauseMs: 1, attemptsMax: 100 };
    const [{ removed, metadata }] = await Promise.all([
      removeFiles({ ...test, ...table, remove, retry }),
      ...['n1', 'n2', 'n3'].map((name) => appendFiles({ ...test, ...table, files: [dataFile(name)], retry })),
    ]);
    expect(names(removed.map((file) => file['file-path']))).toEqual(['b']);
    expect(metadata.snapshots.findLast(({ summary }) => summary.operation === 'delete')?.summary).toMatchObject({
      'deleted-records': '10',
      'deleted-data-files': '1',
    });
    expect(await planned(test)).toEqual(['c', 'n1', 'n2', 'n3']);
  });

  it('commits nothing when the files are gone', async () => {
    const test = await createTestTable();
    await append(test, dataFile('a'));
    const remove = (await plan(test)).files.map(({ file }) => file);
    const first = await removeFiles({ ...test, ...table, remove });
    const again = await removeFiles({ ...test, ...table, remove });
    expect(again).toMatchObject({ removed: [], 'metadata-location': first['metadata-location'] });
  });

  it('removes delete files that concern none of the files that are left', async () => {
    const test = await createTestTable();
    await append(test, dataFile('a', 10, 1), dataFile('b', 10, 1), dataFile('c', 10, 2), dataFile('d', 10, 3));
    const file = async (name: string) =>
      (await plan(test)).files.map((one) => one.file).find((one) => one['file-path'].includes(`/${name}.`))!;
    const add = [dataFile('of-1', 1, 1), dataFile('of-2', 1, 2)];
    await overwriteFiles({
      ...test,
      ...table,
      remove: [await file('d')],
      add: [dataFile('d2', 10, 3)],
      deletes: async () => ({ add, remove: new Set() }),
    });
    const deletes = async () => {
      const { metadata } = await test.catalog.loadTable('default', 'traces');
      return names((await listFiles(metadata, createManifestReader(test))).deletes.map((one) => one.file['file-path']));
    };
    await removeFiles({ ...test, ...table, remove: [await file('a')] });
    expect(await deletes()).toEqual(['of-1', 'of-2']);
    const { metadata } = await removeFiles({ ...test, ...table, remove: [await file('b')] });
    expect(await deletes()).toEqual(['of-2']);
    expect(metadata.snapshots.at(-1)!.summary['total-delete-files']).toBe('1');
  });

  it('leaves no value of a removed file in a manifest', async () => {
    const test = await createTestTable();
    const bound = new Map([[2, Buffer.from('ada@example.com')]]);
    await append(test, { ...dataFile('a'), 'lower-bounds': bound, 'upper-bounds': bound }, dataFile('b'));
    const remove = (await plan(test)).files.flatMap(({ file }) => (file['file-path'].includes('/a.') ? [file] : []));
    const { metadata } = await removeFiles({ ...test, ...table, remove });
    const reader = createManifestReader(test);
    const [manifest] = await reader.list(metadata.snapshots.at(-1)!, metadata);
    const entries = await reader.entries(manifest!, metadata);
    expect(entries.map(({ status, file }) => [status, file['lower-bounds']?.size ?? 0])).toEqual([
      ['deleted', 0],
      ['existing', 0],
    ]);
  });

  it('leaves no manifest without files', async () => {
    const test = await createTestTable();
    for (let hour = 0; hour < 5; hour++) await append(test, dataFile(`h${hour}`, 10, hour));
    await removeFiles({ ...test, ...table, remove: (await plan(test)).files.slice(0, 4).map(({ file }) => file) });
    const { metadata } = await append(test, dataFile('last', 10, 9));
    expect(await createManifestReader(test).list(metadata.snapshots.at(-1)!, metadata)).toHaveLength(2);
    await expireSnapshots({ ...test, ...table, ...forever });
    expect(await planned(test)).toEqual(['h4', 'last']);
  });
});

describe('expireSnapshots', () => {
  it('drops old snapshots and names the files that nobody needs', async () => {
    const test = await createTestTable({ 'commit.manifest.min-count-to-merge': '3' });
    for (const name of ['a', 'b', 'c', 'd', 'e']) await append(test, dataFile(name));
    const avro = () =>
      [...test.store.objects.keys()].filter((key) => key.endsWith('.avro')).map((key) => test.store.uri(key));
    const before = avro();
    const result = await expireSnapshots({ ...test, ...table, ...forever, retainLast: 2 });
    expect(result.expired).toHaveLength(3);
    expect(result.metadata.snapshots).toHaveLength(2);
    expect(result.metadata['snapshot-log']).toHaveLength(2);
    expect(result.filesToDelete.filter((file) => file.endsWith('.parquet'))).toEqual([]);
    await test.store.delete(result.filesToDelete.map((uri) => test.store.keyOf(uri)));
    expect(avro()).toHaveLength(before.length - result.filesToDelete.length);
    expect(await planned(test)).toEqual(['a', 'b', 'c', 'd', 'e']);
    const { metadata } = await test.catalog.loadTable('default', 'traces');
    const older = await planFiles({ metadata, store: test.store, snapshotId: metadata.snapshots[0]!['snapshot-id'] });
    expect(older.files).toHaveLength(4);
    // What is left in the store is just what the two snapshots need.
    const needed = new Set<string>();
    const reader = createManifestReader(test);
    for (const snapshot of metadata.snapshots) {
      needed.add(snapshot['manifest-list']);
      for (const manifest of await reader.list(snapshot, metadata)) needed.add(manifest['manifest-path']);
    }
    expect(new Set(avro())).toEqual(needed);
  });

  it('names data files that were replaced', async () => {
    const test = await createTestTable();
    await append(test, dataFile('a'), dataFile('b'));
    await append(test, dataFile('c'));
    const remove = (await plan(test)).files
      .filter(({ file }) => !file['file-path'].includes('/c.'))
      .map(({ file }) => file);
    await replaceFiles({ ...test, ...table, remove, add: [dataFile('ab', 20)] });
    const { filesToDelete } = await expireSnapshots({ ...test, ...table, ...forever });
    expect(names(filesToDelete.filter((file) => file.endsWith('.parquet')))).toEqual(['a', 'b']);
    await test.store.delete(filesToDelete.map((uri) => test.store.keyOf(uri)));
    expect(await planned(test)).toEqual(['ab', 'c']);
  });

  it('reads each manifest of the remaining snapshots once, however often files are replaced', async () => {
    const test = await createTestTable({ 'commit.manifest-merge.enabled': 'false' });
    for (let hour = 0; hour < 20; hour++) await append(test, dataFile(`h${hour}`, 10, hour));
    const read: string[] = [];
    const get: typeof test.store.get = (key, options) => {
      if (/-m\d+\.avro$/.test(key)) read.push(key);
      return test.store.get(key, options);
    };
    const reader = createManifestReader({ store: { ...test.store, get }, cacheBytesMax: 0 });
    const counts: number[] = [];
    for (const hour of [3, 4, 5]) {
      const remove = (await plan(test)).files.filter(({ file }) => file.partition[0] === hour).map(({ file }) => file);
      await replaceFiles({ ...test, ...table, remove, add: [dataFile(`new${hour}`, 10, hour)] });
      read.length = 0;
      const { filesToDelete } = await expireSnapshots({ ...test, ...table, ...forever, reader });
      expect(names(filesToDelete)).toContain(`h${hour}`);
      counts.push(read.length);
    }
    // The first time all of them. Then two that only expired snapshots have, and the two of the last commit.
    expect(counts).toEqual([22, 4, 4]);
  });

  it('names a file that was removed and added again only when nothing lists it any more', async () => {
    const test = await createTestTable();
    await append(test, dataFile('a'), dataFile('b'));
    const remove = (await plan(test)).files.map(({ file }) => file).filter((file) => file['file-path'].includes('/a.'));
    await removeFiles({ ...test, ...table, remove });
    await append(test, dataFile('a'));
    const { filesToDelete } = await expireSnapshots({ ...test, ...table, ...forever });
    expect(names(filesToDelete.filter((file) => file.endsWith('.parquet')))).toEqual([]);
  });

  it.each([
    ['manifest', /-m\d+\.avro$/],
    ['manifest list', /\/snap-/],
  ])('deletes no data file while a tagged snapshot lacks its %s, and says which', async (what, name) => {
    const test = await createTestTable();
    const before = new Set(test.store.objects.keys());
    const { snapshotId } = await append(test, dataFile('a'));
    const missing = [...test.store.objects.keys()].filter((key) => !before.has(key) && name.test(key));
    await tag(test, 'audit', snapshotId, { type: 'tag' });
    await append(test, dataFile('b', 10, 1), dataFile('c', 10, 1));
    const remove = (await plan(test)).files.map(({ file }) => file).filter((file) => file.partition[0] === 1);
    await replaceFiles({ ...test, ...table, remove, add: [dataFile('bc', 20, 1)] });
    const bytes = await test.store.get(missing[0]!);
    await test.store.delete(missing);
    const expired = await expireSnapshots({ ...test, ...table, ...forever });
    expect(expired.missing).toEqual(missing.map((key) => test.store.uri(key)));
    expect(expired.filesToDelete.filter((file) => file.endsWith('.parquet'))).toEqual([]);
    // Only the expired snapshot's own files are certainly unused.
    expect(expired.filesToDelete).toHaveLength(what === 'manifest' ? 2 : 1);
    await test.store.put(missing[0]!, bytes);
    await test.store.delete(expired.filesToDelete.map((uri) => test.store.keyOf(uri)));
    expect(await planned(test)).toEqual(['a', 'bc']);
  });

  it('keeps what tags and branches refer to', async () => {
    const test = await createTestTable();
    const { snapshotId } = await append(test, dataFile('a'));
    await test.catalog.commitTable('default', 'traces', {
      requirements: [],
      updates: [{ action: 'set-snapshot-ref', 'ref-name': 'v1', 'snapshot-id': snapshotId, type: 'tag' }],
    });
    for (const name of ['b', 'c']) await append(test, dataFile(name));
    const { metadata, expired } = await expireSnapshots({ ...test, ...table, ...forever });
    expect(expired).toHaveLength(1);
    expect(metadata.snapshots.map((snapshot) => snapshot['snapshot-id'])).toContain(snapshotId);
    const tagged = await planFiles({ metadata, store: test.store, snapshotId });
    expect(tagged.files).toHaveLength(1);
  });

  const tag = (test: TestCatalog, name: string, id: Long, settings: object = {}) =>
    test.catalog.commitTable('default', 'traces', {
      requirements: [],
      updates: [{ action: 'set-snapshot-ref', 'ref-name': name, 'snapshot-id': id, type: 'branch', ...settings }],
    });

  it('keeps what a tag refers to that is created at the same time', async () => {
    const test = await createTestTable();
    const { snapshotId } = await append(test, dataFile('a'));
    await append(test, dataFile('b'));
    let isFirst = true;
    const catalog: Catalog = {
      ...test.catalog,
      async commitTable(...commit) {
        if (isFirst) await tag(test, 'v1', snapshotId);
        isFirst = false;
        return test.catalog.commitTable(...commit);
      },
    };
    const { metadata } = await expireSnapshots({ ...test, catalog, ...table, ...forever });
    expect(metadata.refs.v1!['snapshot-id']).toBe(snapshotId);
    expect(metadata.snapshots).toHaveLength(2);
  });

  it('keeps a staged snapshot for as long as it may still be published', async () => {
    const test = await createTestTable();
    await append(test, dataFile('a'));
    const staged = { files: [dataFile('staged')], summary: { 'wap.id': 'audit' } };
    const { snapshotId, metadata: before } = await appendFiles({ ...test, ...table, ...staged });
    await tag(test, 'main', before.snapshots[0]!['snapshot-id']);
    await append(test, dataFile('b'));
    const stagedMs = before.snapshots[1]!['timestamp-ms'];
    const expire = (stagedOlderThanMs: number) =>
      expireSnapshots({ ...test, ...table, ...forever, retainLast: 2, stagedOlderThanMs });
    expect(await expire(stagedMs)).toMatchObject({ expired: [], filesToDelete: [] });
    const { expired, filesToDelete } = await expire(stagedMs + 1);
    expect(expired).toEqual([snapshotId]);
    expect(names(filesToDelete.filter((file) => file.endsWith('.parquet')))).toEqual(['staged']);
  });

  it('removes a branch or tag that has reached its greatest age', async () => {
    const test = await createTestTable();
    const { snapshotId } = await append(test, dataFile('a'));
    await tag(test, 'old', snapshotId, { 'max-ref-age-ms': 1000 });
    await tag(test, 'young', snapshotId, { 'max-ref-age-ms': 100_000 });
    await append(test, dataFile('b'));
    const expire = async (afterMs: number) =>
      (await expireSnapshots({ ...test, ...table, ...forever, nowMs: Date.now() + afterMs })).metadata;
    expect(Object.keys((await expire(50_000)).refs).sort()).toEqual(['main', 'young']);
    expect((await expire(150_000)).snapshots).toHaveLength(1);
  });

  it('limits the number of snapshots, whatever their times and the settings of branches say', async () => {
    const test = await createTestTable();
    const day = 86_400_000;
    // A machine whose clock is ahead: everybody's snapshots have its time until that has passed.
    await appendFiles({ ...test, ...table, files: [dataFile('ahead')], now: () => Date.now() + 30 * day });
    for (const name of ['b', 'c', 'd', 'e', 'f']) await append(test, dataFile(name));
    const { metadata: before } = await test.catalog.loadTable('default', 'traces');
    expect(new Set(before.snapshots.map((snapshot) => snapshot['timestamp-ms'])).size).toBe(1);
    await tag(test, 'main', before['current-snapshot-id'], { 'min-snapshots-to-keep': 1_000_000 });
    const limits = { olderThanMs: Date.now() - day, retainLast: 2, countMax: 3 };
    const { metadata } = await expireSnapshots({ ...test, ...table, ...limits });
    expect(metadata.snapshots).toEqual(before.snapshots.slice(-3));
  });

  it('names no files to delete if the table does not allow it', async () => {
    const test = await createTestTable({ 'gc.enabled': 'false' });
    for (const name of ['a', 'b']) await append(test, dataFile(name));
    expect(await expireSnapshots({ ...test, ...table, ...forever })).toMatchObject({
      expired: [expect.anything()],
      filesToDelete: [],
    });
  });

  it.each([
    ['nothing has been committed', 0, forever],
    ['all is young', 3, { olderThanMs: 0 }],
    ['all is retained', 3, { ...forever, retainLast: 3 }],
  ])('commits nothing when %s', async (_what, count, options) => {
    const test = await createTestTable();
    for (let i = 0; i < count; i++) await append(test, dataFile(String(i)));
    const { 'metadata-location': location } = await test.catalog.loadTable('default', 'traces');
    const result = await expireSnapshots({ ...test, ...table, ...options });
    expect(result).toMatchObject({ 'metadata-location': location, expired: [], filesToDelete: [] });
  });
});
