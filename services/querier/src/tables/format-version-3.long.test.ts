import { stat } from 'node:fs/promises';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type Database, openDatabase } from '@signaldb/duckdb';
import { appendFiles, type IcebergSchema } from '@signaldb/iceberg';
import { addDeleteFile } from '@signaldb/iceberg/testing/add-delete-file';
import { contentOf, listsOf, vectorOf } from '@signaldb/iceberg/testing/deletion-vector';
import { TestQuerier } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

let world: TestWorld;
let querier: TestQuerier;
let database: Database;
beforeAll(async () => {
  world = await TestWorld.open();
  querier = new TestQuerier(world);
  database = openDatabase();
});
afterAll(async () => {
  await database.close();
  await querier.close();
  await world.close();
});

const column = (id: number, name: string, type: string, more = {}) => ({ id, name, type, required: false, ...more });
const schema: IcebergSchema = {
  type: 'struct',
  'schema-id': 0,
  fields: [
    column(1, 'id', 'long'),
    column(2, 'time', 'timestamp_ns'),
    column(3, 'later', 'unknown'),
    column(4, 'shape', 'geometry'),
    column(6, 'zoned', 'timestamptz_ns'),
  ],
};

/** Writes a data file as another engine does, and commits it. Returns its URI. */
async function write(name: string, rows: string): Promise<string> {
  const { metadata } = await world.catalog.loadTable('default', 'things');
  const uri = `${metadata.location}/data/${name}.parquet`;
  const path = uri.replace('file://', '');
  const connection = database.connect();
  await world.store.put(world.store.keyOf(uri), Buffer.alloc(0));
  await connection.run(`COPY (${rows}) TO '${path}' (FORMAT parquet)`);
  await connection.close();
  const file = { 'file-path': uri, 'file-size-in-bytes': (await stat(path)).size, 'record-count': 5, partition: [] };
  await appendFiles({ catalog: world.catalog, store: world.store, ns: 'default', table: 'things', files: [file] });
  return uri;
}

const rowsOf = async (sql: string) =>
  (await querier.sql(sql)).rows.map((row) => Object.values(row).map(String).join(' '));

it('have default values, deletion vectors and types that older ones lack', async () => {
  const { catalog, store } = world;
  await catalog.createNamespace('default');
  const { metadata } = await catalog.createTable('default', {
    name: 'things',
    schema,
    properties: { 'format-version': '3' },
  });
  const time = 'make_timestamp_ns(1700000000123456780 + id) AS time, time::TIMESTAMPTZ_NS AS zoned';
  const first = await write('first', `SELECT id, ${time}, 'x'::BLOB AS shape FROM range(5) t(id)`);
  const added = { ...schema, fields: [...schema.fields, column(5, 'n', 'int', { 'initial-default': 7 })] };
  await catalog.commitTable('default', 'things', {
    requirements: [],
    updates: [
      { action: 'add-schema', schema: added },
      { action: 'set-current-schema', 'schema-id': -1 },
    ],
  });
  const second = await write(
    'second',
    `SELECT id, ${time}, NULL::BLOB AS shape, NULL::INT AS n FROM range(5, 10) t(id)`,
  );
  expect(await rowsOf('SELECT id, n, later FROM things ORDER BY id')).toEqual([
    ...[0, 1, 2, 3, 4].map((id) => `${id} 7 null`),
    ...[5, 6, 7, 8, 9].map((id) => `${id} null null`),
  ]);
  expect(await rowsOf('SELECT time::VARCHAR FROM things WHERE id = 4')).toEqual(['2023-11-14 22:13:20.123456784']);
  expect(await rowsOf('SELECT zoned::VARCHAR FROM things WHERE id = 4')).toEqual(['2023-11-14 22:13:20.123456784+00']);

  const vectors = [[1, 3], [0]].map((rows) => vectorOf(contentOf([0, listsOf([0, rows])])));
  const uri = `${metadata.location}/data/deletes.puffin`;
  await store.put(store.keyOf(uri), Buffer.concat([Buffer.from('PFA1'), ...vectors]));
  for (const [i, file] of [first, second].entries())
    await addDeleteFile(world, ['default', 'things'], {
      content: 'position-deletes',
      'file-format': 'PUFFIN',
      'file-path': uri,
      'file-size-in-bytes': 200,
      'record-count': 2 - i,
      'spec-id': 0,
      partition: [],
      'referenced-data-file': file,
      'content-offset': 4 + i * vectors[0]!.length,
      'content-size-in-bytes': vectors[i]!.length,
    });
  expect(await rowsOf('SELECT id FROM things ORDER BY id')).toEqual(['0', '2', '4', '6', '7', '8', '9']);
  await expect(querier.sql('SELECT shape FROM things')).rejects.toThrow('column "shape" has the type geometry');
  expect(await rowsOf('SELECT count(shape) FROM things WHERE id > 5')).toEqual(['0']);
});
