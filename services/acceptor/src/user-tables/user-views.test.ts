import { beforeEach, expect, it } from '@jest/globals';
import { Status } from '@signaldb/grpc';
import { type Catalog, currentVersion, viewSchema } from '@signaldb/iceberg';
import { createMemoryStore } from '@signaldb/iceberg/testing/memory-store';
import { createCatalog } from '@signaldb/iceberg-catalog';
import { createMemoryPointers } from '@signaldb/iceberg-catalog/testing/memory-pointers';
import { schemaText } from '@signaldb/protocol';
import { Field, Int64, Schema, TimestampNanosecond, Utf8 } from 'apache-arrow';
import { createView, dropView } from './user-views.ts';

let catalog: Catalog;
beforeEach(() => {
  catalog = createCatalog({ store: createMemoryStore(), pointers: createMemoryPointers() });
});

const schemaIpc = schemaText(
  new Schema([new Field('n', new Int64(), true), new Field('at', new TimestampNanosecond())]),
);
const view = { name: 'v', sql: 'SELECT n, at FROM t', schemaIpc, idempotencyKey: 'first' };

it('is created once, replaced if that is wanted, and dropped', async () => {
  await createView(catalog, 'a', view);
  await createView(catalog, 'a', view);
  const { metadata } = await catalog.loadView('a', 'v');
  expect(metadata.versions).toHaveLength(1);
  expect(viewSchema(metadata).fields.map(({ name, type }) => [name, type])).toEqual([
    ['n', 'long'],
    ['at', 'long'],
  ]);
  expect(currentVersion(metadata)).toMatchObject({
    'default-namespace': ['a'],
    summary: { 'signaldb.sql-types': '{"2":"TIMESTAMP_NS"}' },
  });
  const other = {
    ...view,
    name: 'V',
    sql: "SELECT 'x' AS t",
    schemaIpc: schemaText(new Schema([new Field('t', new Utf8())])),
  };
  await expect(createView(catalog, 'a', { ...other, idempotencyKey: 'second' })).rejects.toMatchObject({
    code: Status.ALREADY_EXISTS,
  });
  for (const _ of [1, 2]) await createView(catalog, 'a', { ...other, idempotencyKey: 'second', orReplace: true });
  const replaced = (await catalog.loadView('a', 'v')).metadata;
  expect(replaced.versions).toHaveLength(2);
  expect(currentVersion(replaced).representations).toEqual([{ type: 'sql', dialect: 'duckdb', sql: other.sql }]);
  expect(viewSchema(replaced).fields.map(({ name }) => name)).toEqual(['t']);
  await dropView(catalog, 'a', 'v');
  await expect(dropView(catalog, 'a', 'v')).rejects.toMatchObject({ code: Status.NOT_FOUND });
});

it('is dropped whatever name another engine gave it', async () => {
  await createView(catalog, 'a', view);
  const { schemas, versions } = (await catalog.loadView('a', 'v')).metadata;
  for (const name of ['my-view', 'a.v']) {
    await catalog.createView('a', { name, schema: schemas[0]!, 'view-version': versions[0]! });
    await dropView(catalog, 'a', name);
  }
  expect(await catalog.listViews('a')).toEqual(['v']);
});

it('keeps the queries that other engines have of a view', async () => {
  await createView(catalog, 'a', view);
  const { metadata } = await catalog.loadView('a', 'v');
  const version = currentVersion(metadata);
  const representations = [
    ...version.representations,
    { type: 'sql' as const, dialect: 'spark', sql: 'SELECT n FROM t' },
  ];
  await catalog.commitView('a', 'v', {
    requirements: [],
    updates: [
      { action: 'add-view-version', 'view-version': { ...version, representations } },
      { action: 'set-current-view-version', 'view-version-id': -1 },
    ],
  });
  await expect(createView(catalog, 'a', { ...view, idempotencyKey: 'x', orReplace: true })).rejects.toMatchObject({
    code: Status.INVALID_ARGUMENT,
    details: expect.stringContaining('a query for other engines (spark)'),
  });
});

it('rejects columns that aren’t any', async () => {
  await expect(createView(catalog, 'a', { ...view, schemaIpc: 'AAAA' })).rejects.toMatchObject({
    code: Status.INVALID_ARGUMENT,
  });
});
