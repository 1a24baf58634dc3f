import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { encodeIpcStream, recordBatchOf } from '@signaldb/flight';
import { Status } from '@signaldb/grpc';
import { nameMapping, nameMappingProperty, sqlTypesProperty, storeColumns } from '@signaldb/iceberg';
import { describeStatement, schemaOfText, writePlan } from '@signaldb/protocol';
import { userTableProperty } from '@signaldb/tables';
import {
  Decimal,
  Duration,
  Field,
  FixedSizeBinary,
  FixedSizeList,
  Int32,
  IntervalMonthDayNano,
  List,
  Schema,
  Struct,
  TimestampNanosecond,
  TimeUnit,
  Uint8,
  Uint64,
  Utf8,
  vectorFromArray,
} from 'apache-arrow';
import { tracesOf } from '../../testing/spans.ts';
import { TestQuerier } from '../../testing/test-querier.ts';
import { TestWorld } from '../../testing/test-world.ts';

let world: TestWorld;
let querier: TestQuerier;
beforeAll(async () => {
  world = await TestWorld.open();
  querier = new TestQuerier(world);
  await world.write('traces', tracesOf([{ trace: 'a1', id: '1', service: 'shop' }]));
  await makeTable('items', [
    new Field('id', new Uint8(), false),
    new Field('name', new Utf8(), true),
    new Field('price', new Int32(), true),
  ]);
  await makeTable('Odd', [
    new Field('big', new Uint64(), true),
    new Field('at ns', new TimestampNanosecond(), true),
    new Field('took', new Duration(TimeUnit.MILLISECOND), true),
    new Field('every', new IntervalMonthDayNano(), true),
    new Field('pair', new FixedSizeList(2, new Field('item', new Uint8(), true)), true),
    new Field('s', new Struct([new Field('x.y', new List(new Field('item', new Uint64(), true)), true)]), true),
    new Field('key', new FixedSizeBinary(16), true, new Map([['ARROW:extension:name', 'arrow.uuid']])),
  ]);
});
afterAll(async () => {
  await querier.close();
  await world.close();
});

/** Creates a table as an acceptor does. */
async function makeTable(name: string, fields: Field[], key?: { 'identifier-field-ids': number[] }): Promise<void> {
  const { schema, sqlTypes } = storeColumns(new Schema(fields));
  const properties = {
    ...(key && { [userTableProperty]: 'primary_key' }),
    [nameMappingProperty]: JSON.stringify(nameMapping(schema)),
    [sqlTypesProperty]: JSON.stringify(sqlTypes),
  };
  await world.catalog.createNamespace('default').catch(() => {});
  await world.catalog.createTable('default', { name, schema: { ...schema, ...key }, properties });
}

/** Runs a statement that writes. Returns its plan and the rows to write. */
async function write(sql: string, parameters?: string) {
  const { messages, rows, schema } = await querier.get({ kind: 'write', sql, ...(parameters && { parameters }) });
  const { schemaIpc, ...plan } = writePlan.parse(messages[0]!.appMetadata!);
  const text = schemaIpc || plan.changes?.schemaIpc;
  const made = text ? schemaOfText(text) : undefined;
  const columns = made?.fields.map(({ name, type, nullable }) => `${name} ${type}${nullable ? '' : ' NOT NULL'}`);
  return { plan, columns, schema, rows: rows.map((row) => Object.values(row)) };
}

function parametersOf(...rows: (readonly [number | null, string | null])[]): string {
  const fields = [new Field('1', new Int32(), true), new Field('2', new Utf8(), true)];
  const columns = [
    vectorFromArray(
      rows.map(([id]) => id),
      new Int32(),
    ).data[0]!,
    vectorFromArray(
      rows.map(([, name]) => name),
      new Utf8(),
    ).data[0]!,
  ];
  const batch = recordBatchOf(new Schema(fields), columns, rows.length);
  return Buffer.concat(encodeIpcStream({ schema: batch.schema, batches: [batch] })).toString('base64');
}

describe('CREATE TABLE', () => {
  it('has UUIDs within other types', async () => {
    const { columns } = await write('CREATE TABLE t (a UUID[], b STRUCT(uuid TEXT, id UUID, "UUID[]" JSON))');
    expect(columns).toEqual([
      'a List<FixedSizeBinary[16]>',
      'b Struct<{uuid:Utf8, id:FixedSizeBinary[16], UUID[]:Utf8}>',
    ]);
  });

  it('has the columns that DuckDB makes of it', async () => {
    const { plan, columns, rows } = await write(`CREATE TABLE t (
      a UTINYINT, b DECIMAL(12, 3) NOT NULL, "c d" TIMESTAMP_NS, e STRUCT(x INTERVAL, y UBIGINT[2])[], f UUID, g TEXT PRIMARY KEY
    )`);
    expect(plan).toEqual({ action: 'create_table', table: 't', orReplace: false, primaryKey: ['g'] });
    expect(columns).toEqual([
      'a Uint8',
      'b Decimal[12e+3] NOT NULL',
      'c d Timestamp<NANOSECOND>',
      'e List<Struct<{x:Interval<MONTH_DAY_NANO>, y:FixedSizeList[2]<Uint64>}>>',
      'f FixedSizeBinary[16]',
      'g Utf8 NOT NULL',
    ]);
    expect(rows).toEqual([]);
  });

  it('of a query has its rows, also those of the table that it replaces', async () => {
    const { plan, columns, rows } = await write(
      'CREATE OR REPLACE TABLE signaldb."default".ITEMS AS SELECT ? + 1 AS n, service_name || ? AS t FROM traces, range(2)',
      parametersOf([41, '!']),
    );
    expect(plan).toMatchObject({ action: 'create_table_as', table: 'ITEMS', orReplace: true, primaryKey: [] });
    expect(columns).toEqual(['n Int64', 't Utf8']);
    expect(rows).toEqual([
      [42n, 'shop!'],
      [42n, 'shop!'],
    ]);
  });

  it('is nothing where there is one and may be', async () => {
    expect((await write('CREATE TABLE IF NOT EXISTS items (a INT)')).plan).toMatchObject({ action: 'none' });
    expect((await write('DROP TABLE IF EXISTS nothing')).plan).toMatchObject({ action: 'none' });
    expect((await write('DROP TABLE ITEMS')).plan).toMatchObject({ action: 'drop_table', table: 'items' });
  });
});

it('takes the table that is spelled like in the statement, if others differ only in case', async () => {
  await makeTable('Pair', [new Field('a', new Int32(), true)]);
  await makeTable('pair', [new Field('b', new Int32(), true)]);
  for (const name of ['Pair', 'pair'])
    expect((await write(`DROP TABLE ${name}`)).plan).toMatchObject({ action: 'drop_table', table: name });
  const columnsOf = async (name: string) => (await querier.sql(`SELECT * FROM ${name}`)).schema!.fields;
  expect(await columnsOf('Pair')).toMatchObject([{ name: 'a' }]);
  expect(await columnsOf('pair')).toMatchObject([{ name: 'b' }]);
  expect(await columnsOf('PAIR')).toHaveLength(1);
  await expect(querier.sql('SELECT * FROM Pair, pair')).rejects.toMatchObject({
    code: Status.INVALID_ARGUMENT,
    details: 'one statement can’t read both Pair and pair, because SQL ignores case in names; rename one of them',
  });
});

describe('ALTER TABLE', () => {
  it.each([
    ['ADD note VARCHAR', ['note Utf8']],
    ['ADD COLUMN IF NOT EXISTS "a b" DECIMAL(9, 2)', ['a b Decimal[9e+2]']],
    ['ALTER COLUMN PRICE TYPE BIGINT', ['price Int64']],
  ])('%s names the column and its type', async (change, expected) => {
    const { plan, columns } = await write(`ALTER TABLE Items ${change}`);
    expect(plan).toMatchObject({ action: 'alter_table', table: 'items' });
    expect(columns).toEqual(expected);
  });

  it('says what changes beside types', async () => {
    const { plan } = await write('ALTER TABLE ITEMS ADD "at" TIMESTAMP FIRST');
    expect(plan).toMatchObject({ table: 'items', changes: { moveColumns: [{ name: 'at', after: null }] } });
    const dropped = await write('ALTER TABLE items DROP COLUMN IF EXISTS Price');
    expect(dropped.plan).toMatchObject({ action: 'alter_table', changes: { dropColumns: ['Price'] } });
    const set = await write("ALTER TABLE traces SET TBLPROPERTIES ('signaldb.retention' = '7d')");
    expect(set.plan).toMatchObject({ table: 'traces', changes: { properties: { 'signaldb.retention': '7d' } } });
  });

  it.each([
    'ALTER TABLE items ADD COLUMN IF NOT EXISTS name INT',
    'ALTER TABLE items DROP COLUMN IF EXISTS nothing',
    'ALTER TABLE IF EXISTS nothing ADD a INT',
  ])('%s is nothing', async (sql) => {
    expect((await write(sql)).plan).toMatchObject({ action: 'none' });
  });

  it.each([
    ['items ADD name INT', Status.ALREADY_EXISTS, 'already has a column name'],
    ['items ADD a INT NOT NULL', Status.INVALID_ARGUMENT, 'leave out NOT NULL'],
    ['items ADD a INT DEFAULT 1', Status.INVALID_ARGUMENT, 'defaults'],
    ['items ALTER a TYPE BIGINT', Status.NOT_FOUND, 'has no column a'],
    ['traces RENAME COLUMN name TO title', Status.INVALID_ARGUMENT, 'signal'],
    ["items ADD a INT) AS (FROM read_text('/etc/passwd')", Status.INVALID_ARGUMENT, 'expected the name of a column'],
    ['nothing ADD a INT', Status.NOT_FOUND, 'there is no table nothing'],
    ['traces ADD a INT', Status.INVALID_ARGUMENT, 'signal'],
  ])('%s is rejected', async (change, code, message) => {
    await expect(write(`ALTER TABLE ${change}`)).rejects.toMatchObject({
      code,
      message: expect.stringContaining(message),
    });
  });
});

describe('a view', () => {
  it('has the query as it was written, and the columns that DuckDB finds', async () => {
    const { plan, columns, rows } = await write(
      'CREATE VIEW v (key, "n m") AS /* why */ SELECT service_name, count(*) -- all\n FROM default.traces GROUP BY 1;',
    );
    const sql = `SELECT * FROM (SELECT service_name, count(*) -- all\n FROM default.traces GROUP BY 1\n) AS "v"("key", "n m")`;
    expect(plan).toEqual({ action: 'create_view', table: 'v', orReplace: false, primaryKey: [], sql });
    expect(columns).toEqual(['key Utf8', 'n m Int64']);
    expect(rows).toEqual([]);
    expect((await querier.sql(sql)).rows).toEqual([{ key: 'shop', 'n m': 1n }]);
  });

  const existing = async () => {
    const schema = {
      type: 'struct',
      'schema-id': 0,
      fields: [{ id: 1, name: 'n', required: false, type: 'int' }],
    } as const;
    const of = (sql: string) => ({
      schema,
      'view-version': {
        ...{ 'version-id': 1, 'timestamp-ms': 1, 'schema-id': 0, summary: {}, 'default-namespace': ['default'] },
        representations: [{ type: 'sql' as const, sql, dialect: 'duckdb' }],
      },
    });
    if ((await world.catalog.listViews('default')).length > 0) return;
    await world.catalog.createView('default', { name: 'Inner', ...of('SELECT 1 AS n') });
    await world.catalog.createView('default', { name: 'outer_one', ...of('SELECT n FROM inner_') });
    await world.catalog.createView('default', { name: 'inner_', ...of('SELECT n FROM "Inner"') });
  };

  it.each([
    [
      'CREATE OR REPLACE VIEW "inner" AS SELECT 2 AS n',
      { action: 'create_view', orReplace: true, sql: 'SELECT 2 AS n' },
    ],
    ['CREATE VIEW IF NOT EXISTS outer_one AS SELECT 2 AS n', { action: 'none' }],
    ['DROP VIEW OUTER_ONE', { action: 'drop_view', table: 'outer_one' }],
    ['DROP VIEW IF EXISTS nothing', { action: 'none' }],
  ])('%s', async (sql, plan) => {
    await existing();
    expect((await write(sql)).plan).toMatchObject(plan);
  });

  it.each<[sql: string, code: number, message: RegExp]>([
    [
      'CREATE OR REPLACE VIEW "Inner" AS SELECT n FROM outer_one',
      Status.INVALID_ARGUMENT,
      /reads itself: Inner → outer_one → inner_ → Inner/,
    ],
    ['CREATE OR REPLACE VIEW inner_ AS SELECT n FROM inner_', Status.INVALID_ARGUMENT, /reads itself: inner_ → inner_/],
    [
      'CREATE VIEW inner_ AS SELECT 1 AS n',
      Status.ALREADY_EXISTS,
      /^line 1, column 13: the view inner_ already exists/,
    ],
    ['CREATE VIEW items AS SELECT 1 AS n', Status.ALREADY_EXISTS, /there is a table items already/],
    ['CREATE TABLE inner_ (n INT)', Status.ALREADY_EXISTS, /there is a view inner_ already/],
    ['CREATE VIEW spans AS SELECT 1 AS n', Status.INVALID_ARGUMENT, /spans is a view that every tenant has/],
    ['CREATE VIEW traces AS SELECT 1 AS n', Status.ALREADY_EXISTS, /there is a table traces already/],
    ['CREATE VIEW new AS SELECT n FROM new', Status.NOT_FOUND, /^line 1, column 34: there is no table new/],
    [
      'CREATE VIEW new AS SELECT nope FROM items',
      Status.INVALID_ARGUMENT,
      /^line 1, column 27: there is no column nope/,
    ],
    ['CREATE VIEW new (a, b) AS SELECT 1', Status.INVALID_ARGUMENT, /column/],
    ['CREATE VIEW new AS SELECT ? AS n', Status.INVALID_ARGUMENT, /can’t have parameters/],
    ["CREATE VIEW new AS SELECT * FROM read_csv('/etc/passwd')", Status.INVALID_ARGUMENT, /read_csv is not available/],
    ['CREATE VIEW new AS SELECT * FROM other.traces', Status.NOT_FOUND, /there is no table other.traces/],
    ['CREATE VIEW other.new AS SELECT 1 AS n', Status.PERMISSION_DENIED, /schema other/],
    ['CREATE VIEW new AS INSERT INTO items VALUES (1)', Status.INVALID_ARGUMENT, /./],
    ['DROP VIEW nothing', Status.NOT_FOUND, /^line 1, column 11: there is no view nothing/],
    ['DROP VIEW items', Status.INVALID_ARGUMENT, /items is a table; drop it with DROP TABLE/],
    ['DROP TABLE inner_', Status.INVALID_ARGUMENT, /inner_ is a view; drop it with DROP VIEW/],
    ['INSERT INTO inner_ VALUES (1)', Status.INVALID_ARGUMENT, /inner_ is a view; only tables can be changed/],
  ])('%s is rejected', async (sql, code, details) => {
    await existing();
    await expect(write(sql)).rejects.toMatchObject({ code, details: expect.stringMatching(details) });
  });
});

describe('INSERT', () => {
  it.each<[sql: string, rows: unknown[][]]>([
    [
      "INSERT INTO items VALUES (1, 'a', 2), ('2', NULL, 2.6)",
      [
        [1, 'a', 2],
        [2, null, 3],
      ],
    ],
    ["INSERT INTO Items (name, id) VALUES ('a', 1);", [[1, 'a', null]]],
    ['INSERT INTO items BY NAME SELECT 5 AS price, 1 AS id', [[1, null, 5]]],
    ['INSERT INTO items SELECT count(*), min(service_name), NULL FROM "default".traces', [[1, 'shop', null]]],
    [
      'WITH x AS (FROM range(2) r(n)) INSERT INTO items (id) SELECT n FROM x ORDER BY n',
      [
        [0, null, null],
        [1, null, null],
      ],
    ],
    ['INSERT INTO items SELECT 1, i.name, 1 FROM items i', []],
  ])('%s', async (sql, rows) => {
    expect(await write(sql)).toMatchObject({ plan: { action: 'insert', table: 'items' }, rows });
  });

  it('takes many rows of parameters', async () => {
    const many = Array.from({ length: 250 }, (_, i) => [i, i % 2 ? `n ${i}` : null] as const);
    const { rows } = await write('INSERT INTO items (id, name) VALUES (?, upper(?)) -- all', parametersOf(...many));
    expect(rows).toEqual(many.map(([id, name]) => [id, name?.toUpperCase() ?? null, null]));
    const one = await write(
      'INSERT INTO items (id, name) SELECT $1, $2 FROM range(2)',
      parametersOf([1, 'x'], [2, 'y']),
    );
    expect(one.rows).toEqual([
      [1, 'x', null],
      [1, 'x', null],
      [2, 'y', null],
      [2, 'y', null],
    ]);
  });

  it('keeps values of the types that Iceberg lacks', async () => {
    const sql = `INSERT INTO odd VALUES (18446744073709551615, '2024-01-01 00:00:00.123456789', INTERVAL '90 ms',
      INTERVAL '14 months 3 days', [1, 2], {'x.y': [18446744073709551615]}, 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11')`;
    const { schema, rows } = await write(sql);
    expect(schema!.fields.map(({ type }) => String(type))).toEqual([
      'Uint64',
      'Timestamp<NANOSECOND>',
      'Interval<MONTH_DAY_NANO>',
      'Interval<MONTH_DAY_NANO>',
      'FixedSizeList[2]<Uint8>',
      'Struct<{x.y:List<Uint64>}>',
      'Utf8',
    ]);
    expect(rows[0]![0]).toBe(18446744073709551615n);
    expect(rows[0]![6]).toBe('a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11');
  });
});

describe('a write is described', () => {
  it.each([
    ['CREATE TABLE t (a INT)', 'CREATE_TABLE', null],
    ['CREATE TABLE t AS SELECT ?::INTEGER AS a', 'CREATE_TABLE_AS', ['Int32']],
    ['DROP TABLE items', 'DROP_TABLE', null],
    ['INSERT INTO items VALUES (?, ?, ?)', 'INSERT', ['Uint8', 'Utf8', 'Int32']],
    ['INSERT INTO odd ("at ns", big) VALUES ($2, $1)', 'INSERT', ['Uint64', 'Timestamp<NANOSECOND>']],
    ['INSERT INTO items (id) SELECT 1 WHERE ? > 5', 'INSERT', ['Int32']],
  ])('%s', async (sql, statementType, parameters) => {
    const [described] = await querier.call(describeStatement, { sql });
    expect(described).toMatchObject({ statementType, schema: null });
    const text = described!.parameters;
    const types = text && schemaOfText(text).fields.map(({ type }) => String(type));
    expect(types).toEqual(parameters);
  });

  it('with the types of the columns that it sets', async () => {
    const fields: Field[] = [new Field('id', new Int32(), false), new Field('at', new TimestampNanosecond(), true)];
    fields.push(new Field('n', new Int32(), true), new Field('price', new Decimal(2, 9, 128), true));
    fields.push(new Field('name', new Utf8(), true));
    await makeTable('keyed', fields, { 'identifier-field-ids': [1] });
    const [time, interval] = ['Timestamp<NANOSECOND>', 'Interval<MONTH_DAY_NANO>'];
    for (const [sql, ...types] of [
      ['UPDATE keyed AS k SET "at" = ? WHERE id = ?', 'Timestamp<NANOSECOND>', 'Int32'],
      [
        'MERGE INTO keyed USING items ON keyed.id = items.id WHEN MATCHED AND keyed.id > $2 THEN UPDATE SET "at" = $1',
        'Timestamp<NANOSECOND>',
        'Int32',
      ],
      ['UPDATE keyed SET n = n + ?, price = (? - price) * ?::DOUBLE', 'Int32', 'Decimal[9e+2]', 'Float64'],
      ['UPDATE keyed SET name = name || ?, n = ?', 'Utf8', 'Int32'],
      ['UPDATE keyed SET "at" = "at" + ?, n = ?', 'Interval<MONTH_DAY_NANO>', 'Int32'],
      ['UPDATE keyed SET "at" = INTERVAL 1 DAY + ?', time],
      ['UPDATE keyed SET "at" = to_days(?::INTEGER) + to_hours(n) + ? + ? - ?', 'Int32', time, interval, interval],
      ['UPDATE keyed SET "at" = now() + INTERVAL 1 DAY + ?', interval],
      ['UPDATE keyed SET "at" = greatest("at" + ?, n * INTERVAL 1 DAY + ?)', interval, time],
      ['UPDATE keyed SET "at" = CASE WHEN "at" > "at" + ? THEN INTERVAL 1 DAY + ? END + ?', interval, time, interval],
    ]) {
      const [described] = await querier.call(describeStatement, { sql: sql! });
      expect(schemaOfText(described!.parameters!).fields.map(({ type }) => String(type))).toEqual(types);
    }
  });

  it.each<[sql: string, code: number, message: RegExp]>([
    ['CREATE TABLE t (a INT', Status.INVALID_ARGUMENT, /^line 1, column 19: syntax error/],
    ['CREATE TABLE t (a INTT)', Status.INVALID_ARGUMENT, /Type with name INTT does not exist/],
    ['CREATE TABLE select (a INT)', Status.INVALID_ARGUMENT, /^line 1, column 14: syntax error at or near "select"/],
    ['CREATE TABLE "a b" (a INT)', Status.INVALID_ARGUMENT, /^line 1, column 14: "a b" isn’t a valid table name/],
    ['CREATE TABLE ITEMS (a INT)', Status.ALREADY_EXISTS, /^line 1, column 14: the table items already exists/],
    ['CREATE TABLE t (a INT DEFAULT 5)', Status.INVALID_ARGUMENT, /column "a": defaults and generated columns/],
    ['CREATE TABLE t (a INT, b AS (a + 1))', Status.INVALID_ARGUMENT, /column "b": defaults and generated columns/],
    [
      'CREATE TABLE t (a INT CHECK (a > 5))',
      Status.INVALID_ARGUMENT,
      /^the constraint CHECK\(\(a > 5\)\) isn’t supported/,
    ],
    ['CREATE TABLE t (a INT UNIQUE)', Status.INVALID_ARGUMENT, /^the constraint UNIQUE\(a\)/],
    ['CREATE TABLE t (a BIT)', Status.INVALID_ARGUMENT, /column "a": BIT values have no Arrow type; cast them/],
    ["CREATE TABLE t (a ENUM('x'))", Status.INVALID_ARGUMENT, /ENUM isn’t supported; use VARCHAR/],
    ['CREATE TABLE t (a UNION(x INT, y TEXT))', Status.INVALID_ARGUMENT, /column "a" has the type Union/],
    ['CREATE TABLE traces (a INT)', Status.INVALID_ARGUMENT, /traces is the table of a signal/],
    ['CREATE TABLE other.t (a INT)', Status.PERMISSION_DENIED, /you can’t write to the schema other; yours is default/],
    ['CREATE TABLE x."default".t (a INT)', Status.NOT_FOUND, /there is no catalog x/],
    ['DROP TABLE itemss', Status.NOT_FOUND, /^line 1, column 12: there is no table itemss; did you mean items\?/],
    ['DROP TABLE logs', Status.INVALID_ARGUMENT, /logs is the table of a signal/],
    [
      'INSERT INTO\n  itms VALUES (1)',
      Status.NOT_FOUND,
      /^line 2, column 3: there is no table itms; did you mean items\?/,
    ],
    ['INSERT INTO items VALUES (1)', Status.INVALID_ARGUMENT, /table items has 3 columns but 1 values were supplied/],
    [
      "INSERT INTO items (id) VALUES ('x')",
      Status.INVALID_ARGUMENT,
      /^line 1, column 32: Could not convert string 'x'/,
    ],
    [
      'INSERT INTO items SELECT nope FROM traces',
      Status.INVALID_ARGUMENT,
      /^line 1, column 26: there is no column nope/,
    ],
    ['INSERT INTO items SELECT * FROM tracs', Status.NOT_FOUND, /^line 1, column 33: there is no table tracs/],
    ["INSERT INTO items SELECT * FROM read_csv('/etc/passwd')", Status.INVALID_ARGUMENT, /read_csv is not available/],
    ["CREATE TABLE t AS SELECT getenv('HOME') AS h", Status.INVALID_ARGUMENT, /getenv is not available/],
    ['DROP TABLE items; DROP TABLE odd', Status.INVALID_ARGUMENT, /^line 1, column 19: one statement at a time/],
  ])('rejected: %s', async (sql, code, message) => {
    await expect(querier.call(describeStatement, { sql })).rejects.toMatchObject({
      code,
      details: expect.stringMatching(message),
    });
  });
});

describe('a write that fails', () => {
  it('says which row of parameters it was, and where', async () => {
    await expect(
      write('INSERT INTO items (id, name) VALUES (?, ?)', parametersOf([1, 'a'], [300, 'b'])),
    ).rejects.toMatchObject({
      code: Status.INVALID_ARGUMENT,
      details: expect.stringMatching(/row 2 of the parameters: .*300/),
    });
    await expect(write('INSERT INTO items (id, name) VALUES (?, ?)', parametersOf([null, 'a']))).rejects.toMatchObject({
      details: expect.stringMatching(/NOT NULL constraint failed: items.id/),
    });
  });

  it('has written nothing where what it reads may be incomplete', async () => {
    const { services } = world.cluster.state;
    world.cluster.setState({ services: services.filter(({ role }) => role !== 'acceptor') });
    try {
      await expect(write('INSERT INTO items SELECT 1, service_name, 1 FROM traces')).rejects.toMatchObject({
        code: Status.UNAVAILABLE,
        details: expect.stringMatching(
          /^nothing was written, because the query’s result would be incomplete: .*acceptor/,
        ),
      });
      expect((await write('INSERT INTO items (id) VALUES (1)')).rows).toEqual([[1, null, null]]);
    } finally {
      world.cluster.setState({ services });
    }
  });
});
