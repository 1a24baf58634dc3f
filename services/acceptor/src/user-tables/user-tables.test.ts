import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { type Catalog, type CreateTableRequest, defaultSpec } from '@signaldb/iceberg';
import { createCatalog } from '@signaldb/iceberg-catalog';
import { createMemoryPointers } from '@signaldb/iceberg-catalog/testing/memory-pointers';
import { createLocalStore } from '@signaldb/object-store';
import { createTable, schemaText } from '@signaldb/protocol';
import { Field, Int32, Schema } from 'apache-arrow';
import { describeTable } from './describe-table.ts';
import { createUserTables, type UserTables } from './user-tables.ts';
import { createView } from './user-views.ts';

let dir: string;
let catalog: Catalog;
let tables: UserTables;
let nowMs = 0;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'tables-'));
  catalog = createCatalog({ store: createLocalStore({ dir, fsync: false }), pointers: createMemoryPointers() });
  tables = createUserTables(catalog, () => nowMs);
});
afterEach(() => rm(dir, { recursive: true }));

const schemaJson = {
  fields: [
    { name: 'id', type: 'int32' },
    { name: 'at', type: 'timestamp[us, UTC]' },
  ],
};

describe('user tables', () => {
  it('are created, listed and dropped, a tenant’s own', async () => {
    await tables.create('a', { name: 'orders', schemaJson });
    await tables.create('b', { name: 'visits', schemaJson: JSON.stringify(schemaJson), tableType: 'append_only' });
    expect([await tables.list('a'), await tables.list('b'), await tables.list('c')]).toEqual([
      ['orders'],
      ['visits'],
      [],
    ]);
    const { columns } = await tables.open('a', 'orders', 0);
    expect(String(columns.stored.fields.map((f) => `${f.name} ${f.type}`))).toBe(
      'id Int32,at Timestamp<MICROSECOND, UTC>',
    );
    await tables.drop('a', 'orders');
    expect(await tables.list('a')).toEqual([]);
    await expect(tables.open('a', 'orders', 0)).rejects.toMatchObject({ code: 5 });
  });

  it('never replace or hide the table of a signal, whatever the case of their name', async () => {
    await catalog.createNamespace('a');
    await catalog.createTable('a', { name: 'logs', schema: { type: 'struct', 'schema-id': 0, fields: [] } });
    for (const name of ['Logs', 'TRACES'])
      await expect(tables.create('a', { name, schemaJson, orReplace: true })).rejects.toMatchObject({ code: 3 });
    expect(await catalog.listTables('a')).toEqual(['logs']);
  });

  it('are written to by other engines alone if they have format version 3', async () => {
    await catalog.createNamespace('a');
    const schema = { type: 'struct', 'schema-id': 0, fields: [{ id: 1, name: 'v', required: false, type: 'variant' }] };
    const request = { name: 't', schema, properties: { 'format-version': '3' } } as CreateTableRequest;
    await catalog.createTable('a', request);
    await expect(tables.open('a', 't', 0)).rejects.toMatchObject({
      code: 3,
      message: expect.stringContaining('only other engines write to it'),
    });
    expect((await describeTable(catalog, 'a', 't')).columns).toMatchObject([{ name: 'v', type: 'variant' }]);
  });

  it.each([
    ['tags.element', 'multiple fields for name tags.element'],
    ['TAGS.element', 'differ only in case'],
  ])('are rejected where full names clash: tags and %s', async (name, message) => {
    const fields = [
      { name: 'tags', type: 'list<item: string>' },
      { name, type: 'string' },
    ];
    await expect(tables.create('a', { name: 't', schemaJson: { fields } })).rejects.toMatchObject({
      code: 3,
      message: expect.stringContaining(message),
    });
  });

  it('carry their primary key, not null, and their partitions', async () => {
    const fields = [
      { sourceId: 2, fieldId: 1000, name: 'at_day', transform: 'Day' },
      { sourceId: 1, fieldId: 1001, name: 'id_bucket', transform: 'Bucket(16)' },
      { sourceId: 1, fieldId: 1002, name: 'id_cut', transform: 'truncate[10]' },
    ];
    await tables.create('a', {
      name: 'orders',
      schemaJson,
      primaryKey: 'id',
      partitionSpec: { fields },
    });
    const { metadata } = await catalog.loadTable('a', 'orders');
    const schema = metadata.schemas[0]!;
    expect(schema['identifier-field-ids']).toEqual([1]);
    expect(schema.fields.map(({ name, required }) => [name, required])).toEqual([
      ['id', true],
      ['at', false],
    ]);
    expect(defaultSpec(metadata).fields.map(({ name, transform }) => `${name}: ${transform}`)).toEqual([
      'at_day: day',
      'id_bucket: bucket[16]',
      'id_cut: truncate[10]',
    ]);
  });

  it('keep the types that Iceberg lacks, and comments', async () => {
    const remarks = [{ key: 'ARROW:FLIGHT:SQL:REMARKS', value: 'how many' }];
    const fields = [
      {
        name: 'n',
        type: { name: 'int', bitWidth: 8, isSigned: false },
        nullable: true,
        children: [],
        metadata: remarks,
      },
    ];
    await tables.create('a', { name: 'counted', schemaJson: { fields } });
    const { metadata } = await catalog.loadTable('a', 'counted');
    expect(metadata.schemas[0]!.fields).toMatchObject([{ name: 'n', type: 'int', doc: 'how many' }]);
    expect(metadata.properties['signaldb.sql-types']).toBe('{"1":"UTINYINT"}');
    const { shown, stored } = (await tables.open('a', 'counted', 0)).columns;
    expect([shown, stored].map((schema) => String(schema.fields[0]!.type))).toEqual(['Uint8', 'Int32']);
  });

  it('can be made by a request that is repeated, and replaced by another', async () => {
    const request = { name: 'orders', schemaJson, idempotencyKey: 'one' };
    await tables.create('a', request);
    const { uuid } = await tables.open('a', 'orders', 0);
    await tables.create('a', { ...request, orReplace: true });
    expect((await catalog.loadTable('a', 'orders')).metadata['table-uuid']).toBe(uuid);
    await expect(tables.create('a', { ...request, idempotencyKey: 'two' })).rejects.toMatchObject({ code: 6 });
    await expect(
      tables.create('a', { name: 'ORDERS', schemaJson: { fields: [{ name: 'x', type: 'null' }] }, orReplace: true }),
    ).rejects.toMatchObject({ code: 3 });
    expect(await tables.list('a')).toEqual(['orders']);
    await tables.create('a', { ...request, name: 'ORDERS', idempotencyKey: 'two', orReplace: true });
    expect(await tables.list('a')).toEqual(['ORDERS']);
  });

  it('replace the table of exactly their name, if others differ only in case', async () => {
    await catalog.createNamespace('a');
    const schema = { type: 'struct', 'schema-id': 0, fields: [] } as const;
    for (const name of ['Orders', 'orders']) await catalog.createTable('a', { name, schema });
    const { metadata } = await catalog.loadTable('a', 'Orders');
    await tables.create('a', { name: 'orders', schemaJson, orReplace: true });
    expect((await catalog.loadTable('a', 'Orders')).metadata['table-uuid']).toBe(metadata['table-uuid']);
  });

  it('stay when the request to replace them can not be met', async () => {
    await tables.create('a', { name: 'orders', schemaJson });
    const partitionSpec = { fields: [{ column: 'id', transform: 'hour' }] };
    await expect(
      tables.create('a', { name: 'orders', schemaJson, partitionSpec, orReplace: true }),
    ).rejects.toMatchObject({
      code: 3,
      details: expect.stringContaining('Invalid source type int for transform hour'),
    });
    expect(await tables.list('a')).toEqual(['orders']);
  });

  it('see changes of other clients after a few seconds', async () => {
    await tables.create('a', { name: 'orders', schemaJson });
    await tables.open('a', 'orders', 0);
    await catalog.dropTable('a', 'orders');
    await tables.open('a', 'orders', 0);
    nowMs += 6000;
    await expect(tables.open('a', 'orders', 0)).rejects.toMatchObject({ code: 5 });
  });

  const partitioned = (field: unknown) => ({ name: 't', schema_json: schemaJson, partition_spec: { fields: [field] } });

  it.each([
    ['no name', { schema_json: schemaJson }, 3, /name: expected string/],
    ['a bad name', { name: 'a b', schema_json: schemaJson }, 3, /invalid table name "a b"/],
    ['a signal’s name', { name: 'logs', schema_json: schemaJson }, 3, /written through OTLP/],
    ['no schema', { name: 't' }, 3, /schema_json is missing/],
    ['a broken schema', { name: 't', schema_json: '{' }, 3, /schema_json: not JSON/],
    ['no columns', { name: 't', schema_json: { fields: [] } }, 3, /no columns/],
    [
      'an unknown type',
      { name: 't', schema_json: { fields: [{ name: 'a', type: 'x' }] } },
      3,
      /fields\[0\].type: unknown type "x"/,
    ],
    [
      'a type that tables lack',
      { name: 't', schema_json: { fields: [{ name: 'a', type: 'null' }] } },
      3,
      /column "a" has the type Null, which tables do not support: cast it/,
    ],
    [
      'an unknown table type',
      { name: 't', schema_json: schemaJson, table_type: 'x' },
      3,
      /table_type: expected one of "append_only"/,
    ],
    [
      'a primary-key table without a key',
      { name: 't', schema_json: schemaJson, table_type: 'primary_key' },
      3,
      /primary_key is missing/,
    ],
    [
      'a column of its own for changes',
      {
        name: 't',
        schema_json: {
          fields: [
            { name: 'id', type: 'int64' },
            { name: '_OP', type: 'utf8' },
          ],
        },
        table_type: 'primary_key',
        primary_key: 'id',
      },
      3,
      /can't have a column "_OP"/,
    ],
    [
      'a column that SignalDB uses itself',
      { name: 't', schema_json: { fields: [{ name: '_signaldb_lsn', type: 'int64' }] } },
      3,
      /"_signaldb_lsn" has a name that SignalDB uses itself/,
    ],
    ['a key that is no column', { name: 't', schema_json: schemaJson, primary_key: ['nope'] }, 3, /no column "nope"/],
    [
      'a key that is no name',
      { name: 't', schema_json: schemaJson, primary_key: 5 },
      3,
      /primary_key: must be a name or a list of names/,
    ],
    ['an unknown source', partitioned({ source_id: 9, transform: 'day' }), 3, /source_id 9 is not the id of a column/],
    [
      'an unknown column',
      partitioned({ column: 'nope', transform: 'day' }),
      3,
      /partition_spec: there is no column "nope"/,
    ],
    ['an unknown transform', partitioned({ source_id: 1, transform: 'week' }), 3, /"week" is not known/],
    ['a bucket without a number', partitioned({ source_id: 1, transform: 'bucket' }), 3, /"bucket" is not known/],
    ['a transform that does not go with the type', partitioned({ column: 'id', transform: 'hour' }), 3, /./],
  ])('reject %s', async (_name, json, code, details) => {
    const create = async () => tables.create('a', createTable.request.parse(Buffer.from(JSON.stringify(json))));
    await expect(create()).rejects.toMatchObject({ code, details: expect.stringMatching(details) });
  });

  it.each([
    [{ sourceId: 2, transform: 'Day' }, 'at_day'],
    [{ sourceId: 1, transform: 'Day' }, 'at_day'],
    [{ sourceId: 1, transform: 'identity' }, 'id_identity'],
    [{ sourceId: 0, transform: 'identity' }, 'id_identity'],
  ])('count source_id from 1, or from 0 if only that fits: %j', async (field, name) => {
    await tables.create('a', { name: 't', schemaJson, partitionSpec: { fields: [field] } });
    expect(defaultSpec((await catalog.loadTable('a', 't')).metadata).fields[0]?.name).toBe(name);
  });

  it('are there at once for whoever knows that they were made anew', async () => {
    await tables.create('a', { name: 'orders', schemaJson });
    const { uuid } = await tables.open('a', 'orders', 0);
    await catalog.dropTable('a', 'orders');
    await createUserTables(catalog).create('a', { name: 'orders', schemaJson });
    nowMs += 1000;
    expect(await tables.open('a', 'orders', 0)).toMatchObject({ uuid });
    expect((await tables.open('a', 'orders', nowMs)).uuid).not.toBe(uuid);
  });

  it('reject names that SQL can’t tell from others', async () => {
    await tables.create('a', { name: 'Orders', schemaJson });
    await expect(tables.create('a', { name: 'orders', schemaJson })).rejects.toMatchObject({
      code: 6,
      details: expect.stringContaining('"Orders"'),
    });
    const twice = {
      fields: [
        { name: 'A', type: 'int8' },
        { name: 'a', type: 'int8' },
      ],
    };
    await expect(tables.create('a', { name: 't', schemaJson: twice })).rejects.toMatchObject({ code: 3 });
  });

  it('reject a name that is taken, and one to drop that is not', async () => {
    await tables.create('a', { name: 'orders', schemaJson });
    await expect(tables.create('a', { name: 'orders', schemaJson })).rejects.toMatchObject({ code: 6 });
    await expect(tables.drop('a', 'visits')).rejects.toMatchObject({ code: 5 });
  });

  it('reject the name of a view, which SQL would no longer find', async () => {
    const schemaIpc = schemaText(new Schema([new Field('a', new Int32())]));
    await createView(catalog, 'a', { name: 'v', sql: 'SELECT 1 AS a', schemaIpc });
    for (const orReplace of [false, true])
      await expect(tables.create('a', { name: 'V', schemaJson, orReplace })).rejects.toMatchObject({
        code: 6,
        details: expect.stringContaining('there is a view "v" already'),
      });
  });

  it('can be dropped whatever name another engine gave them', async () => {
    await tables.create('a', { name: 'x', schemaJson });
    const { schemas } = (await catalog.loadTable('a', 'x')).metadata;
    for (const name of ['my-table', 'a.x']) {
      await catalog.createTable('a', { name, schema: schemas[0]! });
      await tables.drop('a', name);
    }
    expect(await tables.list('a')).toEqual(['x']);
  });
});
