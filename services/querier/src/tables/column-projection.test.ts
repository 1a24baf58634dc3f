// https://iceberg.apache.org/spec/#column-projection
import { randomUUID } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type Database, openDatabase } from '@signaldb/duckdb';
import {
  appendFiles,
  changeSchema,
  changeTable,
  currentSchema,
  type IcebergType,
  type MappedField,
  type NestedField,
  nameMappingProperty,
  planFiles,
  type Value,
} from '@signaldb/iceberg';
import { addDeleteFile } from '@signaldb/iceberg/testing/add-delete-file';
import { readFooter, writeFooter } from '@signaldb/parquet';
import { traceIdOf, tracesOf } from '../testing/spans.ts';
import { TestQuerier } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

let world: TestWorld;
let querier: TestQuerier;
let duckdb: Database;
beforeAll(async () => {
  world = await TestWorld.open();
  await world.write('traces', tracesOf([{ trace: 'a', id: '1', attributes: { route: '/cart' } }]));
  await world.commit();
  await world.forgetHot();
  querier = new TestQuerier(world);
  duckdb = openDatabase({});
});
afterAll(async () => {
  await querier.close();
  await world.close();
  await duckdb.close();
});

const field = (id: number, name: string, type: IcebergType = 'int'): NestedField => ({
  id,
  name,
  type,
  required: false,
});
const struct = (...fields: NestedField[]) => ({ type: 'struct', 'schema-id': 0, fields }) as const;
const list = (id: number, element: IcebergType) =>
  ({ type: 'list', 'element-id': id, element, 'element-required': false }) as const;
const metadataOf = async (table: string) => (await world.catalog.loadTable('default', table)).metadata;
const rowsOf = async (sql: string) => (await querier.sql(sql)).rows;

function create(
  name: string,
  fields: NestedField[],
  { mapping, identity = [] }: { mapping?: MappedField[]; identity?: number[] } = {},
) {
  const partitions = identity.map((id, i) => ({
    'source-id': id,
    'field-id': 1000 + i,
    name: `p${i}`,
    transform: 'identity',
  }));
  return world.catalog.createTable('default', {
    name,
    schema: struct(...fields),
    'partition-spec': { 'spec-id': 0, fields: partitions },
    properties: mapping ? { [nameMappingProperty]: JSON.stringify(mapping) } : {},
  });
}

interface FileOptions {
  readonly ids?: string;
  readonly partition?: readonly (Value | null)[];
  /** New names for elements of the file's schema. */
  readonly names?: Readonly<Record<string, string>>;
}

/** Writes the rows of a query to a file in the table's folder. It has no field ids, unless some are given. */
async function fileOf(table: string, select: string, { ids, partition = [], names = {} }: FileOptions = {}) {
  const uri = `${(await metadataOf(table)).location}/data/part-${randomUUID()}.parquet`;
  const path = uri.replace('file://', '');
  await mkdir(dirname(path), { recursive: true });
  const connection = duckdb.connect();
  await connection.run(`COPY (${select}) TO '${path}' (FORMAT parquet${ids ? `, FIELD_IDS ${ids}` : ''})`);
  await connection.close();
  const written = await readFile(path);
  const footer = await readFooter(written);
  const schema = footer.schema.map((element) => ({ ...element, name: names[element.name] ?? element.name }));
  const bytes = Buffer.concat([written, writeFooter({ ...footer, schema })]);
  await writeFile(path, bytes);
  return { 'file-path': uri, 'file-size-in-bytes': bytes.length, 'record-count': footer.num_rows, partition };
}

async function add(table: string, select: string, options?: FileOptions): Promise<void> {
  const { catalog, store } = world;
  await appendFiles({ catalog, store, ns: 'default', table, files: [await fileOf(table, select, options)] });
}

/** Changes the columns as ALTER TABLE does. */
const alter = (table: string, fields: (before: readonly NestedField[]) => NestedField[]) =>
  changeTable(world.catalog, 'default', table, randomUUID(), (base) => {
    const schema = struct(...fields(currentSchema(base).fields));
    const lastId = Math.max(base['last-column-id'], ...schema.fields.map(({ id }) => id));
    return { requirements: [], updates: changeSchema(base, schema, lastId) };
  });

it('finds columns without ids by any name in the mapping, at every level, and no others', async () => {
  const columns = [
    field(1, 'town', 'string'),
    field(2, 'l', list(5, struct(field(6, 'y', 'long')))),
    field(3, 'a'),
    field(4, 'b'),
  ];
  const element = { 'field-id': 5, names: ['element'], fields: [{ 'field-id': 6, names: ['y', 'x'] }] };
  const mapping = [
    { 'field-id': 1, names: ['town', 'city'] },
    { 'field-id': 2, names: ['l'], fields: [element] },
    { 'field-id': 3, names: [] },
    { names: ['b'] },
  ];
  await create('mapped', columns, { mapping });
  await add('mapped', "SELECT 'A' AS city, [{x: 1, z: 9}] AS l, 9 AS a, 9 AS b, 9 AS surplus");
  await add('mapped', "SELECT 'B' AS town, [{y: 2}] AS l", { names: { list: 'bag', element: 'array_element' } });
  await add('mapped', "SELECT 'C' AS town, [3] AS l", { names: { list: 'array', element: 'x' } });
  await add('mapped', "SELECT 'D' AS b, 4 AS town", { ids: '{b: 1, town: 3}' });
  expect(await rowsOf('SELECT * REPLACE (l[1].y::INT AS l) FROM mapped ORDER BY town')).toEqual([
    { town: 'A', l: 1, a: null, b: null },
    { town: 'B', l: 2, a: null, b: null },
    { town: 'C', l: 3, a: null, b: null },
    { town: 'D', l: null, a: 4, b: null },
  ]);
});

it('takes the values of identity partitions for columns that a file lacks, or has without an id', async () => {
  const columns = [field(1, 'n'), field(2, 'region', 'string'), field(3, 's', struct(field(4, 'day', 'date')))];
  await create('hive', columns, { identity: [2, 4] });
  await add('hive', 'SELECT 1 AS n', { partition: ["e'u", 1] });
  await add('hive', 'SELECT 2 AS n', { partition: ['us', 2] });
  await add('hive', "SELECT 3 AS n, 'stale' AS region", { partition: ['us', 2] });
  await add('hive', 'SELECT 4 AS n', { partition: [null, null] });
  expect(await rowsOf('SELECT region, s.day::VARCHAR AS day FROM hive ORDER BY n')).toEqual([
    { region: "e'u", day: '1970-01-02' },
    { region: 'us', day: '1970-01-03' },
    { region: 'us', day: '1970-01-03' },
    { region: null, day: null },
  ]);
});

it('leaves names with the columns of files without ids when ALTER TABLE gives them to others', async () => {
  await create('altered', [field(1, 'a'), field(2, 'b'), field(3, 'c')]);
  await add('altered', 'SELECT 1 AS a, 2 AS b');
  await alter('altered', () => [field(1, 'renamed')]);
  await alter('altered', (before) => [...before, field(4, 'a'), field(5, 'b'), field(6, 'c')]);
  await alter('altered', (before) => [...before, field(7, 'd')]);
  await add('altered', 'SELECT 3 AS renamed, 4 AS c, 5 AS d');
  expect(await rowsOf('FROM altered ORDER BY renamed')).toEqual([
    { renamed: 1, a: null, b: null, c: null, d: null },
    { renamed: 3, a: null, b: null, c: 4, d: 5 },
  ]);
});

it('applies equality deletes whose column was dropped', async () => {
  await create('deleted', [field(1, 'n'), field(2, 'gone')]);
  await add('deleted', 'FROM (VALUES (1, 10), (2, 20)) t(n, gone)', { ids: '{n: 1, gone: 2}' });
  const file = await fileOf('deleted', 'SELECT 10 AS gone', { ids: '{gone: 2}' });
  await addDeleteFile(world, ['default', 'deleted'], {
    ...file,
    'spec-id': 0,
    content: 'equality-deletes',
    'equality-ids': [2],
  });
  await alter('deleted', () => [field(1, 'n'), field(3, 'gone')]);
  expect(await rowsOf('FROM deleted')).toEqual([{ n: 2, gone: null }]);
});

it('finds attributes in SQL and TraceQL, however a file has them', async () => {
  const metadata = await metadataOf('traces');
  const { file } = (await planFiles({ metadata, store: world.store })).files[0]!;
  const { id } = currentSchema(metadata).fields.find(({ name }) => name === 'span.route')!;
  const spans = (trace: string, more = '') =>
    `SELECT * EXCLUDE ("span_x2Eroute") REPLACE ('${traceIdOf(trace)}' AS trace_id) ${more} FROM '${file['file-path'].replace('file://', '')}'`;
  const { partition } = file;
  await add('traces', spans('b', `, '/cart' AS "span.route"`), { partition, ids: `{"span.route": ${id}}` });
  await add('traces', spans('c', `, '/cart' AS "span.route"`), { partition });
  const spec = metadata['partition-specs'][0]!;
  const byRoute = { 'source-id': id, 'field-id': 1001, name: 'route', transform: 'identity' };
  await world.catalog.commitTable('default', 'traces', {
    requirements: [],
    updates: [
      { action: 'add-spec', spec: { 'spec-id': 1, fields: [...spec.fields, byRoute] } },
      { action: 'set-default-spec', 'spec-id': -1 },
    ],
  });
  await add('traces', spans('d'), { partition: [...partition, '/cart'] });
  const expectAll = async (name: string) => {
    expect(await rowsOf(`SELECT "${name}" AS r FROM traces`)).toEqual(Array(4).fill({ r: '/cart' }));
    const found = await querier.get({ kind: 'search', q: `{ ${name} = "/cart" }` });
    expect(found.rows.map(({ trace_id }) => trace_id).sort()).toEqual(['a', 'b', 'c', 'd'].map(traceIdOf));
    for (const traceId of ['a', 'd'])
      expect((await querier.get({ kind: 'trace', traceId })).rows).toMatchObject([{ [name]: '/cart' }]);
    expect((await querier.get({ kind: 'tag_values', tag: name })).rows).toEqual([{ type: 'string', value: '/cart' }]);
  };
  await expectAll('span.route');
  await alter('traces', (before) => before.map((one) => (one.id === id ? { ...one, name: 'span.path' } : one)));
  await expectAll('span.path');
});
