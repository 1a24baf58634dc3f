import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import {
  type Catalog,
  type CommitRequest,
  type CreateTableRequest,
  changeSchema,
  currentSchema,
  type NestedField,
  newTableRequest,
} from '@signaldb/iceberg';
import { createCatalog } from '@signaldb/iceberg-catalog';
import { createMemoryPointers } from '@signaldb/iceberg-catalog/testing/memory-pointers';
import { createLocalStore } from '@signaldb/object-store';
import { newTableOf, signalTableOf } from '@signaldb/tables';
import { guardSignals } from './guard-signals.ts';

let dir: string;
let catalog: Catalog;
const logs = newTableRequest(newTableOf(signalTableOf('logs')!));
beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), 'signaldb-guard-'));
  const store = createLocalStore({ dir, fsync: false });
  const own = createCatalog({ store, pointers: createMemoryPointers() });
  for (const namespace of ['default', 'foreign']) await own.createNamespace(namespace);
  await own.createTable('default', logs);
  catalog = guardSignals(own, store);
});
afterAll(() => rmSync(dir, { recursive: true }));

async function change(columns: (fields: readonly NestedField[]) => readonly NestedField[]): Promise<void> {
  const { metadata } = await catalog.loadTable('default', 'logs');
  const schema = currentSchema(metadata);
  const updates = changeSchema(metadata, { ...schema, fields: columns(schema.fields) }, metadata['last-column-id'] + 1);
  await catalog.commitTable('default', 'logs', { requirements: [], updates });
}
const renamed = (names: Readonly<Record<string, string>>) => (fields: readonly NestedField[]) =>
  fields.map((field) => ({ ...field, name: names[field.name] ?? field.name }));

it.each([
  ['dropped', (fields: readonly NestedField[]) => fields.filter(({ name }) => name !== 'body')],
  ['renamed', renamed({ body: 'message' })],
  ['exchanged', renamed({ body: 'severity_text', severity_text: 'body' })],
])('a signal’s column can’t be %s by another engine', async (_what, columns) => {
  await expect(change(columns)).rejects.toMatchObject({
    code: 'ValidationException',
    message: expect.stringMatching(/^Column (body|severity_text) of table logs can't be changed/),
  });
});

it('a signal’s table takes comments and further columns', async () => {
  await change((fields) => [
    ...fields.map((field) => ({ ...field, doc: 'x' })),
    { id: 1000, name: 'log.mine', required: false, type: 'string' },
  ]);
  expect(currentSchema((await catalog.loadTable('default', 'logs')).metadata).fields.at(-1)!.name).toBe('log.mine');
});

const column = (name: string, type: string, required = false) => ({ id: 900, name, required, type });
/** The request to create `logs`, with one column changed or added. */
function logsWith(changed: NestedField): CreateTableRequest {
  const kept = logs.schema.fields.filter(({ name }) => name !== changed.name);
  return { name: 'logs', schema: { ...logs.schema, fields: [...kept, changed] } };
}

const unfit: readonly [string, CreateTableRequest, RegExp][] = [
  ['of format version 3', { ...logs, properties: { 'format-version': '3' } }, /format version 3/],
  [
    'with columns of its own',
    { name: 'logs', schema: { ...logs.schema, fields: [column('id', 'long')] } },
    /lacks the column/,
  ],
  ['with another type', logsWith(column('body', 'long')), /Column "body" is long and can't hold string/],
];

describe.each(unfit)('a table %s', (_what, request, reason) => {
  const refusal = { code: 'ValidationException', message: expect.stringMatching(reason) };

  it('can’t be created as a signal’s table', async () => {
    await expect(catalog.createTable('foreign', request)).rejects.toMatchObject(refusal);
    // Clients that create a table unless it exists rely on this.
    await expect(catalog.createTable('default', request)).rejects.toMatchObject({ code: 'AlreadyExistsException' });
  });

  it('can’t be created as a signal’s table in two steps', async () => {
    const { metadata } = await catalog.createTable('foreign', { ...request, name: 'staged', 'stage-create': true });
    const creation: CommitRequest = {
      requirements: [{ type: 'assert-create' }],
      updates: [
        { action: 'upgrade-format-version', 'format-version': metadata['format-version'] },
        { action: 'add-schema', schema: currentSchema(metadata) },
        { action: 'set-current-schema', 'schema-id': -1 },
      ],
    };
    const identifier = { namespace: 'foreign', name: 'logs' };
    await expect(catalog.commitTable('foreign', 'logs', creation)).rejects.toMatchObject(refusal);
    await expect(catalog.commitTransaction([{ identifier, ...creation }])).rejects.toMatchObject(refusal);
  });

  it('can’t get the name of a signal’s table', async () => {
    const { 'metadata-location': location } = await catalog.createTable('foreign', { ...request, name: 'other' });
    const [from, to] = ['other', 'logs'].map((name) => ({ namespace: 'foreign', name }));
    await expect(catalog.renameTable(from!, to!)).rejects.toMatchObject(refusal);
    await catalog.dropTable('foreign', 'other');
    await expect(catalog.registerTable('foreign', 'logs', location!)).rejects.toMatchObject(refusal);
  });
});

it('a table with a signal’s columns can get its name', async () => {
  await catalog.createTable('foreign', logsWith(column('log.mine', 'long', true)));
  const [own, other] = ['logs', 'old_logs'].map((name) => ({ namespace: 'foreign', name }));
  await catalog.renameTable(own!, other!);
  await catalog.renameTable(other!, own!);
  const { 'metadata-location': location } = await catalog.loadTable('foreign', 'logs');
  await catalog.dropTable('foreign', 'logs');
  await catalog.registerTable('foreign', 'logs', location!);
  await catalog.dropTable('foreign', 'logs');
});

it('a signal’s table can’t get a key that its rows may lack, nor another format version', async () => {
  const { metadata } = await catalog.loadTable('default', 'logs');
  const schema = currentSchema(metadata);
  const fields = schema.fields.map((field) => (field.name === 'body' ? { ...field, required: true } : field));
  const id = fields.find(({ name }) => name === 'body')!.id;
  const keyed = changeSchema(metadata, { ...schema, fields, 'identifier-field-ids': [id] }, metadata['last-column-id']);
  for (const updates of [keyed, [{ action: 'upgrade-format-version', 'format-version': 3 } as const]])
    await expect(catalog.commitTable('default', 'logs', { requirements: [], updates })).rejects.toMatchObject({
      code: 'ValidationException',
      message: expect.stringMatching(/^The table logs has to take the logs that SignalDB receives, and this one can't/),
    });
});

it('a view can’t have the name of a signal’s table', async () => {
  const version = {
    'version-id': 1,
    'timestamp-ms': 1,
    'schema-id': 0,
    summary: {},
    representations: [{ type: 'sql' as const, sql: 'SELECT 1 AS a', dialect: 'duckdb' }],
    'default-namespace': ['foreign'],
  };
  const schema = { type: 'struct' as const, 'schema-id': 0, fields: [column('a', 'int')] };
  const create = (name: string) => catalog.createView('foreign', { name, schema, 'view-version': version });
  const refusal = { code: 'ValidationException', message: expect.stringMatching(/^A view can't have the name traces/) };
  await expect(create('traces')).rejects.toMatchObject(refusal);
  const { 'metadata-location': location } = await create('mine');
  const [from, to] = ['mine', 'traces'].map((name) => ({ namespace: 'foreign', name }));
  await expect(catalog.renameView(from!, to!)).rejects.toMatchObject(refusal);
  await expect(catalog.registerView('foreign', 'traces', location)).rejects.toMatchObject(refusal);
});
