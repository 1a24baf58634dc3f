// Compaction and erasure read files as queries do. https://iceberg.apache.org/spec/#column-projection
import { randomUUID } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from '@jest/globals';
import { type Database, openDatabase } from '@signaldb/duckdb';
import {
  appendFiles,
  type IcebergType,
  type MappedField,
  type NestedField,
  type NewDataFile,
  nameMappingProperty,
} from '@signaldb/iceberg';
import { dataFileMetrics, fileFields, readFileFooter, readFooter, writeFooter } from '@signaldb/parquet';
import { createLogger } from '@signaldb/runtime';
import { formerVersionIds, userTableProperty, versionFields } from '@signaldb/tables';
import { writerConfig } from '../config.ts';
import { deleteRows } from '../testing/delete-rows.ts';
import { type DuckDbReader, openDuckDbReader } from '../testing/duckdb.ts';
import { type Harness, openHarness } from '../testing/harness.ts';
import { eraseFromTable } from './erasure/erase.ts';

let duckdb: DuckDbReader;
let database: Database;
let harness: Harness;
beforeAll(async () => {
  duckdb = await openDuckDbReader();
  database = openDatabase({});
});
afterAll(async () => {
  await duckdb.close();
  await database.close();
});
beforeEach(async () => {
  harness = await openHarness();
  await harness.catalog.createNamespace('default');
});
afterEach(() => harness.close());

const field = (id: number, name: string, type: IcebergType = 'int'): NestedField => ({
  id,
  name,
  type,
  required: false,
});
const struct = (...fields: NestedField[]) => ({ type: 'struct', 'schema-id': 0, fields }) as const;
const mapped = (id: number, ...names: string[]): MappedField => ({ 'field-id': id, names });
const files = () => harness.files('default', 't');
const rows = async (columns = '*') => duckdb.query(await files(), `SELECT ${columns} FROM FILES ORDER BY ALL`);

const create = (fields: NestedField[], mapping: MappedField[], identity: number[] = []) =>
  harness.catalog.createTable('default', {
    name: 't',
    schema: struct(...fields),
    'partition-spec': {
      'spec-id': 0,
      fields: identity.map((id) => ({ 'source-id': id, 'field-id': 1000, name: 'p', transform: 'identity' })),
    },
    properties: { [nameMappingProperty]: JSON.stringify(mapping) },
  });

/** Adds a file with the rows of a query. With `ids`, it is like a file of SignalDB 0.1, whose columns have the table's names. */
async function add(
  select: string,
  { ids, ...more }: Partial<NewDataFile> & { readonly ids?: string } = {},
): Promise<string> {
  const { catalog, store } = harness;
  const uri = `${(await catalog.loadTable('default', 't')).metadata.location}/data/${randomUUID()}.parquet`;
  const path = uri.replace('file://', '');
  await mkdir(dirname(path), { recursive: true });
  const connection = database.connect();
  await connection.run(`COPY (${select}) TO '${path}' (FORMAT parquet${ids ? `, FIELD_IDS ${ids}` : ''})`);
  await connection.close();
  const written = await readFile(path);
  const footer = await readFooter(written);
  const bytes = ids
    ? Buffer.concat([written, writeFooter({ ...footer, created_by: 'signaldb version 0.1.0' })])
    : written;
  await writeFile(path, bytes);
  const file = {
    ...dataFileMetrics(footer),
    'file-path': uri,
    'file-size-in-bytes': bytes.length,
    partition: [],
    ...more,
  };
  await appendFiles({ catalog, store, ns: 'default', table: 't', files: [file] });
  return path;
}

const settings = () => ({
  ...harness,
  config: { ...writerConfig.parse({}), encoderThreads: 0, deleteGraceMs: 0, commitIntervalMs: 1 },
  logger: createLogger({ level: 'silent' }),
  signal: new AbortController().signal,
  now: Date.now,
});
const erase = (where: string) =>
  eraseFromTable({ ...settings(), tenant: 'default', table: 't', where, countRows: async () => 0 });
const compact = async () => (await harness.start({ compactFilesMin: 2 })).writer.maintain();
/** Only files of similar sizes are combined. */
const padding = "repeat('x', 200) AS pad";

it('keeps the values of renamed columns and of partitions, and widens types', async () => {
  const columns = [field(1, 'n', 'long'), field(2, 'region', 'string'), field(3, 's', struct(field(4, 'y')))];
  const mapping = [mapped(1, 'n', 'old'), mapped(2, 'region'), { ...mapped(3, 's'), fields: [mapped(4, 'y', 'x')] }];
  await create(columns, [...mapping, { names: ['pad'] }], [2]);
  await add(`SELECT 1 AS old, {x: 7} AS s, ${padding}`, { partition: ['eu'] });
  await add(`SELECT 2::BIGINT AS n, {y: 8} AS s, ${padding}`, { partition: ['eu'] });
  await add('FROM (VALUES (3, {x: 9}), (4, {x: 9})) t(old, s)', { partition: ['us'] });
  await compact();
  expect(await erase("region = 'us' AND n = 3 AND s.y = 9")).toEqual({ rows: 1, files: 1 });
  expect(await files()).toHaveLength(2);
  expect(await rows('n, region, s.y')).toEqual([
    ['1', 'eu', 7],
    ['2', 'eu', 8],
    ['4', 'us', 9],
  ]);
});

it('keeps two columns apart that have the same name in different files', async () => {
  await create([field(1, 'a.b'), field(2, 'a_x2Eb')], []);
  await add('SELECT 1 AS a_x2Eb', { ids: '{a_x2Eb: 1}' });
  await add('SELECT 2 AS a_x2Eb', { ids: '{a_x2Eb: 2}' });
  await compact();
  const [path, ...others] = await files();
  expect(others).toEqual([]);
  expect(await duckdb.query([], `FROM read_parquet('${path}') ORDER BY ALL`)).toEqual([
    [1, null],
    [null, 2],
  ]);
});

it('does not rewrite files again that have the names of renamed columns and cannot be joined', async () => {
  await create([field(1, 'n')], []);
  await harness.catalog.commitTable('default', 't', {
    requirements: [],
    updates: [{ action: 'set-properties', updates: { 'signaldb.former-names': '{"1":"N"}' } }],
  });
  for (const n of [1, 2]) await add(`SELECT ${n} AS n`, { ids: '{n: 1}' });
  const { writer } = await harness.start({ compactFilesMin: 2, coldFileBytesMax: 1 });
  await writer.maintain();
  const before = await files();
  await writer.maintain();
  expect(await files()).toEqual(before);
  expect(await rows()).toEqual([[1], [2]]);
});

it('writes default values for files that lack their column', async () => {
  const { metadata, 'metadata-location': uri } = await create(
    [field(1, 'n'), field(2, 'd')],
    [mapped(1, 'n'), mapped(2, 'd'), { names: ['pad'] }],
  );
  // Other catalogs accept default values in format version 2.
  const schemas = [struct(field(1, 'n'), { ...field(2, 'd'), 'initial-default': 7 })];
  await writeFile(uri!.replace('file://', ''), JSON.stringify({ ...metadata, schemas }));
  harness.forgetMetadata();
  await add(`SELECT 1 AS n, ${padding}`);
  await add(`SELECT 2 AS n, NULL::INT AS d, ${padding}`);
  await compact();
  expect(await rows()).toEqual([
    [1, 7],
    [2, null],
  ]);
});

it.each<[string, string, Partial<NewDataFile> & { ids?: string }, RegExp]>([
  ['a column that the mapping lacks', '5 AS surplus', {}, /column "surplus" has no field id/],
  ['such a field within a column', '{z: 5} AS s', {}, /column "s.z" has no field id/],
  ['an id that the table never had', '5 AS m', { ids: '{n: 1, m: 99}' }, /field id 99/],
  [
    'values for a field whose name was given away',
    "'x' AS other",
    { 'value-counts': new Map([[3, 1]]) },
    /values for "m"/,
  ],
])('leaves a file alone that has %s', async (_what, column, options, reason) => {
  const columns = [field(1, 'n'), field(2, 's', struct(field(4, 'y'))), field(3, 'm')];
  await create(columns, [mapped(1, 'n'), mapped(2, 's'), mapped(3, 'm'), { names: ['pad', 'other'] }]);
  const path = await add(`SELECT 1 AS n, ${column}, ${padding}`, options);
  for (const n of [2, 3]) await add(`SELECT ${n} AS n, ${padding}`);
  await compact();
  expect(await files()).toHaveLength(2);
  await expect(erase('n <= 2')).rejects.toThrow(reason);
  expect(await files()).toContain(path);
  expect(await rows('n')).toEqual([[1], [3]]);
});

it('applies equality deletes whose column was dropped', async () => {
  await create([field(1, 'n'), field(2, 'gone')], []);
  await add('FROM (VALUES (1, 10), (2, 20)) t(n, gone)', { ids: '{n: 1, gone: 2}' });
  const deleted = 'SELECT 10 AS "signaldb dropped 2"';
  await deleteRows(harness, database, 't', { content: 'equality-deletes', 'equality-ids': [2], rows: deleted });
  await harness.catalog.commitTable('default', 't', {
    requirements: [],
    updates: [
      { action: 'add-schema', schema: struct(field(1, 'n')) },
      { action: 'set-current-schema', 'schema-id': -1 },
    ],
  });
  await compact();
  expect(await rows()).toEqual([[2]]);
});

it('erases rows of files that are partitioned by a dropped column', async () => {
  await create([field(1, 'n'), field(2, 'city', 'string')], [mapped(1, 'n'), mapped(2, 'city')], [2]);
  for (const n of [1, 2, 3]) await add(`SELECT ${n} AS n`, { partition: [`city ${n}`] });
  await harness.catalog.commitTable('default', 't', {
    requirements: [],
    updates: [
      { action: 'add-spec', spec: { 'spec-id': 1, fields: [] } },
      { action: 'set-default-spec', 'spec-id': -1 },
      { action: 'add-schema', schema: struct(field(1, 'n')) },
      { action: 'set-current-schema', 'schema-id': -1 },
    ],
  });
  // The first erasure expires all snapshots that have the column.
  for (const n of [1, 2]) expect(await erase(`n = ${n}`)).toEqual({ rows: 1, files: 1 });
  expect(await rows()).toEqual([[3]]);
});

it('gives columns the names of Iceberg’s writers, unless two would get the same', async () => {
  await create(
    [field(1, 'a.b'), field(2, '1 é'), field(3, 'c.d'), field(4, 'c_x2ed'), field(5, 's', struct(field(6, 'x-y')))],
    [],
  );
  const ids = '{"a.b": 1, "1 é": 2, "c.d": 3, c_x2ed: 4, s: {__duckdb_field_id: 5, "x-y": 6}}';
  const select = `SELECT 1 AS "a.b", 2 AS "1 é", 3 AS "c.d", 4 AS c_x2ed, {'x-y': 5} AS s`;
  // The second round combines a file that has the new names with files that have the old ones.
  for (const _ of [1, 2]) {
    await add(select, { ids });
    await add(select, { ids });
    await compact();
  }
  const [path, ...others] = await files();
  expect(others).toEqual([]);
  const names = (await readFileFooter(path!)).schema.slice(1).map(({ name }) => name);
  expect(names).toEqual(['a_x2Eb', '_1_x20é', 'c.d', 'c_x2ed', 's', 'x_x2Dy']);
  expect(await rows('* REPLACE (s.x_x2Dy AS s)')).toEqual(Array(4).fill([1, 2, 3, 4, 5]));
});

it('gives the version columns of a primary-key table their reserved ids, with their values', async () => {
  await harness.catalog.createTable('default', {
    name: 't',
    schema: { ...struct({ ...field(1, 'id'), required: true }), 'identifier-field-ids': [1] },
    properties: { [userTableProperty]: 'primary_key' },
  });
  const names = versionFields.map(({ name }) => name);
  const ids = `{id: 1, ${names.map((name, i) => `${name}: ${formerVersionIds[i]}`).join(', ')}}`;
  await add(`FROM (VALUES (1, 2::BIGINT, 3::BIGINT, 4, false)) t(id, ${names.join(', ')})`, { ids });
  await compact();
  const stored = fileFields((await readFileFooter((await files())[0]!)).schema);
  expect(stored.map(({ id }) => id)).toEqual([1, 2_147_483_451, 2_147_483_452, 2_147_483_453, 2_147_483_454]);
  expect(await rows()).toEqual([[1, '2', '3', 4, false]]);
});
