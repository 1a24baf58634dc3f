import { mkdir, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Client } from 'minio';
import { azureClient } from './azure/azure-client.ts';
import { parseAzureUrl } from './azure/azure-url.ts';
import { createLocalStore } from './local-store.ts';
import type { ListOptions, ObjectStore } from './object-store.ts';
import { openStore } from './open-store.ts';
import { createS3Store } from './s3-store.ts';
import { type Azurite, startAzurite } from './testing/azurite.ts';
import { installedS3Servers, type RunningS3Server, s3ServerKeys } from './testing/s3-servers.ts';

const servers = installedS3Servers();
const hasMinio = servers.some(({ name }) => name === 'MinIO');
const running = new Map<string, RunningS3Server>();

let dir: string;
let azurite: Azurite | undefined;
beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), 'objects-'));
  for (const { name, start } of servers) running.set(name, await start(join(dir, name)));
  if (process.env.AZURITE) azurite = await startAzurite(process.env.AZURITE, dir);
}, 300_000);
afterAll(async () => {
  await azurite?.[Symbol.asyncDispose]();
  for (const server of running.values()) await server.stop();
  await rm(dir, { recursive: true, force: true });
});

const endpointOf = (server: string) => running.get(server)!.endpoint;
// SeaweedFS may take long for a bucket's first object. An attempt that was given up could then overwrite a later one.
const defaults = { bucket: 'test', ...s3ServerKeys, createBucket: true, silenceMsMax: 120_000 };
const s3 = (options = {}, server = 'MinIO') => createS3Store({ endpoint: endpointOf(server), ...defaults, ...options });

async function keysIn(store: ObjectStore, prefix: string, options?: ListOptions): Promise<string[]> {
  const found: string[] = [];
  for await (const { key } of store.list(prefix, options)) found.push(key);
  return found;
}

const stores: [string, () => ObjectStore][] = [
  ['a local directory', () => createLocalStore({ dir: join(dir, 'local') })],
  ...servers.flatMap(({ name }): [string, () => ObjectStore][] => [
    [name, () => s3({}, name)],
    [`${name} under a prefix`, () => s3({ prefix: 'deep/er' }, name)],
  ]),
];
if (process.env.AZURITE)
  stores.push(
    ['Azurite', () => openStore(azurite!.url, azurite)],
    ['Azurite under a prefix, in blocks', () => openStore(`${azurite!.url}/deep/er`, { ...azurite, partBytesMax: 4 })],
  );

if (process.env.AZURITE)
  it('works on Azurite with a SAS token, and deletes a blob that has a snapshot', async () => {
    const { url, endpoint } = azurite!;
    const container = await azureClient(parseAzureUrl(url)!, azurite!)();
    const permissions = (await import('@azure/storage-blob')).ContainerSASPermissions.parse('rcwdl');
    const signed = await container.generateSasUrl({ permissions, expiresOn: new Date(Date.now() + 3_600_000) });
    const store = openStore(url, { endpoint, secretKey: new URL(signed).search });
    await store.ready();
    await store.put('signed', Buffer.from('x'));
    await container.getBlobClient('signed').createSnapshot();
    expect(await keysIn(store, '')).toEqual(['signed']);
    await store.delete(['signed']);
    expect(await keysIn(store, '')).toEqual([]);
  });

describe.each(stores)('an object store: %s', (name, create) => {
  const isSeaweedFs = name.startsWith('SeaweedFS');
  let store: ObjectStore;
  beforeAll(async () => {
    store = create();
    await store.ready();
  });
  afterAll(() => store.close());
  const text = async (key: string) => Buffer.from(await store.get(key)).toString();
  const keys = (prefix: string) => keysIn(store, prefix);

  it('gives back what was put, and the newest of it', async () => {
    const beforeMs = Date.now();
    await store.put('a/b/c.txt', Buffer.from('one'));
    await store.put('a/b/c.txt', Buffer.from('second'));
    expect(await text('a/b/c.txt')).toBe('second');
    const { key, size, modified } = await store.stat('a/b/c.txt');
    expect([key, size]).toEqual(['a/b/c.txt', 6]);
    // S3 states whole seconds, and the clock of a file system lags a little.
    expect(modified.getTime()).toBeGreaterThan(beforeMs - 2000);
    expect(modified.getTime()).toBeLessThan(Date.now() + 2000);
  });

  it('takes nothing at all, odd names, and a file', async () => {
    await store.put('empty', new Uint8Array(0));
    expect((await store.get('empty')).length).toBe(0);
    for (const key of ['with space', 'ünïcödé/日本', 'a+b=c&d%20e', 'quote\'"<>*', 'x'.repeat(255)]) {
      await store.put(key, Buffer.from(key));
      expect(await text(key)).toBe(key);
      expect(store.keyOf(store.uri(key))).toBe(key);
    }
    await writeFile(join(dir, 'file'), 'from a file');
    await store.put('file', { path: join(dir, 'file') });
    expect(await text('file')).toBe('from a file');
  });

  it('keeps a part of a larger buffer to itself', async () => {
    await store.put('part', Buffer.from('xxpartxx').subarray(2, 6));
    expect(await text('part')).toBe('part');
  });

  it('reads ranges', async () => {
    await store.put('digits', Buffer.from('0123456789'));
    const range = async (offset: number, length: number) =>
      Buffer.from(await store.get('digits', { range: { offset, length } })).toString();
    expect([await range(0, 4), await range(4, 2), await range(8, 100), await range(9, 1)]).toEqual([
      '0123',
      '45',
      '89',
      '9',
    ]);
    for (const bad of [
      { offset: 10, length: 1 },
      { offset: -1, length: 1 },
      { offset: 0, length: 0 },
    ]) {
      await expect(store.get('digits', { range: bad })).rejects.toMatchObject({ code: 'INVALID_RANGE' });
    }
  });

  it('downloads into a file, whole or not at all', async () => {
    const folder = await mkdtemp(join(dir, 'download-'));
    await store.put('big', Buffer.alloc(3_000_000, 'abc'));
    await store.download('big', join(folder, 'big'));
    expect((await readFile(join(folder, 'big'))).equals(Buffer.alloc(3_000_000, 'abc'))).toBe(true);
    await expect(store.download('missing', join(folder, 'missing'))).rejects.toMatchObject({ code: 'NOT_FOUND' });
    expect(await readdir(folder)).toEqual(['big']);
  });

  it('lets one of many be first', async () => {
    // SeaweedFS lets one conditional write of a key through each second.
    const writers = Array.from({ length: isSeaweedFs ? 4 : 20 }, (_, i) =>
      store.putIfAbsent('claims/x', Buffer.from(`${i}`)),
    );
    const won = (await Promise.all(writers)).flatMap((first, i) => (first ? [i] : []));
    expect(won).toHaveLength(1);
    expect(await text('claims/x')).toBe(String(won[0]));
    expect(await store.putIfAbsent('claims/x', Buffer.from('late'))).toBe(false);
  });

  it('lists by any prefix, in the order of bytes', async () => {
    for (const key of ['l/b', 'l/a/2', 'l/a/1', 'l/a-b', 'l/a.b', 'l/B', 'm/x']) await store.put(key, Buffer.from(key));
    const withA = isSeaweedFs ? ['l/a/1', 'l/a/2', 'l/a-b', 'l/a.b'] : ['l/a-b', 'l/a.b', 'l/a/1', 'l/a/2'];
    expect(await keys('l/')).toEqual(['l/B', ...withA, 'l/b']);
    expect(await keys('l/a')).toEqual(withA);
    expect(await keys('l/a/')).toEqual(['l/a/1', 'l/a/2']);
    expect(await keys('nothing/')).toEqual([]);
    expect(await keys('')).toContain('m/x');
  });

  it('deletes no object and no new upload as abandoned', async () => {
    await store.put('kept/object', Buffer.from('x'));
    expect(await store.deleteAbandonedUploads(new Date(0))).toBe(0);
    expect(await text('kept/object')).toBe('x');
  });

  it('deletes, also what is not there', async () => {
    await store.put('gone/1', Buffer.from('1'));
    await store.put('gone/2', Buffer.from('2'));
    await store.delete(['gone/1', 'gone/2', 'gone/3']);
    await store.delete([]);
    expect(await keys('gone/')).toEqual([]);
    await expect(store.get('gone/1')).rejects.toMatchObject({ code: 'NOT_FOUND' });
    await expect(store.stat('gone/1')).rejects.toMatchObject({
      code: 'NOT_FOUND',
      message: expect.stringContaining('gone/1'),
    });
  });

  it.each([
    '',
    '/a',
    'a/',
    'a//b',
    'a/../b',
    '..',
    '.',
    '.tmp/x',
    'a\\b',
    'a\nb',
    'x'.repeat(256),
    `${'x/'.repeat(600)}x`,
  ])('rejects the key %j', async (key) => {
    for (const call of [() => store.put(key, Buffer.alloc(0)), () => store.get(key), () => store.stat(key)]) {
      await expect(async () => call()).rejects.toMatchObject({ code: 'INVALID_KEY' });
    }
  });

  it.each(['../x', '/etc', 'a/../b', '.tmp'])('refuses to list %j', async (prefix) => {
    await expect(keys(prefix)).rejects.toMatchObject({ code: 'INVALID_KEY' });
  });

  it('knows its own URIs alone', () => {
    for (const uri of ['file:///etc/passwd', 's3://other/a', 'a/b', `${store.uri('x')}/../../y`]) {
      expect(() => store.keyOf(uri)).toThrow(expect.objectContaining({ code: 'INVALID_KEY' }));
    }
  });

  it('does nothing for a caller that has gone', async () => {
    const gone = AbortSignal.abort(new Error('gone'));
    await expect(store.put('never', Buffer.from('x'), { signal: gone })).rejects.toThrow('gone');
    await expect(store.get('digits', { signal: gone })).rejects.toThrow('gone');
    await expect(store.stat('never')).rejects.toMatchObject({ code: 'NOT_FOUND' });
  });
});

for (const { name } of servers)
  describe(`${name} alone`, () => {
    const otherClient = () =>
      new Client({
        endPoint: '127.0.0.1',
        port: Number(new URL(endpointOf(name)).port),
        useSSL: false,
        ...s3ServerKeys,
      });

    it('hides the directory markers of other programs, and deletes them with their directory', async () => {
      const store = s3({ prefix: 'marked' }, name);
      await store.ready();
      for (const marker of ['', 't/', 't/data/', 't/empty/'])
        await otherClient().putObject('test', `marked/${marker}`, '');
      await store.put('t/data/a', Buffer.from('a'));
      await store.put('t2/b', Buffer.from('b'));
      const keys = (prefix: string, options?: ListOptions) => keysIn(store, prefix, options);
      expect(await keys('')).toEqual(['t/data/a', 't2/b']);
      const all = await keys('t/', { includeForeign: true });
      expect(all).toEqual(expect.arrayContaining(['t/data/a', 't/empty/']));
      await store.delete(all);
      expect(await keys('', { includeForeign: true })).toEqual(['t2/b']);
      await expect(store.delete(['t/../../outside'])).rejects.toMatchObject({ code: 'INVALID_KEY' });
      await store.close();
    });

    it('stores files in a bucket with Object Lock', async () => {
      await otherClient().makeBucket('locked', 'us-east-1', { ObjectLocking: true });
      await otherClient().setObjectLockConfig('locked', { mode: 'GOVERNANCE', unit: 'Days', validity: 1 });
      const store = s3({ bucket: 'locked', partBytesMax: 5 * 2 ** 20 }, name);
      await writeFile(join(dir, 'locked'), Buffer.alloc(6 * 2 ** 20));
      await store.put('large', { path: join(dir, 'locked') });
      expect(await store.putIfAbsent('small', Buffer.from('x'))).toBe(true);
      await store.delete(['large']);
      expect(await keysIn(store, '')).toEqual(['small']);
      await store.close();
    });

    it('sends a file in parts', async () => {
      const store = s3({ partBytesMax: 5 * 2 ** 20 }, name);
      await store.ready();
      const bytes = Buffer.alloc(12 * 2 ** 20, 'parts');
      await writeFile(join(dir, 'large'), bytes);
      await store.put('large', { path: join(dir, 'large') });
      expect(Buffer.from(await store.get('large')).equals(bytes)).toBe(true);
      await store.close();
    });

    it.each([
      [{ secretKey: 'wrong' }, 'ACCESS_DENIED'],
      [{ accessKey: 'nobody' }, 'ACCESS_DENIED'],
      [{ bucket: 'missing', createBucket: false }, 'NOT_FOUND'],
    ])('is not ready with %o', async (options, code) => {
      const store = s3(options, name);
      await expect(store.ready()).rejects.toMatchObject({ code });
      await store.close();
    });
  });

describe('a local directory alone', () => {
  it('leaves no temporary files, and shows none', async () => {
    const store = createLocalStore({ dir: join(dir, 'clean') });
    await store.put('a', Buffer.from('a'));
    await store.putIfAbsent('a', Buffer.from('b'));
    await expect(store.put('b', { path: join(dir, 'no such file') })).rejects.toMatchObject({ code: 'NOT_FOUND' });
    expect(await readdir(join(dir, 'clean', '.tmp'))).toEqual([]);
    const found = [];
    for await (const { key } of store.list('')) found.push(key);
    expect(found).toEqual(['a']);
  });

  it('keeps no empty directories, also while others write there', async () => {
    const folder = join(dir, 'empty');
    const store = createLocalStore({ dir: folder, fsync: false });
    const key = (i: number) => `a/hour=${i % 2}/${i}`;
    await Promise.all(
      Array.from({ length: 200 }, async (_, i) => {
        await store.put(key(i), Buffer.from('x'));
        await store.delete([key(i)]);
      }),
    );
    expect((await readdir(folder)).filter((name) => !name.startsWith('.'))).toEqual([]);
  });

  it('is unavailable while its directory is unavailable, and finds everything when it is back', async () => {
    const folder = join(dir, 'mounted');
    const store = createLocalStore({ dir: folder });
    await store.put('a', Buffer.from('a'));
    await rename(folder, `${folder}-away`);
    const away = { code: 'UNAVAILABLE', message: expect.stringContaining('has disappeared') };
    await expect(store.get('a')).rejects.toMatchObject(away);
    await expect(store.stat('a')).rejects.toMatchObject(away);
    await expect(store.put('b', Buffer.from('b'))).rejects.toMatchObject(away);
    await expect(store.putIfAbsent('a', Buffer.from('b'))).rejects.toMatchObject(away);
    await expect(store.ready()).rejects.toMatchObject(away);
    await expect(store.list('')[Symbol.asyncIterator]().next()).rejects.toMatchObject(away);
    await rename(`${folder}-away`, folder);
    await store.ready();
    expect(Buffer.from(await store.get('a')).toString()).toBe('a');
    await expect(store.get('b')).rejects.toMatchObject({ code: 'NOT_FOUND' });
  });

  it('is not ready where a file stands in its way', async () => {
    await mkdir(join(dir, 'blocked'));
    await writeFile(join(dir, 'blocked', 'x'), '');
    await expect(createLocalStore({ dir: join(dir, 'blocked', 'x') }).ready()).rejects.toMatchObject({
      name: 'ObjectStoreError',
    });
  });
});

it.each(['plain', 'c#', 'what?', 'a b%20c'])(
  'a local directory named "%s" has URIs that name its files to every reader',
  (name) => {
    const store = createLocalStore({ dir: `/srv/${name}` });
    const uri = store.uri('default/a.parquet');
    // As PyIceberg takes a location: without a scheme as a path, else as a URI whose query and fragment are left out.
    const path = uri.startsWith('/') ? uri : uri.replace('file://', '').replace(/[?#].*/, '');
    expect(path).toBe(`/srv/${name}/default/a.parquet`);
    expect([uri, `file:///srv/${name}/default/a.parquet`].map(store.keyOf)).toEqual(Array(2).fill('default/a.parquet'));
  },
);

(hasMinio ? it : it.skip)('signs what reads objects, for clients without keys', async () => {
  const endpoint = endpointOf('MinIO');
  const store = s3({ prefix: 'signed' });
  await store.ready();
  const read = async (uri: string) => {
    const signed = await store.signer!.signRead({ method: 'GET', uri, headers: {} }, 'a/');
    const headers = Object.entries(signed.headers).map(([name, values]) => [name, values.join()] as [string, string]);
    expect((await fetch(uri)).status).toBe(403);
    return (await fetch(signed.uri, { headers })).text();
  };
  const keys = ['a/with space', "a/ünï+b=c&d%20e'(*)!"];
  for (const key of keys) {
    await store.put(key, Buffer.from(key));
    expect(await read(`${endpoint}/test/signed/${key.split('/').map(encodeURIComponent).join('/')}`)).toBe(key);
  }
  expect(await read(`${endpoint}/test?list-type=2&prefix=signed%2Fa%2F`)).toContain('<Key>signed/a/with space</Key>');
  await store.close();
});

const roles = ['any', 'arn:aws:iam::123456789012:role/any'];
(hasMinio ? it : it.skip).each(roles)(
  'gives clients keys of the role %s that reach one directory, to read or to write',
  async (clientRole) => {
    const store = s3({ prefix: 'keys', clientRole });
    await store.ready();
    for (const key of ['a/t/x', 'a/t2/x', 'b/t/x']) await store.put(key, Buffer.from(key));
    const storeFor = async (write: boolean) => {
      const { accessKey, secretKey, sessionToken } = await store.signer!.issueKeys!(store.uri('a/t'), 'a/', { write });
      return s3({ prefix: 'keys', createBucket: false, accessKey, secretKey, sessionToken });
    };
    const [reader, writer] = [await storeFor(false), await storeFor(true)];
    const denied = { code: 'ACCESS_DENIED' };
    expect(Buffer.from(await reader.get('a/t/x')).toString()).toBe('a/t/x');
    for await (const { key } of reader.list('a/t/')) expect(key).toBe('a/t/x');
    await expect(reader.put('a/t/y', Buffer.from('y'))).rejects.toMatchObject(denied);
    await writer.put('a/t/y', Buffer.from('y'));
    await writer.delete(['a/t/y']);
    for (const key of ['a/t2/x', 'b/t/x']) {
      await expect(reader.get(key)).rejects.toMatchObject(denied);
      await expect(writer.put(key, Buffer.from('new'))).rejects.toMatchObject(denied);
    }
    for (const each of [reader, writer, store]) await each.close();
  },
);
