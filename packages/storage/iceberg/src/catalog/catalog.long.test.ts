import { describe, expect, it } from '@jest/globals';
import { continuePurges, createCatalog, createRestCatalogRoutes } from '@signaldb/iceberg-catalog';
import { createMemoryPointers } from '@signaldb/iceberg-catalog/testing/memory-pointers';
import { catalogErrorStatus } from '../catalog-error.ts';
import type { TableUpdate } from '../metadata/metadata-updates.ts';
import type { IcebergSchema } from '../schema/schema.ts';
import { createTestCatalog, type TestCatalog, tracesSchema } from '../testing/fixtures.ts';
import { createMemoryStore, type MemoryStore } from '../testing/memory-store.ts';
import type { Catalog, CreateTableRequest } from './catalog.ts';
import { newTableRequest } from './new-table.ts';
import { createRestCatalogClient } from './rest-client.ts';

/** A client whose requests go to the routes without a network. */
function overRest(catalog: Catalog): Catalog {
  const routes = createRestCatalogRoutes(catalog);
  const send = async (input: string | URL | Request, init?: RequestInit) => {
    const url = new URL(String(input));
    const body = init?.body as string | undefined;
    const headers = Object.fromEntries(new Headers(init?.headers));
    const request = { method: init?.method ?? 'GET', path: url.pathname, query: url.searchParams, headers, body };
    const response = await routes(request);
    return new Response(response.body === '' ? null : response.body, response);
  };
  return createRestCatalogClient({ uri: 'http://catalog', fetch: send as typeof fetch });
}

const schema: IcebergSchema = {
  type: 'struct',
  'schema-id': 7,
  fields: [
    { id: 10, name: 'id', required: true, type: 'long' },
    {
      id: 20,
      name: 'tags',
      required: false,
      type: { type: 'list', 'element-id': 21, element: 'string', 'element-required': false },
    },
    { id: 30, name: 'day', required: false, type: 'date' },
  ],
};
const request: CreateTableRequest = {
  name: 't',
  schema,
  'partition-spec': { 'spec-id': 0, fields: [{ 'field-id': 1, 'source-id': 30, name: 'day', transform: 'identity' }] },
  'write-order': {
    'order-id': 9,
    fields: [{ 'source-id': 10, transform: 'identity', direction: 'asc', 'null-order': 'nulls-first' }],
  },
  properties: { owner: 'me' },
};

/** What belongs to tables: beside that, the store has the times at which tables were dropped. */
const tableObjects = (store: MemoryStore) => [...store.objects.keys()].filter((key) => !key.startsWith('dropped/'));

/** All that is left of a purged table. */
const uuidNote = expect.stringMatching(/^dropped\/default\/uuid-/);

const failsWith = (code: keyof typeof catalogErrorStatus) => ({
  name: 'CatalogError',
  code,
  status: catalogErrorStatus[code],
});

describe.each([
  ['the catalog itself', (catalog: Catalog) => catalog],
  ['the catalog over REST', overRest],
])('%s', (_name, wrap) => {
  const setUp = async (): Promise<TestCatalog> => {
    const test = await createTestCatalog();
    return { ...test, catalog: wrap(test.catalog) };
  };

  it('keeps namespaces with properties', async () => {
    const { catalog, store } = await setUp();
    await catalog.createNamespace('team-a', { owner: 'a', old: '1' });
    expect(await catalog.listNamespaces()).toEqual(['default', 'team-a']);
    const change = { removals: ['old', 'none'], updates: { owner: 'b' } };
    const result = await catalog.updateNamespaceProperties('team-a', change);
    expect(result).toEqual({ updated: ['owner'], removed: ['old'], missing: ['none'] });
    const properties = { owner: 'b', location: store.uri('team-a') };
    expect(await catalog.loadNamespace('team-a')).toEqual(properties);
    for (const [location, shown] of [
      ['s3://former/team-a', properties.location],
      [store.uri('team-a/sales'), store.uri('team-a/sales')],
    ] as const) {
      await catalog.updateNamespaceProperties('team-a', { updates: { location } });
      expect(await catalog.loadNamespace('team-a')).toEqual({ ...properties, location: shown });
    }
    await catalog.dropNamespace('team-a');
    expect(await catalog.namespaceExists('team-a')).toBe(false);
  });

  it.each([
    ['an existing namespace', 'AlreadyExistsException', (c: Catalog) => c.createNamespace('default')],
    ['a namespace of dots', 'BadRequestException', (c: Catalog) => c.createNamespace('..')],
    [
      'a namespace with very large properties',
      'BadRequestException',
      (c: Catalog) => c.createNamespace('large', { text: 'x'.repeat(70_000) }),
    ],
    [
      'very large properties for a namespace',
      'BadRequestException',
      (c: Catalog) => c.updateNamespaceProperties('default', { updates: { text: 'x'.repeat(70_000) } }),
    ],
    ['a namespace with a slash', 'BadRequestException', (c: Catalog) => c.createNamespace('a/b')],
    ['a missing namespace', 'NoSuchNamespaceException', (c: Catalog) => c.loadNamespace('none')],
    ['dropping a missing namespace', 'NoSuchNamespaceException', (c: Catalog) => c.dropNamespace('none')],
    ['tables of a missing namespace', 'NoSuchNamespaceException', (c: Catalog) => c.listTables('none')],
    [
      'setting what is removed',
      'UnprocessableEntityException',
      (c: Catalog) => c.updateNamespaceProperties('default', { removals: ['a'], updates: { a: '1' } }),
    ],
    ['a missing table', 'NoSuchTableException', (c: Catalog) => c.loadTable('default', 'none')],
    ['dropping a missing table', 'NoSuchTableException', (c: Catalog) => c.dropTable('default', 'none')],
    [
      'renaming a missing table',
      'NoSuchTableException',
      (c: Catalog) => c.renameTable({ namespace: 'default', name: 'none' }, { namespace: 'default', name: 'x' }),
    ],
    ['a table in a missing namespace', 'NoSuchNamespaceException', (c: Catalog) => c.createTable('none', request)],
    [
      'a table without a name',
      'BadRequestException',
      (c: Catalog) => c.createTable('default', { ...request, name: '' }),
    ],
    [
      'a table whose name is a part of paths',
      'BadRequestException',
      (c: Catalog) => c.createTable('default', { ...request, name: '..' }),
    ],
    [
      'a table outside of its directory',
      'ForbiddenException',
      (c: Catalog) => c.createTable('default', { ...request, location: 'memory://warehouse/other/t' }),
    ],
    [
      'a table in another store',
      'ForbiddenException',
      (c: Catalog) => c.createTable('default', { ...request, location: 's3://other/default/t' }),
    ],
    [
      'a table of version 4',
      'BadRequestException',
      (c: Catalog) => c.createTable('default', { ...request, properties: { 'format-version': '4' } }),
    ],
    [
      'a schema with an unknown type',
      'BadRequestException',
      (c: Catalog) =>
        c.createTable('default', {
          ...request,
          schema: { ...schema, fields: [{ id: 1, name: 'a', required: false, type: 'variant' }] },
        }),
    ],
    [
      'a schema with an id twice',
      'BadRequestException',
      (c: Catalog) =>
        c.createTable('default', { ...request, schema: { ...schema, fields: [schema.fields[0]!, schema.fields[0]!] } }),
    ],
    [
      'a spec over a missing column',
      'BadRequestException',
      (c: Catalog) =>
        c.createTable('default', {
          ...request,
          'partition-spec': {
            'spec-id': 0,
            fields: [{ 'field-id': 1, 'source-id': 99, name: 'x', transform: 'hour' }],
          },
        }),
    ],
    [
      'a transform of the wrong type',
      'ValidationException',
      (c: Catalog) =>
        c.createTable('default', {
          ...request,
          'partition-spec': {
            'spec-id': 0,
            fields: [{ 'field-id': 1, 'source-id': 10, name: 'x', transform: 'hour' }],
          },
        }),
    ],
    [
      'registering a missing file',
      'NoSuchTableException',
      (c: Catalog) => c.registerTable('default', 'r', 'memory://warehouse/default/r/metadata/1.json'),
    ],
  ] as const)('rejects %s with %s', async (_what, code, act) => {
    const { catalog } = await setUp();
    await expect(act(catalog)).rejects.toMatchObject(failsWith(code));
  });

  it('creates a table with ids of its own', async () => {
    const { catalog, store } = await setUp();
    const { 'metadata-location': location, metadata } = await catalog.createTable('default', request);
    expect(location).toMatch(
      /^memory:\/\/warehouse\/default\/t-[0-9a-f]{8}\/metadata\/00000-[0-9a-f-]{36}\.metadata\.json$/,
    );
    expect([...store.objects.keys()].map((key) => store.uri(key))).toEqual([location]);
    expect(metadata).toMatchObject({
      'format-version': 2,
      'last-column-id': 4,
      'current-schema-id': 0,
      schemas: [
        {
          'schema-id': 0,
          fields: [
            { id: 1, name: 'id' },
            { id: 2, type: { 'element-id': 4 } },
            { id: 3, name: 'day' },
          ],
        },
      ],
      'partition-specs': [{ 'spec-id': 0, fields: [{ 'field-id': 1000, 'source-id': 3 }] }],
      'last-partition-id': 1000,
      'sort-orders': [{ 'order-id': 1, fields: [{ 'source-id': 1 }] }],
      'default-sort-order-id': 1,
      'current-snapshot-id': -1,
      properties: { owner: 'me' },
    });
    expect(await catalog.loadTable('default', 't')).toMatchObject({ 'metadata-location': location, metadata });
    expect(await catalog.listTables('default')).toEqual(['t']);
    await expect(catalog.createTable('default', request)).rejects.toMatchObject(failsWith('AlreadyExistsException'));
    await expect(catalog.dropNamespace('default')).rejects.toMatchObject(failsWith('NamespaceNotEmptyException'));
  });

  it('stages a table and creates it by a commit', async () => {
    const { catalog, store } = await setUp();
    const { metadata } = await catalog.createTable('default', { ...request, 'stage-create': true });
    expect(tableObjects(store)).toHaveLength(0);
    expect(await catalog.tableExists('default', 't')).toBe(false);
    const updates: TableUpdate[] = [
      { action: 'assign-uuid', uuid: metadata['table-uuid'] },
      { action: 'upgrade-format-version', 'format-version': 2 },
      { action: 'add-schema', schema: metadata.schemas[0]!, 'last-column-id': 4 },
      { action: 'set-current-schema', 'schema-id': -1 },
      { action: 'add-spec', spec: metadata['partition-specs'][0]! },
      { action: 'set-default-spec', 'spec-id': -1 },
      { action: 'add-sort-order', 'sort-order': metadata['sort-orders'][0]! },
      { action: 'set-default-sort-order', 'sort-order-id': -1 },
      { action: 'set-location', location: metadata.location },
      { action: 'set-properties', updates: { owner: 'me' } },
    ];
    const commit = { requirements: [{ type: 'assert-create' as const }], updates };
    const created = await catalog.commitTable('default', 't', commit);
    expect({ ...created.metadata, 'last-updated-ms': 0 }).toEqual({ ...metadata, 'last-updated-ms': 0 });
    await expect(catalog.commitTable('default', 't', commit)).rejects.toMatchObject(
      failsWith('AlreadyExistsException'),
    );
    const outside = {
      ...commit,
      updates: [...updates, { action: 'set-location' as const, location: 'memory://warehouse/x/y' }],
    };
    await expect(catalog.commitTable('default', 'u', outside)).rejects.toMatchObject(failsWith('ForbiddenException'));
    await expect(catalog.commitTable('default', 'u', { ...commit, updates: [] })).rejects.toMatchObject(
      failsWith('BadRequestException'),
    );
  });

  it('commits to many tables at once, all or none', async () => {
    const { catalog, store } = await setUp();
    const uuids: string[] = [];
    for (const name of ['a', 'b']) {
      const { metadata } = await catalog.createTable('default', newTableRequest({ name, schema: tracesSchema }));
      uuids.push(metadata['table-uuid']);
    }
    const change = (name: string, uuid: string) => ({
      identifier: { namespace: 'default', name },
      requirements: [{ type: 'assert-table-uuid' as const, uuid }],
      updates: [{ action: 'set-properties' as const, updates: { seen: 'yes' } }],
    });
    await catalog.commitTransaction([change('a', uuids[0]!), change('b', uuids[1]!)]);
    const objects = store.objects.size;
    const bad = catalog.commitTransaction([change('a', uuids[0]!), { ...change('b', uuids[0]!), updates: [] }]);
    await expect(bad).rejects.toMatchObject(failsWith('CommitFailedException'));
    expect(store.objects.size).toBe(objects);
    for (const name of ['a', 'b']) {
      expect((await catalog.loadTable('default', name)).metadata.properties.seen).toBe('yes');
    }
    await expect(catalog.commitTransaction([change('a', uuids[0]!), change('a', uuids[0]!)])).rejects.toMatchObject(
      failsWith('BadRequestException'),
    );
  });

  it('commits to many tables although one of them has just changed, if all requirements are still met', async () => {
    const { catalog, pointers, store } = await setUp();
    for (const name of ['a', 'b']) await catalog.createTable('default', { ...request, name });
    const { compareAndSwap: swapAll } = pointers;
    const set = (updates: Record<string, string>) => ({
      requirements: [],
      updates: [{ action: 'set-properties' as const, updates }],
    });
    pointers.compareAndSwap = async (changes) => {
      pointers.compareAndSwap = swapAll;
      await catalog.commitTable('default', 'b', set({ other: 'x' }));
      return swapAll(changes);
    };
    const identifiers = ['a', 'b'].map((name) => ({ namespace: 'default', name }));
    await catalog.commitTransaction(identifiers.map((identifier) => ({ identifier, ...set({ own: 'y' }) })));
    expect((await catalog.loadTable('default', 'b')).metadata.properties).toMatchObject({ other: 'x', own: 'y' });
    expect(tableObjects(store)).toHaveLength(5);
  });

  it('renames, drops, registers again, and purges', async () => {
    const { catalog, store } = await setUp();
    await catalog.createNamespace('other');
    const created = await catalog.createTable('default', request);
    await catalog.renameTable({ namespace: 'default', name: 't' }, { namespace: 'default', name: 'té t/x' });
    expect(await catalog.listTables('default')).toEqual(['té t/x']);
    const move = catalog.renameTable({ namespace: 'default', name: 'té t/x' }, { namespace: 'other', name: 't' });
    await expect(move).rejects.toMatchObject(failsWith('UnsupportedOperationException'));
    expect((await catalog.loadTable('default', 'té t/x')).metadata).toEqual(created.metadata);
    await catalog.dropTable('default', 'té t/x');
    expect(tableObjects(store)).toHaveLength(1);
    const steal = catalog.registerTable('other', 't', created['metadata-location']!);
    await expect(steal).rejects.toMatchObject(failsWith('ForbiddenException'));
    const registered = await catalog.registerTable('default', 't', created['metadata-location']!);
    expect(registered.metadata).toEqual(created.metadata);
    await catalog.dropTable('default', 't', { purge: true });
    expect(tableObjects(store)).toHaveLength(0);
  });

  it('keeps the files of tables apart, because maintenance deletes what one of them does not need', async () => {
    const { catalog } = await setUp();
    const { metadata, 'metadata-location': file } = await catalog.createTable('default', request);
    const shared = { code: 'ValidationException', message: expect.stringContaining('has files of default.t') };
    for (const location of [metadata.location, `${metadata.location}/data`])
      await expect(catalog.createTable('default', { ...request, name: 'u', location })).rejects.toMatchObject(shared);
    await expect(catalog.registerTable('default', 'u', file!)).rejects.toMatchObject(shared);
    await catalog.createTable('default', { ...request, name: 'u' });
    const move = { requirements: [], updates: [{ action: 'set-location' as const, location: metadata.location }] };
    await expect(catalog.commitTable('default', 'u', move)).rejects.toMatchObject(shared);
  });

  it('creates no table where a moved one still has older files, until that one is purged', async () => {
    const { catalog, store } = await setUp();
    const { metadata } = await catalog.createTable('default', request);
    const old = `${metadata.location}/data/old.parquet`;
    await store.put(store.keyOf(old), Buffer.from('rows'));
    const moveTo = (location: string) =>
      catalog.commitTable('default', 't', { requirements: [], updates: [{ action: 'set-location', location }] });
    await moveTo(`${metadata.location}-new`);
    const create = (location: string) => catalog.createTable('default', { ...request, name: 'u', location });
    for (const location of [metadata.location, `${metadata.location}/data`])
      await expect(create(location)).rejects.toMatchObject({
        code: 'ValidationException',
        message: expect.stringContaining('has older files of the table default.t'),
      });
    await moveTo(metadata.location);
    await moveTo(`${metadata.location}-newer`);
    await catalog.dropTable('default', 't', { purge: true });
    expect(tableObjects(store)).toEqual([]);
    await create(metadata.location);
  });

  it('creates a table in the former directory of one that was dropped without its files', async () => {
    const { catalog, store } = await setUp();
    const { metadata } = await catalog.createTable('default', request);
    const updates = [{ action: 'set-location' as const, location: `${metadata.location}-new` }];
    const moved = await catalog.commitTable('default', 't', { requirements: [], updates });
    await catalog.dropTable('default', 't');
    const create = (name: string) =>
      catalog.createTable('default', { ...request, name, location: `${metadata.location}/${name}` });
    await create('u');
    // Registered again, the table has its older files again.
    await catalog.registerTable('default', 't', moved['metadata-location']!);
    await expect(create('v')).rejects.toMatchObject(failsWith('ValidationException'));
    // While they are being deleted, a new table would lose its files too.
    const { delete: deleteNow } = store;
    store.delete = () => Promise.reject(new Error('the process was killed'));
    await expect(catalog.dropTable('default', 't', { purge: true })).rejects.toThrow('killed');
    await expect(create('v')).rejects.toMatchObject(failsWith('ValidationException'));
    store.delete = deleteNow;
  });

  it('purges no older files of a table that was created in the former directory of another one, and moved', async () => {
    const { catalog, store } = await setUp();
    const { metadata } = await catalog.createTable('default', request);
    const move = (name: string) => {
      const updates = [{ action: 'set-location' as const, location: `${metadata.location}-${name}` }];
      return catalog.commitTable('default', name, { requirements: [], updates });
    };
    const moved = await move('t');
    await catalog.dropTable('default', 't');
    await catalog.createTable('default', { ...request, name: 'u', location: `${metadata.location}/u` });
    const old = store.keyOf(`${metadata.location}/u/data/old.parquet`);
    await store.put(old, Buffer.from('rows'));
    await move('u');
    await catalog.registerTable('default', 't', moved['metadata-location']!);
    await catalog.dropTable('default', 't', { purge: true });
    expect(await store.stat(old)).toMatchObject({ size: 4 });
  });

  it('creates a table in a given directory as quickly when many others were moved', async () => {
    const { catalog, store } = await setUp();
    const create = (name: string) =>
      catalog.createTable('default', { ...request, name, location: store.uri(`default/${name}`) });
    for (let i = 0; i < 20; i++) {
      await create(`t${i}`);
      const updates = [{ action: 'set-location' as const, location: store.uri(`default/moved-${i}`) }];
      await catalog.commitTable('default', `t${i}`, { requirements: [], updates });
    }
    await create('a');
    const { get } = store.calls;
    await create('b');
    expect(store.calls.get).toBe(get);
  });

  it('registers a table in place of another only if that is wanted', async () => {
    const { catalog } = await setUp();
    const { 'metadata-location': old } = await catalog.createTable('default', request);
    const updates = [{ action: 'set-properties' as const, updates: { a: '1' } }];
    await catalog.commitTable('default', 't', { requirements: [], updates });
    await expect(catalog.registerTable('default', 't', old!)).rejects.toMatchObject(
      failsWith('AlreadyExistsException'),
    );
    await catalog.registerTable('default', 't', old!, { overwrite: true });
    expect((await catalog.loadTable('default', 't'))['metadata-location']).toBe(old);
  });

  it('purges no table whose files may not be deleted', async () => {
    const { catalog } = await setUp();
    await catalog.createTable('default', { ...request, properties: { 'gc.enabled': 'FALSE' } });
    const purge = catalog.dropTable('default', 't', { purge: true });
    await expect(purge).rejects.toMatchObject(failsWith('ValidationException'));
    await catalog.dropTable('default', 't');
    expect(await catalog.listTables('default')).toEqual([]);
  });

  it('tells which files of a purged table are left, also when the client has its response', async () => {
    const store = createMemoryStore();
    const failures: unknown[] = [];
    const onPurgeFailure = (...failure: unknown[]) => void failures.push(failure);
    const catalog = createCatalog({ store, pointers: createMemoryPointers(), onPurgeFailure });
    await catalog.createNamespace('default');
    const { metadata } = await catalog.createTable('default', request);
    const refused = new Error('not allowed to delete');
    store.delete = () => Promise.reject(refused);
    await expect(catalog.dropTable('default', 't', { purge: true })).rejects.toBe(refused);
    expect(failures).toEqual([[{ namespace: 'default', name: 't' }, metadata.location, refused]]);
  });

  it('creates no table where the files of a purged one are still being deleted', async () => {
    const { catalog, store } = await setUp();
    const { metadata } = await catalog.createTable('default', request);
    const { delete: deleteNow } = store;
    const [begun, allowed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    store.delete = async (keys) => {
      begun.resolve();
      await allowed.promise;
      await deleteNow(keys);
    };
    const purge = catalog.dropTable('default', 't', { purge: true });
    await begun.promise;
    const again = () => catalog.createTable('default', { ...request, location: metadata.location });
    await expect(again()).rejects.toMatchObject({
      code: 'ValidationException',
      message: expect.stringContaining('still being deleted'),
    });
    allowed.resolve();
    await purge;
    await again();
    expect(tableObjects(store)).toHaveLength(1);
  });

  it('reads no metadata file that is too large, and writes none', async () => {
    const store = createMemoryStore();
    const pointers = createMemoryPointers();
    const catalog = wrap(createCatalog({ store, pointers, metadataBytesMax: 100_000 }));
    await catalog.createNamespace('default');
    const { metadata, 'metadata-location': location } = await catalog.createTable('default', request);
    const tooLarge = { code: 'BadRequestException', message: expect.stringMatching(/too large.*Expire snapshots/) };
    const updates = { note: 'x'.repeat(100_000) };
    const grow = { requirements: [], updates: [{ action: 'set-properties' as const, updates }] };
    await expect(catalog.commitTable('default', 't', grow)).rejects.toMatchObject(tooLarge);
    expect((await catalog.loadTable('default', 't'))['metadata-location']).toBe(location);
    const large = `${metadata.location}/metadata/large.metadata.json`;
    store.objects.set(store.keyOf(large), new Uint8Array(100_001));
    const gets = store.calls.get;
    await expect(catalog.registerTable('default', 'u', large)).rejects.toMatchObject(tooLarge);
    expect(store.calls.get).toBe(gets);
  });

  it('serves a table that another engine has written to for years', async () => {
    const { catalog } = await setUp();
    await catalog.createTable('default', request);
    const updates = { history: 'x'.repeat(40 << 20) };
    await catalog.commitTable('default', 't', { requirements: [], updates: [{ action: 'set-properties', updates }] });
    expect((await catalog.loadTable('default', 't')).metadata.properties.history).toHaveLength(40 << 20);
  });

  it('keeps as many old metadata files as the table says', async () => {
    const { catalog, store } = await setUp();
    const properties = {
      'write.metadata.previous-versions-max': '2',
      'write.metadata.delete-after-commit.enabled': 'true',
    };
    await catalog.createTable('default', { ...request, properties });
    for (let i = 0; i < 5; i++) {
      const updates = [{ action: 'set-properties' as const, updates: { i: String(i) } }];
      await catalog.commitTable('default', 't', { requirements: [], updates });
    }
    const { 'metadata-location': location, metadata } = await catalog.loadTable('default', 't');
    expect(location).toContain('/00005-');
    const files = [...metadata['metadata-log'].map((entry) => entry['metadata-file']), location!];
    expect(files.map((file) => /(\d{5})-/.exec(file)![1])).toEqual(['00003', '00004', '00005']);
    expect([...store.objects.keys()].map((key) => store.uri(key)).sort()).toEqual(files.sort());
  });

  it('keeps the metadata log short, whatever the table says', async () => {
    const { catalog } = await setUp();
    const properties = { 'write.metadata.previous-versions-max': '1000000000' };
    await catalog.createTable('default', { ...request, properties });
    for (let i = 0; i < 510; i++) {
      const updates = [{ action: 'set-properties' as const, updates: { i: String(i) } }];
      await catalog.commitTable('default', 't', { requirements: [], updates });
    }
    expect((await catalog.loadTable('default', 't')).metadata['metadata-log']).toHaveLength(500);
  });

  it('gives each version of a table', async () => {
    const { catalog } = await setUp();
    await catalog.createTable('default', request);
    for (let i = 0; i < 3; i++) {
      const first = await catalog.loadTable('default', 't');
      expect(await catalog.loadTable('default', 't')).toEqual(first);
      const updates = [{ action: 'set-properties' as const, updates: { i: String(i) } }];
      await catalog.commitTable('default', 't', { requirements: [], updates });
      expect((await catalog.loadTable('default', 't')).metadata.properties.i).toBe(String(i));
    }
  });

  it('writes nothing for a commit that changes nothing', async () => {
    const { catalog, store } = await setUp();
    const { 'metadata-location': location } = await catalog.createTable('default', request);
    const updates = [{ action: 'set-properties' as const, updates: { owner: 'me' } }];
    const result = await catalog.commitTable('default', 't', { requirements: [], updates });
    expect(result['metadata-location']).toBe(location);
    expect(tableObjects(store)).toHaveLength(1);
  });

  it('keeps ids beyond 2^53 exact', async () => {
    const { catalog } = await setUp();
    await catalog.createTable('default', request);
    const id = 9_007_199_254_740_993n;
    const snapshot = {
      'snapshot-id': id,
      'sequence-number': 1,
      'timestamp-ms': Date.now(),
      'manifest-list': 'memory://warehouse/default/t/snap.avro',
      summary: { operation: 'append' as const },
    };
    const { metadata } = await catalog.commitTable('default', 't', {
      requirements: [{ type: 'assert-ref-snapshot-id', ref: 'main', 'snapshot-id': null }],
      updates: [
        { action: 'add-snapshot', snapshot },
        { action: 'set-snapshot-ref', 'ref-name': 'main', 'snapshot-id': id, type: 'branch' },
      ],
    });
    expect(metadata['current-snapshot-id']).toBe(id);
    expect(metadata.refs.main!['snapshot-id']).toBe(id);
    const next = {
      requirements: [{ type: 'assert-ref-snapshot-id' as const, ref: 'main', 'snapshot-id': id }],
      updates: [],
    };
    await catalog.commitTable('default', 't', next);
    const other = { ...next, requirements: [{ ...next.requirements[0]!, 'snapshot-id': id - 1n }] };
    await expect(catalog.commitTable('default', 't', other)).rejects.toMatchObject(failsWith('CommitFailedException'));
  });
});

describe('a purge that was interrupted', () => {
  const setUp = async () => {
    const options = { store: createMemoryStore(), pointers: createMemoryPointers() };
    const catalog = createCatalog(options);
    await catalog.createNamespace('default');
    const { metadata } = await catalog.createTable('default', request);
    return { ...options, catalog, location: metadata.location };
  };

  it('goes on when the catalog is created again', async () => {
    const { catalog, location, ...options } = await setUp();
    const { store } = options;
    const { delete: deleteNow } = store;
    store.delete = async (keys) => {
      if (keys.some((key) => !key.startsWith('dropped/'))) throw new Error('the process was killed');
      await deleteNow(keys);
    };
    await expect(catalog.dropTable('default', 't', { purge: true })).rejects.toThrow('killed');
    store.delete = deleteNow;
    const create = () => createCatalog(options).createTable('default', { ...request, location });
    await expect(create()).rejects.toMatchObject(failsWith('ValidationException'));
    expect(tableObjects(store)).toHaveLength(1);
    await continuePurges(createCatalog(options), options);
    expect([...store.objects.keys()]).toEqual([uuidNote]);
    await create();
  });

  it('deletes nothing if the table is still there', async () => {
    const { catalog, location: _, ...options } = await setUp();
    const pointers = { ...options.pointers, compareAndSwap: () => Promise.reject(new Error('the process was killed')) };
    const dying = createCatalog({ ...options, pointers });
    await expect(dying.dropTable('default', 't', { purge: true })).rejects.toThrow('killed');
    await continuePurges(createCatalog(options), options);
    expect(tableObjects(options.store)).toHaveLength(1);
    await catalog.dropTable('default', 't', { purge: true });
    expect([...options.store.objects.keys()]).toEqual([uuidNote]);
  });

  it('deletes nothing if the table was dropped without its files later', async () => {
    const { catalog, location: _, ...options } = await setUp();
    const pointers = { ...options.pointers, compareAndSwap: () => Promise.reject(new Error('the leader was lost')) };
    const failing = createCatalog({ ...options, pointers });
    await expect(failing.dropTable('default', 't', { purge: true })).rejects.toThrow('lost');
    await catalog.dropTable('default', 't');
    await continuePurges(createCatalog(options), options);
    expect(tableObjects(options.store)).toHaveLength(1);
  });
});

it.each([[['a']], [['a', 'b']]])('gives the pointer store nothing but the pointers of %j', async (names) => {
  const { catalog, pointers } = await createTestCatalog();
  for (const name of names) await catalog.createTable('default', { ...request, name });
  const fields: string[][] = [];
  pointers.compareAndSwap = async (changes) => {
    fields.push(...changes.map(Object.keys));
    return true;
  };
  const updates = [{ action: 'set-properties' as const, updates: { a: 'b' } }];
  await catalog.commitTransaction(
    names.map((name) => ({ identifier: { namespace: 'default', name }, requirements: [], updates })),
  );
  expect(fields).toEqual(names.map(() => ['namespace', 'table', 'expected', 'next']));
});

describe('a pointer store that fails', () => {
  it('leaves the outcome open, and the file in place', async () => {
    const { catalog, pointers, store } = await createTestCatalog();
    await catalog.createTable('default', request);
    pointers.compareAndSwap = async () => {
      throw new Error('leader lost');
    };
    const updates = [{ action: 'set-properties' as const, updates: { a: 'b' } }];
    const commit = catalog.commitTable('default', 't', { requirements: [], updates });
    await expect(commit).rejects.toMatchObject(failsWith('CommitStateUnknownException'));
    expect(tableObjects(store)).toHaveLength(2);
  });
});

describe('a table whose metadata file is damaged', () => {
  const loadedAnew = async (damage: (location: string, test: TestCatalog) => void) => {
    const test = await createTestCatalog();
    const { 'metadata-location': location } = await test.catalog.createTable('default', request);
    damage(test.store.keyOf(location!), test);
    const catalog = createCatalog({ ...test, repairAdvice: 'Call the operator' });
    const error = await overRest(catalog)
      .loadTable('default', 't')
      .catch((thrown) => thrown);
    expect(await catalog.tableExists('default', 't')).toBe(true);
    return { error, location };
  };

  it.each<[string, string, (key: string, test: TestCatalog) => void]>([
    ['missing', 'missing', (key, { store }) => store.objects.delete(key)],
    ['empty', 'unreadable', (key, { store }) => store.objects.set(key, new Uint8Array())],
    ['no metadata', 'unreadable', (key, { store }) => store.objects.set(key, Buffer.from('{}'))],
  ])('is not taken for dropped: %s', async (_what, reason, damage) => {
    const { error, location } = await loadedAnew(damage);
    expect(error).toMatchObject(failsWith('TableDamagedException'));
    expect(error.message).toMatch(/^Table default\.t is damaged\. .*\. Call the operator$/);
    expect(error.message).toContain(reason);
    expect(error.message).toContain(location);
  });
});

describe('an object store that fails', () => {
  it('is no lost outcome: nothing was committed', async () => {
    const { catalog, store } = await createTestCatalog();
    await catalog.createTable('default', request);
    store.beforePut = () => {
      throw new Error('no space');
    };
    const updates = [{ action: 'set-properties' as const, updates: { a: 'b' } }];
    const commit = catalog.commitTable('default', 't', { requirements: [], updates });
    await expect(commit).rejects.toMatchObject(failsWith('ServiceUnavailableException'));
  });
});
