// Rows that are on their way while their table's columns and partitions change.

import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { openDatabase } from '@signaldb/duckdb';
import { recordBatchOf } from '@signaldb/flight';
import {
  type Catalog,
  changeSchema,
  currentSchema,
  type IcebergSchema,
  type IcebergType,
  type NestedField,
  planFiles,
  sameColumns,
  userColumns,
  walkFields,
} from '@signaldb/iceberg';
import { type Data, type Field, Int32, Utf8, vectorFromArray } from 'apache-arrow';
import { openDataFile, rowsOfFiles } from './files/foreign-files.ts';
import { askHotFiles, type LogRows, openStream, type ScriptedStream } from './testing/acceptor.ts';
import { deleteRows } from './testing/delete-rows.ts';
import { type DuckDbReader, openDuckDbReader } from './testing/duckdb.ts';
import { type Harness, openHarness, type StartedWriter } from './testing/harness.ts';

const still = { cutIntervalMs: 100_000_000, commitIntervalMs: 100_000_000, hotFileGraceMs: 0 };
const column = (id: number, name: string, type = 'string'): NestedField => ({ id, name, type, required: false });

let duckdb: DuckDbReader;
beforeAll(async () => {
  duckdb = await openDuckDbReader();
});
afterAll(() => duckdb.close());
let harness: Harness;
let catalog: Catalog;
let started: StartedWriter;
let stream: ScriptedStream;
let tableUuid: string;
let lsn: number;
beforeEach(async () => {
  harness = await openHarness();
  catalog = harness.catalog;
  await catalog.createNamespace('default');
  const schema = {
    type: 'struct' as const,
    'schema-id': 0,
    fields: [column(1, 'n', 'int'), column(2, 'a'), column(3, 'b')],
  };
  tableUuid = (await catalog.createTable('default', { name: 't', schema })).metadata['table-uuid'];
  started = await harness.start(still);
  stream = openStream(started.client, { logId: 'a', epoch: 1 });
  lsn = 0;
});
afterEach(() => harness.close());

const metadata = async () => (await catalog.loadTable('default', 't')).metadata;

/** Changes the columns of the table, as a client does. Returns the new schema. */
async function alter(...fields: NestedField[]): Promise<IcebergSchema> {
  const base = await metadata();
  const ids = [...walkFields({ type: 'struct', fields })].map(({ id }) => id);
  const last = Math.max(base['last-column-id'], ...ids);
  const updates = changeSchema(base, { ...currentSchema(base), fields }, last);
  return currentSchema(
    (await catalog.commitTable('default', 't', { requirements: sameColumns(base), updates })).metadata,
  );
}

/** Sends a row like an acceptor that knows the table with this schema. */
const send = (schema: IcebergSchema, values: readonly (string | number)[]): Promise<void> =>
  sendColumns(
    schema,
    values.map((value) => vectorFromArray([value], typeof value === 'number' ? new Int32() : new Utf8()).data[0]!),
  );

async function sendColumns(schema: IcebergSchema, columns: readonly Data[]): Promise<void> {
  const { stored } = userColumns(schema, {});
  const rows: LogRows = {
    table: 't',
    tableUuid,
    batch: recordBatchOf(stored, columns, 1),
    firstLsn: ++lsn,
    lastLsn: lsn,
    runs: [[lsn, 1]],
  };
  stream.send(rows);
  stream.through(lsn);
  await stream.acknowledged(lsn, 'memory');
}

/** Reads all rows like an engine that finds columns by their field ids. */
async function rows(shown = (column: string) => column): Promise<unknown[][]> {
  const table = await metadata();
  const { files } = await planFiles({ metadata: table, store: harness.store });
  const schema = currentSchema(table);
  const footers = files.map(({ file }) => openDataFile(file['file-path'].replace('file://', ''), table, file));
  const sql = rowsOfFiles(await Promise.all(footers), schema);
  const names = schema.fields.map(({ name }) => shown(`"${name}"`)).join(', ');
  return duckdb.query([], `SELECT ${names} FROM (${sql}) ORDER BY ALL`);
}

describe('rows of an older schema', () => {
  it('stay in their columns when two exchange their names, waiting, cut and committed ones', async () => {
    const before = currentSchema(await metadata());
    await send(before, [1, 'a1', 'b1']);
    await started.writer.flush();
    await send(before, [2, 'a2', 'b2']);
    const after = await alter(column(1, 'n', 'int'), column(2, 'b'), column(3, 'a'));
    await send(before, [3, 'a3', 'b3']);
    await send(after, [4, 'a4', 'b4']);
    await started.writer.flush();
    await stream.acknowledged(4);
    expect(await rows()).toEqual([
      [1, 'a1', 'b1'],
      [2, 'a2', 'b2'],
      [3, 'a3', 'b3'],
      [4, 'a4', 'b4'],
    ]);
    await started.writer.maintain();
    expect(await rows()).toHaveLength(4);
  });

  it('keep out of a column that has the name of a dropped one, whatever its type', async () => {
    const before = currentSchema(await metadata());
    await send(before, [1, 'a1', 'b1']);
    const after = await alter(column(1, 'n', 'int'), column(3, 'b'), column(4, 'a', 'int'));
    await send(after, [2, 'b2', 20]);
    await send(before, [3, 'a3', 'b3']);
    await started.writer.flush();
    await stream.acknowledged(3);
    expect(stream.refused).toEqual([]);
    expect(currentSchema(await metadata())).toEqual(after);
    expect(await rows()).toEqual([
      [1, 'b1', null],
      [2, 'b2', 20],
      [3, 'b3', null],
    ]);
  });

  it('are committed together with those that have a new column and the new name of another', async () => {
    const before = currentSchema(await metadata());
    await send(before, [1, 'a1', 'b1']);
    await askHotFiles(started.client, { tables: ['t'], logs: { a: { epoch: 1, lsn } } });
    const after = await alter(column(1, 'n', 'int'), column(2, 'x'), column(3, 'b'), column(4, 'c'));
    await send(after, [2, 'a2', 'b2', 'c2']);
    await started.writer.flush();
    await stream.acknowledged(2);
    expect(currentSchema(await metadata())).toEqual(after);
    expect(await rows()).toEqual([
      [1, 'a1', 'b1', null],
      [2, 'a2', 'b2', 'c2'],
    ]);
  });

  it('are still there when all of their columns are gone', async () => {
    const before = currentSchema(await metadata());
    await send(before, [1, 'a1', 'b1']);
    await alter(column(4, 'c'));
    await send(before, [2, 'a2', 'b2']);
    await started.writer.flush();
    await stream.acknowledged(2);
    expect(await rows()).toEqual([[null], [null]]);
    await started.writer.maintain();
    expect(await rows()).toEqual([[null], [null]]);
  });
});

it('new columns are learned before or after a commit, but not during one', async () => {
  const schema = currentSchema(await metadata());
  const calls: string[] = [];
  let running = 0;
  const commitMayEnd = Promise.withResolvers<void>();
  const commitBegan = Promise.withResolvers<void>();
  const counted = async <T>(name: string, call: () => Promise<T>): Promise<T> => {
    calls.push(running++ === 0 ? name : `${name} beside another call`);
    return call().finally(() => running--);
  };
  const slow: Catalog = {
    ...catalog,
    loadTable: (...table) => counted('load', () => catalog.loadTable(...table)),
    commitTable: (...commit) =>
      counted('commit', async () => {
        commitBegan.resolve();
        await commitMayEnd.promise;
        return catalog.commitTable(...commit);
      }),
  };
  started = await harness.start(still, { catalog: slow });
  stream = openStream(started.client, { logId: 'b', epoch: 1 });
  await send(schema, [1, 'a1', 'b1']);
  const flushed = started.writer.flush();
  await commitBegan.promise;
  await send(await alter(...schema.fields, column(4, 'c')), [2, 'a2', 'b2', 'c2']);
  // The new column isn't known until the commit ends, so this gives up after a while.
  await askHotFiles(started.client, { tables: ['t'], logs: { b: { epoch: 1, lsn } } });
  commitMayEnd.resolve();
  await flushed;
  await started.writer.flush();
  await stream.acknowledged(2);
  expect(calls.filter((call) => call.includes('beside'))).toEqual([]);
  expect(await rows()).toEqual([
    [1, 'a1', 'b1', null],
    [2, 'a2', 'b2', 'c2'],
  ]);
});

describe('fields within a column', () => {
  const struct = (...fields: NestedField[]) => ({ type: 'struct' as const, fields });
  const pair = (x: string, y: string) => struct(column(11, x), column(12, y));
  const listOf = (element: IcebergType, id: number) => ({
    type: 'list' as const,
    'element-id': id,
    element,
    'element-required': false,
  });
  const nested = (id: number, name: string, type: IcebergType): NestedField => ({ id, name, type, required: false });

  /** The column `s`, and a list and a map with the same fields. */
  const columns = (x: string, y: string, ...more: NestedField[]) => [
    column(1, 'n', 'int'),
    nested(4, 's', struct(...pair(x, y).fields, ...more)),
    nested(5, 'l', listOf(struct(column(14, x), column(15, y)), 13)),
    nested(6, 'm', {
      ...{ type: 'map' as const, 'key-id': 16, key: 'string', 'value-id': 17, 'value-required': false },
      value: struct(column(18, x), column(19, y)),
    }),
  ];
  const sendNested = (schema: IcebergSchema, n: number) => {
    const { fields } = userColumns(schema, {}).stored;
    const own = Object.fromEntries(fields[1]!.type.children.map(({ name }: Field) => [name, `${name}${n}`]));
    const { x, y } = own;
    const values = [n, own, [{ x, y }, null], new Map([['k', { x, y }]])];
    return sendColumns(
      schema,
      fields.map(({ type }, i) => vectorFromArray([values[i]], type).data[0]!),
    );
  };

  it('keep their values when they exchange their names or are dropped, waiting, cut, committed and compacted', async () => {
    const before = await alter(...columns('x', 'y', column(20, 'gone')));
    await sendNested(before, 1);
    await started.writer.flush();
    await sendNested(before, 2);
    await askHotFiles(started.client, { tables: ['t'], logs: { a: { epoch: 1, lsn } } });
    await sendNested(before, 3);
    const after = await alter(...columns('y', 'x', column(21, 'new')));
    await sendNested(before, 4);
    await sendNested(after, 5);
    await started.writer.flush();
    await stream.acknowledged(5);
    expect(currentSchema(await metadata())).toEqual(after);
    const swapped = (n: number) => ({ y: `x${n}`, x: `y${n}` });
    const moved = (n: number) => [n, { ...swapped(n), new: null }, [swapped(n), null], { k: swapped(n) }];
    const own = { x: 'x5', y: 'y5' };
    const expected = [...[1, 2, 3, 4].map(moved), [5, { ...own, new: 'new5' }, [own, null], { k: own }]];
    const found = async () =>
      (await rows((name) => `to_json(${name})`)).map((row) => row.map((value) => JSON.parse(String(value))));
    expect(await found()).toEqual(expected);
    await started.writer.maintain();
    expect(await found()).toEqual(expected);
  });
});

describe('rows of tables whose partition spec changes', () => {
  const partitionBy = async (sourceId: number, transform: string) => {
    const spec = {
      'spec-id': 0,
      fields: [{ 'source-id': sourceId, 'field-id': 1000 + sourceId, name: `p${sourceId}`, transform }],
    };
    const updates = [
      { action: 'add-spec' as const, spec },
      { action: 'set-default-spec' as const, 'spec-id': -1 },
    ];
    await catalog.commitTable('default', 't', { requirements: [], updates });
  };
  const partitions = async () => {
    const { files } = await planFiles({ metadata: await metadata(), store: harness.store });
    return files.map(({ file }) => [file['spec-id'], ...file.partition]).sort();
  };

  it('are listed by the spec by which they were divided, until compaction divides them anew', async () => {
    const schema = currentSchema(await metadata());
    await partitionBy(2, 'identity');
    await send(schema, [1, 'x', 'b1']);
    await send(schema, [11, 'x', 'b2']);
    await askHotFiles(started.client, { tables: ['t'], logs: { a: { epoch: 1, lsn } } });
    await partitionBy(1, 'truncate[10]');
    await started.writer.flush();
    await stream.acknowledged(2);
    expect(await partitions()).toEqual([[1, 'x']]);
    await send(schema, [2, 'x', 'b3']);
    await started.writer.flush();
    await stream.acknowledged(3);
    expect(await partitions()).toEqual([
      [1, 'x'],
      [2, 0],
    ]);
    await started.writer.maintain();
    expect(await partitions()).toEqual([
      [2, 0],
      [2, 0],
      [2, 10],
    ]);
    expect(await rows()).toEqual([
      [1, 'x', 'b1'],
      [2, 'x', 'b3'],
      [11, 'x', 'b2'],
    ]);
  });

  it('are not written again and again where the names of columns have clashed', async () => {
    await send(currentSchema(await metadata()), [1, 'x', 'b1']);
    await started.writer.flush();
    await stream.acknowledged(1);
    await partitionBy(1, 'truncate[10]');
    const formerNames = { 'signaldb.former-names': JSON.stringify({ 3: 'former' }) };
    await catalog.commitTable('default', 't', {
      requirements: [],
      updates: [{ action: 'set-properties', updates: formerNames }],
    });
    const before = await metadata();
    await started.writer.maintain();
    expect((await metadata())['current-snapshot-id']).toBe(before['current-snapshot-id']);
  });

  it('stay deleted if another engine deletes them by their values while they are divided anew', async () => {
    const schema = currentSchema(await metadata());
    await partitionBy(2, 'identity');
    await send(schema, [1, 'x', 'b1']);
    await send(schema, [11, 'x', 'b2']);
    await started.writer.flush();
    await stream.acknowledged(2);
    await partitionBy(1, 'truncate[10]');
    const database = openDatabase();
    let commits = 0;
    const commitTable: Catalog['commitTable'] = async (...commit) => {
      const deletion = { content: 'equality-deletes' as const, 'equality-ids': [1], rows: 'SELECT 1::INTEGER AS n' };
      if (++commits === 1) await deleteRows(harness, database, 't', deletion);
      return catalog.commitTable(...commit);
    };
    const other = await harness.start(still, { catalog: { ...catalog, commitTable } });
    await other.writer.maintain();
    expect(commits).toBeGreaterThan(0);
    await started.writer.maintain();
    expect(await rows()).toEqual([[11, 'x', 'b2']]);
    await database.close();
  });
});
