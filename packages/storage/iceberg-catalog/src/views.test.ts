import { describe, expect, it } from '@jest/globals';
import type { CreateViewRequest, ViewVersion } from '@signaldb/iceberg';
import { createTestTable } from '@signaldb/iceberg/testing/fixtures';
import { createRestCatalogRoutes } from './rest/rest-routes.ts';

const version = (sql: string, dialect = 'duckdb'): ViewVersion => ({
  'version-id': 1,
  'timestamp-ms': 1,
  'schema-id': -1,
  summary: {},
  representations: [{ type: 'sql', sql, dialect }],
  'default-namespace': ['default'],
});
const schemaOf = (...names: string[]) => ({
  type: 'struct' as const,
  'schema-id': 7,
  fields: names.map((name, i) => ({ id: i + 3, name, required: false, type: 'long' })),
});
const request = (name = 'v', more: Partial<CreateViewRequest> = {}): CreateViewRequest => ({
  name,
  schema: schemaOf('n'),
  'view-version': version('SELECT 1 AS n'),
  ...more,
});
const replace = (sql: string, dialect?: string, ...columns: string[]) => ({
  requirements: [],
  updates: [
    { action: 'add-schema' as const, schema: schemaOf(...(columns.length ? columns : ['n'])) },
    { action: 'add-view-version' as const, 'view-version': version(sql, dialect) },
    { action: 'set-current-view-version' as const, 'view-version-id': -1 },
  ],
});
const viewFiles = (keys: Iterable<string>) => [...keys].filter((key) => key.endsWith('.view.json'));

describe('views', () => {
  it('are created, replaced, renamed and dropped, and leave no file', async () => {
    const { catalog, store } = await createTestTable();
    const created = await catalog.createView('default', request());
    expect(created.metadata).toMatchObject({
      'format-version': 1,
      'current-version-id': 1,
      schemas: [{ 'schema-id': 0, fields: [{ id: 3 }] }],
      'version-log': [{ 'version-id': 1 }],
    });
    const { metadata } = await catalog.commitView('default', 'v', replace('SELECT 2 AS n, 3 AS m', 'DuckDB', 'n', 'm'));
    expect(metadata).toMatchObject({ 'current-version-id': 2, versions: [{}, { 'version-id': 2, 'schema-id': 1 }] });
    expect(await catalog.loadView('default', 'v')).toMatchObject({ metadata });
    expect(viewFiles(store.objects.keys())).toHaveLength(1);
    await catalog.renameView({ namespace: 'default', name: 'v' }, { namespace: 'default', name: 'w' });
    expect(await catalog.listViews('default')).toEqual(['w']);
    expect(await catalog.listTables('default')).toEqual(['traces']);
    await catalog.dropView('default', 'w');
    expect(await catalog.viewExists('default', 'w')).toBe(false);
    expect(viewFiles(store.objects.keys())).toEqual([]);
  });

  it('keep integers beyond 2^53', async () => {
    const { catalog } = await createTestTable();
    const noted = { ...version('SELECT 1 AS n'), note: 2n ** 60n };
    const { metadata } = await catalog.createView('default', request('v', { 'view-version': noted }));
    expect(metadata.versions).toMatchObject([{ note: 2n ** 60n }]);
  });

  it('share their names with tables', async () => {
    const { catalog } = await createTestTable();
    await catalog.createView('default', request());
    const [view, table] = ['v', 'traces'].map((name) => ({ namespace: 'default', name })) as [never, never];
    const exists = (message: string) => ({ code: 'AlreadyExistsException', message });
    await expect(catalog.createView('default', request('traces'))).rejects.toMatchObject(
      exists('Table with same name already exists: default.traces'),
    );
    await expect(catalog.createTable('default', { name: 'v', schema: schemaOf('n') })).rejects.toMatchObject(
      exists('View with same name already exists: default.v'),
    );
    await expect(catalog.renameTable(table, view)).rejects.toMatchObject(
      exists('Cannot rename default.traces to default.v. View already exists'),
    );
    for (const call of [catalog.loadTable('default', 'v'), catalog.dropTable('default', 'v')])
      await expect(call).rejects.toMatchObject({ code: 'NoSuchTableException' });
    for (const call of [catalog.loadView('default', 'traces'), catalog.dropView('default', 'traces')])
      await expect(call).rejects.toMatchObject({ code: 'NoSuchViewException' });
    expect(await catalog.tableExists('default', 'v')).toBe(false);
    await expect(catalog.dropNamespace('default')).rejects.toMatchObject({ code: 'NamespaceNotEmptyException' });
  });

  it('keep some of their versions, and one of each dialect', async () => {
    const { catalog } = await createTestTable();
    await catalog.createView('default', request('v', { properties: { 'version.history.num-entries': '3' } }));
    for (let i = 2; i <= 6; i++)
      await catalog.commitView('default', 'v', replace(`SELECT ${i} AS n`, 'duckdb', `c${i}`));
    const { metadata } = await catalog.loadView('default', 'v');
    expect(metadata.versions.map((kept) => kept['version-id'])).toEqual([4, 5, 6]);
    expect(metadata['version-log']).toHaveLength(3);
    expect(metadata.schemas).toHaveLength(3);
    const lost = catalog.commitView('default', 'v', replace('SELECT 1 AS n', 'spark'));
    await expect(lost).rejects.toMatchObject({ message: expect.stringContaining('loss of view dialects') });
  });

  it('are committed one after another, by everybody at once', async () => {
    const { catalog } = await createTestTable();
    await catalog.createView('default', request());
    await Promise.all([1, 2, 3].map((i) => catalog.commitView('default', 'v', replace(`SELECT ${i}0 AS n`))));
    expect((await catalog.loadView('default', 'v')).metadata.versions).toHaveLength(4);
  });

  it('have their files in the namespace’s directory', async () => {
    const { catalog } = await createTestTable();
    await catalog.createNamespace('other');
    const forbidden = { code: 'ForbiddenException' };
    const location = 'memory://warehouse/other/v';
    await expect(catalog.createView('default', request('v', { location }))).rejects.toMatchObject(forbidden);
    const created = await catalog.createView('other', request());
    await expect(catalog.registerView('default', 'v', created['metadata-location'])).rejects.toMatchObject(forbidden);
    const copy = await catalog.registerView('other', 'copy', created['metadata-location']);
    expect(copy.metadata.versions).toEqual(created.metadata.versions);
    await catalog.dropView('other', 'v');
    expect(await catalog.loadView('other', 'copy')).toMatchObject({ metadata: copy.metadata });
  });
});

it.each([
  ['has no namespace', { 'default-namespace': undefined }],
  ['has no SQL', { representations: [{ type: 'sql', dialect: 'duckdb' }] }],
  ['has no schema', { 'schema-id': 9 }],
])('a view isn’t registered if a version %s', async (_what, damage) => {
  const { catalog, store } = await createTestTable();
  const { metadata } = await catalog.createView('default', request());
  const versions = [{ ...metadata.versions[0], ...damage }];
  const key = 'default/elsewhere/metadata/v.view.json';
  await store.put(key, Buffer.from(JSON.stringify({ ...metadata, versions })));
  const registered = catalog.registerView('default', 'copy', store.uri(key));
  await expect(registered).rejects.toMatchObject({ code: 'BadRequestException' });
  expect(await catalog.listViews('default')).toEqual(['v']);
});

describe('the REST routes of views', () => {
  const views = '/v1/namespaces/default/views';
  it.each([
    ['GET', views, undefined, 200],
    ['HEAD', `${views}/v`, undefined, 204],
    ['HEAD', `${views}/traces`, undefined, 404],
    ['GET', `${views}/none`, undefined, 404],
    ['POST', views, request('w'), 200],
    ['POST', views, { ...request('w'), location: null }, 200],
    ['POST', views, request('v'), 409],
    ['POST', views, { name: 'w' }, 400],
    [
      'POST',
      views,
      { ...request('w'), 'view-version': { ...version('x'), representations: [{ type: 'graph' }] } },
      400,
    ],
    ['POST', views, { ...request('w'), 'view-version': { ...version('x'), representations: [] } }, 400],
    ['POST', `${views}/v`, replace('SELECT 5 AS n'), 200],
    ['POST', `${views}/v`, { requirements: [{ type: 'assert-view-uuid', uuid: 'x' }], updates: [] }, 409],
    ['POST', `${views}/v`, { updates: [{ action: 'add-snapshot' }] }, 400],
    ['POST', `${views}/v`, { updates: [{ action: 'set-current-view-version', 'view-version-id': 9 }] }, 400],
    ['DELETE', `${views}/v`, undefined, 204],
    ['DELETE', `${views}/traces`, undefined, 404],
  ])('%s %s with %j answer %d', async (method, path, body, status) => {
    const { catalog } = await createTestTable();
    await catalog.createView('default', request());
    const answer = await createRestCatalogRoutes(catalog)({ method, path, body: JSON.stringify(body) });
    expect([answer.status, answer.status < 400 || answer.body]).toEqual([status, expect.anything()]);
  });
});
