import {
  chmodSync,
  existsSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { FlightClient } from '@signaldb/flight';
import { Status } from '@signaldb/grpc';
import { createLocalStore, type ObjectStore, ObjectStoreError } from '@signaldb/object-store';
import { createFaultyStore } from '@signaldb/object-store/testing/faulty-store';
import type { FileOrigins } from './fetch-file.ts';
import { LocalFiles } from './local-files.ts';
import type { StoredSource } from './table-file.ts';

let dir: string;
let store: ObjectStore;
let origins: FileOrigins;
let downloads: string[];
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'local-files-'));
  store = createLocalStore({ dir: join(dir, 'store') });
  downloads = [];
  // Simulates a remote store, whose URIs don't name files on this machine.
  const remote: ObjectStore = {
    ...store,
    uri: (key) => `s3://bucket/${key}`,
    keyOf: (uri) => uri.slice('s3://bucket/'.length),
    download: (key, path, options) => {
      downloads.push(key);
      return store.download(key, path, options);
    },
  };
  const client = {
    location: 'grpc://elsewhere',
    async *doAction({ body }: { body: Uint8Array }) {
      const { name } = JSON.parse(Buffer.from(body).toString());
      yield Buffer.from('part 1 of ');
      yield Buffer.from(name);
    },
  } as unknown as FlightClient;
  origins = { store: remote, clients: { get: () => client } };
});
afterEach(() => rmSync(dir, { recursive: true }));

const open = (bytesMax = 1000): LocalFiles => new LocalFiles({ dir: join(dir, 'cache'), origins, bytesMax });
const object = (key: string): StoredSource => ({ kind: 'object', uri: `s3://bucket/${key}` });
const put = (key: string, bytes = 100): Promise<void> => store.put(key, Buffer.alloc(bytes, key));
async function copiesAreOnDisk(folder: string): Promise<void> {
  const copies = readdirSync(folder).filter((name) => name.startsWith('c-'));
  while (copies.some((name) => (statSync(join(folder, name)).mode & 0o222) !== 0)) await sleep(1);
}

describe('LocalFiles', () => {
  it('fetches a file once, however many ask, into the directory of the tenant', async () => {
    await put('t/a');
    const files = open();
    const pins = await Promise.all([1, 2, 3].map(() => files.pin('t1', object('t/a'), 100)));
    expect(downloads).toEqual(['t/a']);
    expect(new Set(pins.map(({ path }) => path)).size).toBe(1);
    expect(pins[0]!.path.startsWith(`${files.folderOf('t1')}/`)).toBe(true);
    expect(readFileSync(pins[0]!.path)).toHaveLength(100);
    await files.pin('t2', object('t/a'), 100);
    expect([files.bytes, files.count, files.hits, files.fetches]).toEqual([200, 2, 2, 2]);
  });

  it('drops the least recently used, but nothing in use', async () => {
    for (const key of ['a', 'b', 'c', 'd']) await put(key);
    const files = open(300);
    const a = await files.pin('t', object('a'), 100);
    (await files.pin('t', object('b'), 100)).release();
    (await files.pin('t', object('c'), 100)).release();
    (await files.pin('t', object('b'), 100)).release();
    await files.pin('t', object('d'), 100);
    downloads.length = 0;
    await files.pin('t', object('a'), 100);
    await files.pin('t', object('b'), 100);
    expect(downloads).toEqual([]);
    a.release();
    a.release();
    await expect(files.pin('t', object('c'), 100)).rejects.toMatchObject({
      details: expect.stringContaining('querier.cacheBytesMax'),
    });
  });

  it('takes over the files of an earlier process, and clears what it left half', async () => {
    await put('a');
    const before = open();
    (await before.pin('t', object('a'), 100)).release();
    const folder = before.folderOf('t');
    await copiesAreOnDisk(folder);
    writeFileSync(join(folder, 'c-x.parquet.part'), 'half');
    writeFileSync(join(folder, 'c-y.parquet'), ''); // emptied by a power failure
    writeFileSync(join(folder, 'h-1.parquet'), 'hot');
    mkdirSync(join(dir, 'cache', 'empty'));
    const after = open();
    expect([after.bytes, after.count]).toEqual([100, 1]);
    expect(readdirSync(folder)).toHaveLength(1);
    await after.pin('t', object('a'), 100);
    expect(downloads).toEqual(['a']);
    expect(open(50).count).toBe(0);
  });

  it('copies what lies on the same machine, so that it outlives its owner’s deletion', async () => {
    const path = join(dir, '1.parquet');
    writeFileSync(path, 'hot rows');
    const source: StoredSource = { kind: 'hot', name: '1.parquet', path, location: 'grpc://elsewhere' };
    const pinned = await open().pin('t', source, 8);
    expect(statSync(path).nlink).toBe(1);
    rmSync(path);
    expect(readFileSync(pinned.path, 'utf8')).toBe('hot rows');
  });

  it('has nothing in the directory of a tenant through which a stored file could be changed', async () => {
    const local = createLocalStore({ dir: join(dir, 'store') });
    await local.put('t/a.parquet', Buffer.from('stored'));
    const files = new LocalFiles({ dir: join(dir, 'cache'), origins: { ...origins, store: local }, bytesMax: 1000 });
    const hot = join(dir, '1.parquet');
    writeFileSync(hot, 'stored');
    const sources: readonly StoredSource[] = [
      { kind: 'object', uri: local.uri('t/a.parquet') },
      { kind: 'hot', name: '1.parquet', path: hot, location: 'grpc://elsewhere' },
    ];
    for (const source of sources) await files.pin('t', source, 6);
    const inFolder = readdirSync(files.folderOf('t')).map((name) => join(files.folderOf('t'), name));
    expect(inFolder).toHaveLength(2);
    await copiesAreOnDisk(files.folderOf('t'));
    for (const path of inFolder) {
      chmodSync(path, 0o600);
      writeFileSync(path, 'forged');
    }
    expect(readFileSync(hot, 'utf8')).toBe('stored');
    expect(Buffer.from(await local.get('t/a.parquet')).toString()).toBe('stored');
  });

  it('drops links that an earlier version left in the directory of a tenant', async () => {
    const folder = open().folderOf('t');
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(dir, 'stored'), 'stored');
    linkSync(join(dir, 'stored'), join(folder, 'c-1.parquet'));
    expect(open().count).toBe(0);
    expect(readdirSync(folder)).toEqual([]);
  });

  it('fetches hot files of other machines from their writer', async () => {
    const source: StoredSource = {
      kind: 'hot',
      name: '2.parquet',
      path: '/not/here/2.parquet',
      location: 'grpc://elsewhere',
    };
    expect(readFileSync((await open().pin('t', source, 8)).path, 'utf8')).toBe('part 1 of 2.parquet');
  });

  it('forgets a fetch that failed', async () => {
    const files = open();
    await expect(files.pin('t', object('later'), 100)).rejects.toMatchObject({ code: 'NOT_FOUND' });
    expect([files.bytes, files.count]).toEqual([0, 0]);
    await put('later');
    expect(existsSync((await files.pin('t', object('later'), 100)).path)).toBe(true);
  });

  it('makes room on a full disk with copies that no query uses, and says so where that isn’t enough', async () => {
    for (const key of ['a', 'b', 'c']) await put(key);
    const copies = new Set<string>();
    const full: ObjectStore = {
      ...origins.store,
      async download(key, path, options) {
        if ([...copies].filter((copy) => existsSync(copy)).length === 2)
          throw new ObjectStoreError('NO_SPACE', 'cannot get it: ENOSPC');
        copies.add(path);
        return origins.store.download(key, path, options);
      },
    };
    const files = new LocalFiles({ dir: join(dir, 'cache'), origins: { ...origins, store: full }, bytesMax: 1000 });
    await files.pin('t', object('a'), 100);
    const b = await files.pin('t', object('b'), 100);
    await expect(files.pin('t', object('c'), 100)).rejects.toMatchObject({
      code: Status.UNAVAILABLE,
      details: expect.stringContaining('the disk of the querier is full'),
    });
    b.release();
    await files.pin('t', object('c'), 100);
    expect([files.bytes, files.count]).toEqual([200, 2]);
  });

  it('passes failures of the store on', async () => {
    await put('a');
    const faulty = createFaultyStore(origins.store);
    faulty.fail('refuse', { operations: ['download'] });
    const files = new LocalFiles({ dir: join(dir, 'cache'), origins: { ...origins, store: faulty }, bytesMax: 1000 });
    await expect(files.pin('t', object('a'), 100)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    faulty.heal();
    await expect(files.pin('t', object('a'), 100)).resolves.toBeDefined();
  });
});

it('deletes the copies of files that are gone, but not while a query uses them', async () => {
  const files = open();
  const pin = async (key: string) => {
    await put(key);
    return files.pin('shop', object(key), 100);
  };
  const [gone, used, other] = [await pin('gone-1'), await pin('gone-2'), await pin('other')];
  gone.release();
  other.release();
  files.forget((id) => id.startsWith('s3://bucket/gone'));
  expect(files.bytes).toBe(200);
  while (existsSync(gone.path)) await sleep(1);
  expect([used, other].map(({ path }) => existsSync(path))).toEqual([true, true]);
});

it('fetches a copy again only after the former one is deleted', async () => {
  const keys = Array.from({ length: 30 }, (_, i) => `file-${i}`);
  await Promise.all(keys.map((key) => put(key, 10)));
  const wereThere: boolean[] = [];
  const download: ObjectStore['download'] = (key, path) => {
    wereThere.push(existsSync(path));
    return store.download(key, path);
  };
  origins = { ...origins, store: { ...origins.store, download } };
  const files = open();
  for (const key of keys) (await files.pin('t', object(key), 10)).release();
  for (const key of keys) {
    files.forget((id) => id === `s3://bucket/${key}`);
    expect(existsSync((await files.pin('t', object(key), 10)).path)).toBe(true);
  }
  expect(wereThere).toEqual(Array(60).fill(false));
});

it('keeps only files in use while the disk is short of space', async () => {
  const files = open();
  await Promise.all([put('a'), put('b')]);
  (await files.pin('t', object('a'), 100)).release();
  const used = await files.pin('t', object('b'), 100);
  await files.fitDisk({ freeBytes: 400, pressure: 'low' });
  expect([files.count, files.usableBytes]).toEqual([1, 300]);
  used.release();
  expect(files.count).toBe(0);
  await files.purge('t');
});

it('lets only files in use exceed the size that is kept', async () => {
  const files = new LocalFiles({ dir: join(dir, 'cache'), origins, bytesMax: 200, keptBytesMax: 100 });
  await Promise.all([put('a'), put('b')]);
  const used = await Promise.all(['a', 'b'].map((key) => files.pin('t', object(key), 100)));
  expect(files.bytes).toBe(200);
  for (const file of used) file.release();
  expect(files.bytes).toBe(100);
  await files.purge('t');
});
