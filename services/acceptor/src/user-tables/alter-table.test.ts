import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { Catalog } from '@signaldb/iceberg';
import { createCatalog } from '@signaldb/iceberg-catalog';
import { createMemoryPointers } from '@signaldb/iceberg-catalog/testing/memory-pointers';
import { createLocalStore } from '@signaldb/object-store';
import { schemaOfText } from '@signaldb/protocol';
import { alterTable } from './alter-table.ts';
import { describeTable } from './describe-table.ts';
import { createUserTables } from './user-tables.ts';
import { createView } from './user-views.ts';

let dir: string;
let catalog: Catalog;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'alter-'));
  catalog = createCatalog({ store: createLocalStore({ dir, fsync: false }), pointers: createMemoryPointers() });
  const fields = [
    { name: 'id', type: 'int32' },
    { name: 'at', type: 'timestamp[us]' },
    { name: 'small', type: 'int16' },
  ];
  const partitionSpec = { fields: [{ sourceId: 2, transform: 'day' }] };
  await createUserTables(catalog).create('a', { name: 't', schemaJson: { fields }, primaryKey: 'id', partitionSpec });
});
afterEach(() => rm(dir, { recursive: true }));

const alter = (request: object) => alterTable(catalog, 'a', { name: 't', ...request });
const columns = async () => {
  const { schemaIpc } = await describeTable(catalog, 'a', 't');
  return schemaOfText(schemaIpc).fields.map(({ name, type, nullable }) => `${name} ${type}${nullable ? '' : ' !'}`);
};

describe('a table of a user', () => {
  it('is described', async () => {
    expect(await describeTable(catalog, 'a', 't')).toMatchObject({
      name: 't',
      tableType: 'append_only',
      columns: [
        { id: 1, name: 'id', type: 'int', nullable: false },
        { id: 2, name: 'at', type: 'timestamp', nullable: true },
        { id: 3, name: 'small', type: 'int', nullable: true },
      ],
      primaryKey: ['id'],
      partitionSpec: { fields: [{ sourceId: 2, name: 'at_day', transform: 'day' }] },
      properties: {},
    });
    expect(await columns()).toEqual(['id Int32 !', 'at Timestamp<MICROSECOND>', 'small Int16']);
    await expect(describeTable(catalog, 'a', 'none')).rejects.toMatchObject({ code: 5 });
  });

  it('gets columns and wider types, and keeps all others as they are', async () => {
    const fields = [
      { name: 'id', type: 'int64', nullable: false },
      { name: 'price', type: 'decimal128(10, 2)' },
      { name: 'tiny', type: 'uint8', nullable: false },
    ];
    await alter({ schemaJson: { fields } });
    const changed = ['id Int64 !', 'at Timestamp<MICROSECOND>', 'small Int16', 'price Decimal[10e+2]', 'tiny Uint8'];
    expect(await columns()).toEqual(changed);
    await alter({ schemaJson: { fields } }).catch(() => undefined);
    expect(await columns()).toEqual(changed);
  });

  it('gets whole numbers of more bytes', async () => {
    await alter({ schemaJson: { fields: [{ name: 'small', type: 'int64' }] } });
    expect(await columns()).toEqual(['id Int32 !', 'at Timestamp<MICROSECOND>', 'small Int64']);
  });

  it('gets a retention, and loses it', async () => {
    await alter({ properties: { 'signaldb.retention': '30d', comment: 'events' } });
    expect((await describeTable(catalog, 'a', 't')).properties).toEqual({
      'signaldb.retention': '30d',
      comment: 'events',
    });
    await alter({ properties: { 'signaldb.retention': null } });
    expect((await describeTable(catalog, 'a', 't')).properties).toEqual({ comment: 'events' });
    await alter({ properties: { comment: null, 'signaldb.wanted.logIds': 'FALSE' } });
    expect((await describeTable(catalog, 'a', 't')).properties).toEqual({ 'signaldb.wanted.logIds': 'false' });
  });

  it('gets other columns in one step: dropped, renamed, added, nullable, moved and with comments', async () => {
    const first = await describeTable(catalog, 'a', 't');
    await alter({
      dropColumns: ['SMALL'],
      renameColumns: { id: 'key' },
      schemaJson: {
        fields: [
          { name: 'small', type: 'string' },
          { name: 'id', type: 'double' },
        ],
      },
      columnComments: { id: 'not the key' },
      moveColumns: [{ name: 'id', after: null }],
    });
    const { columns: found, primaryKey, uuid } = await describeTable(catalog, 'a', 't');
    expect(found).toEqual([
      { id: 5, name: 'id', type: 'double', nullable: true, comment: 'not the key' },
      { id: 1, name: 'key', type: 'int', nullable: false },
      { id: 2, name: 'at', type: 'timestamp', nullable: true },
      { id: 4, name: 'small', type: 'string', nullable: true },
    ]);
    expect({ primaryKey, uuid }).toEqual({ primaryKey: ['key'], uuid: first.uuid });
  });

  it('changes once for one idempotency key, and goes on where others change it meanwhile', async () => {
    const fields = ['x', 'y', 'z'].map((name) => ({ name, type: 'int32' }));
    await Promise.all(fields.map((field) => alter({ schemaJson: { fields: [field] } })));
    await alter({ renameColumns: { x: 'y', y: 'x' }, idempotencyKey: 'k' });
    await alter({ renameColumns: { x: 'y', y: 'x' }, idempotencyKey: 'k' });
    const { columns: found } = await describeTable(catalog, 'a', 't');
    expect(
      found
        .slice(3)
        .map(({ name }) => name)
        .sort(),
    ).toEqual(['x', 'y', 'z']);
    const swapped = (await describeTable(catalog, 'a', 't')).columns.find(({ name }) => name === 'x')!.id;
    await alter({ renameColumns: { x: 'y', y: 'x' }, idempotencyKey: 'another' });
    expect((await describeTable(catalog, 'a', 't')).columns.find(({ id }) => id === swapped)!.name).toBe('y');
  });

  it('gets another partition spec, and its former fields back with their ids', async () => {
    const specs = async () => (await describeTable(catalog, 'a', 't')).partitionSpec.fields.map(({ name }) => name);
    await alter({ addPartitionFields: [{ column: 'ID', transform: 'Bucket(4)' }] });
    expect(await specs()).toEqual(['at_day', 'id_bucket_4']);
    await alter({ dropPartitionFields: ['at_day', { column: 'id', transform: 'bucket[4]' }] });
    expect(await specs()).toEqual([]);
    await alter({
      partitionSpec: {
        fields: [
          { sourceId: 2, transform: 'month' },
          { column: 'at', transform: 'day' },
        ],
      },
    });
    expect(await specs()).toEqual(['at_month', 'at_day']);
    const { metadata } = await catalog.loadTable('a', 't');
    expect(metadata['partition-specs'].at(-1)!.fields.map((field) => field['field-id'])).toEqual([1002, 1000]);
  });

  it('gets another name', async () => {
    await alter({ renameTo: 'a.U', columnComments: { id: 'x' } });
    const { columns: found, schemaIpc } = await describeTable(catalog, 'a', 'U');
    expect(found[0]!.comment).toBe('x');
    await expect(alter({ renameTo: 'v' })).rejects.toMatchObject({ code: 5 });
    await createUserTables(catalog).create('a', { name: 'v', schemaJson: { fields: [{ name: 'id', type: 'int32' }] } });
    const { metadata } = await catalog.loadTable('a', 'U');
    const refused = { name: 'U', renameTo: 'V', columnComments: { id: 'y' } };
    await expect(alterTable(catalog, 'a', refused)).rejects.toMatchObject({ code: 6 });
    expect((await catalog.loadTable('a', 'U')).metadata).toEqual(metadata);
    for (const renameTo of ['logs', 'Logs'])
      await expect(alterTable(catalog, 'a', { name: 'U', renameTo })).rejects.toMatchObject({ code: 3 });
    await createView(catalog, 'a', { name: 'seen', sql: 'SELECT id FROM U', schemaIpc });
    await expect(alterTable(catalog, 'a', { name: 'U', renameTo: 'SEEN' })).rejects.toMatchObject({
      code: 6,
      message: expect.stringContaining('there is a view "seen" already'),
    });
    await alterTable(catalog, 'a', { name: 'U', renameTo: 'u' });
  });

  it('keeps expiring by the same column under its new name', async () => {
    await alter({ properties: { 'signaldb.retention-column': 'AT' } });
    await alter({ renameColumns: { at: 'time' } });
    expect((await describeTable(catalog, 'a', 't')).properties).toEqual({ 'signaldb.retention-column': 'time' });
    await alter({ partitionSpec: { fields: [] } });
    await expect(alter({ dropColumns: ['time'] })).rejects.toMatchObject({ code: 3 });
    await alter({ dropColumns: ['time'], properties: { 'signaldb.retention-column': null } });
    expect((await catalog.loadTable('a', 't')).metadata['partition-specs']).toHaveLength(1);
  });

  it('goes on knowing when rows expire', async () => {
    await alter({ properties: { 'signaldb.retention': '30d' } });
    await expect(alter({ partitionSpec: { fields: [] } })).rejects.toMatchObject({ code: 3 });
    await alter({ partitionSpec: { fields: [] }, properties: { 'signaldb.retention-column': 'at' } });
    const withoutTime = alter({ properties: { 'signaldb.retention-column': null } });
    await expect(withoutTime).rejects.toMatchObject({ code: 3, details: expect.stringContaining("time isn't known") });
  });

  it('can expire by size without a time, but not by age', async () => {
    await alter({ partitionSpec: { fields: [] } });
    await alter({ properties: { 'signaldb.retention': '5GB' } });
    await expect(alter({ properties: { 'signaldb.retention': '30d' } })).rejects.toMatchObject({ code: 3 });
  });

  it('can lose a limit that had no effect', async () => {
    // Other clients of the catalog can set this.
    const updates = { 'signaldb.retention': '30d', 'signaldb.retention-column': 'small' };
    await catalog.commitTable('a', 't', { requirements: [], updates: [{ action: 'set-properties', updates }] });
    await alter({ properties: { 'signaldb.retention': null } });
    await alter({ properties: { 'signaldb.retention-column': null } });
    expect((await describeTable(catalog, 'a', 't')).properties).toEqual({});
  });

  it.each([
    ['a column that is not there', { renameColumns: { nothing: 'x' } }, 5, 'no column "nothing"'],
    ['a name that is taken', { renameColumns: { small: 'ID' } }, 3, 'has a column "id" already'],
    ['a name of SignalDB’s own', { renameColumns: { small: '_signaldb_time' } }, 3, 'a name that SignalDB uses itself'],
    ['to drop the key', { dropColumns: ['id'] }, 3, 'part of the primary key'],
    ['to drop the column by which it is partitioned', { dropColumns: ['at'] }, 3, 'partitioned by column "at"'],
    [
      'to partition by what is not there',
      { addPartitionFields: [{ column: 'x', transform: 'day' }] },
      5,
      'no column "x"',
    ],
    ['to partition twice alike', { addPartitionFields: [{ column: 'at', transform: 'day' }] }, 3, 'like that already'],
    ['a transform for other types', { addPartitionFields: [{ column: 'id', transform: 'day' }] }, 3, 'source type int'],
    [
      'a transform for a type that is stored as another one',
      {
        schemaJson: { fields: [{ name: 'ns', type: 'timestamp[ns]' }] },
        addPartitionFields: [{ column: 'ns', transform: 'day' }],
      },
      3,
      'its type TIMESTAMP_NS is stored as long; use a column of type TIMESTAMP',
    ],
    ['to drop a partition field that it lacks', { dropPartitionFields: ['x'] }, 3, 'its fields are "at_day"'],
  ])('rejects %s', async (_what, request, code, message) => {
    await expect(alter(request)).rejects.toMatchObject({ code, message: expect.stringContaining(message) });
  });

  it.each([
    ['a narrower type', { schemaJson: { fields: [{ name: 'at', type: 'int32' }] } }, 'at'],
    ['another type', { schemaJson: { fields: [{ name: 'id', type: 'string' }] } }, 'id'],
    ['a type that only SQL has', { schemaJson: { fields: [{ name: 'small', type: 'uint16' }] } }, '"small"'],
    ['a name in another case', { schemaJson: { fields: [{ name: 'ID', type: 'int32' }] } }, 'the same name in SQL'],
    ['a request without a change', {}, 'no change'],
    ['no columns', { schemaJson: { fields: [] } }, 'schema_json'],
    ['a broken schema', { schemaJson: 'x' }, 'schema_json'],
    ['a wrong retention', { properties: { 'signaldb.retention': 'soon' } }, 'invalid retention "soon"'],
    [
      'to expire by what is no time',
      { properties: { 'signaldb.retention-column': 'small' } },
      '"small" is neither a timestamp nor a date',
    ],
    ['a wrong flag', { properties: { 'signaldb.wanted.logIds': 'no' } }, "'true' or 'false'"],
    ['another property', { properties: { 'signaldb.log.a': '{}' } }, "can't be set"],
  ])('rejects %s', async (_what, request, message) => {
    const before = await columns();
    await expect(alter(request)).rejects.toMatchObject({ code: 3, message: expect.stringContaining(message) });
    expect(await columns()).toEqual(before);
  });
});

it('a signal’s table takes a retention, but no columns', async () => {
  const schemaJson = { fields: [{ name: 'x', type: 'int32' }] };
  for (const change of [
    { schemaJson },
    { dropColumns: ['name'] },
    { renameTo: 'x' },
    { partitionSpec: { fields: [] } },
  ])
    await expect(alterTable(catalog, 'a', { name: 'traces', ...change })).rejects.toMatchObject({ code: 3 });
  await expect(
    alterTable(catalog, 'a', { name: 'traces', properties: { 'signaldb.retention': '1d' } }),
  ).rejects.toMatchObject({ code: 5 });
});

it('a primary-key table gets no column that says which rows are deleted', async () => {
  const fields = [{ name: 'id', type: 'int32' }];
  const request = { name: 'keyed', schemaJson: { fields }, primaryKey: 'id', tableType: 'primary_key' as const };
  await createUserTables(catalog).create('a', request);
  const added = { fields: [...fields, { name: '_op', type: 'utf8' }] };
  await expect(alter({ name: 'keyed', schemaJson: added })).rejects.toMatchObject({
    code: 3,
    details: expect.stringMatching(/can't have a column "_op"/),
  });
});
