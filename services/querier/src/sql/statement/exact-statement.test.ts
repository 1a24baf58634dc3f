// DuckDB must run exactly the statement that was checked. A parser with other rules would misread these statements.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Status } from '@signaldb/grpc';
import { describeStatement } from '@signaldb/protocol';
import { tracesOf } from '../../testing/spans.ts';
import { TestQuerier } from '../../testing/test-querier.ts';
import { TestWorld } from '../../testing/test-world.ts';

let world: TestWorld;
let querier: TestQuerier;
let folder: string;
beforeAll(async () => {
  world = await TestWorld.open();
  querier = new TestQuerier(world);
  await world.write('traces', tracesOf([{ trace: 'a1', id: '1', service: 'shop' }]));
  await world.commit();
  await world.catalog.createTable('default', { name: 'items', schema: itemsSchema });
  folder = join(world.dir, 'querier', 'cache', 'default');
  await querier.sql('SELECT count(*) FROM traces');
});
afterAll(async () => {
  await querier.close();
  await world.close();
});

const itemsSchema = {
  type: 'struct',
  'schema-id': 0,
  fields: [{ id: 1, name: 'a', required: false, type: 'string' }],
} as const;

const copy = () => `COPY (SELECT 42) TO '${join(folder, 'x.csv')}'`;

describe('a statement in disguise', () => {
  it.each([
    ['nested comments', (bad: string) => `/* /* */ explain SELECT $q$ */ ${bad} --$q$`],
    ['a comment that \\r ends', (bad: string) => `explain --\r${bad} --\nSELECT 1`],
    ['options of EXPLAIN', (bad: string) => `explain (format text) ${bad}`],
    ['EXPLAIN ANALYZE', (bad: string) => `EXPLAIN ANALYZE ${bad}`],
    ['a comment within EXPLAIN', (bad: string) => `explain/**/analyze/*/**/*/${bad}`],
    ['escapes in text', (bad: string) => `explain SELECT E'\\'; ${bad} --'`],
    ['a second statement', (bad: string) => `SELECT 1; ${bad}`],
    ['a tag that is none', (bad: string) => `SELECT $1$ ; ${bad} --$1$`],
    ['INSERT with escapes', (bad: string) => `INSERT INTO items SELECT E'\\'; ${bad} --'`],
    ['INSERT behind WITH', (bad: string) => `WITH a AS (SELECT $a$ ) INSERT INTO items SELECT $a$) ${bad}`],
    ['CREATE TABLE with escapes', (bad: string) => `CREATE TABLE t (a TEXT DEFAULT E'\\''); ${bad} --')`],
    ['a body of WITH', (bad: string) => `WITH a AS (${bad}) FROM a`],
    ['an unused body of WITH', (bad: string) => `EXPLAIN ANALYZE WITH a AS (${bad}) SELECT 1`],
    ['a body of WITH before INSERT', (bad: string) => `WITH a AS (${bad}) INSERT INTO items VALUES ('a')`],
    ['a body of WITH in CREATE TABLE', (bad: string) => `CREATE TABLE t AS WITH a AS (${bad}) SELECT 1 AS n`],
    ['a name in backticks', (bad: string) => `CREATE TABLE t (\`'\` TEXT); ${bad} --')`],
    ['a blank beyond ASCII', (bad: string) => `explain\u00a0${bad}`],
  ])('is rejected, and nothing of it runs: %s', async (_, disguise) => {
    const before = readdirSync(folder).sort();
    const sql = disguise(copy());
    const refused = { code: Status.INVALID_ARGUMENT };
    await expect(querier.sql(sql)).rejects.toMatchObject(refused);
    await expect(querier.get({ kind: 'write', sql })).rejects.toMatchObject(refused);
    await expect(querier.call(describeStatement, { sql })).rejects.toMatchObject(refused);
    expect(readdirSync(folder).sort()).toEqual(before);
  });
});

it.each([
  ['WITH a AS (DELETE FROM items RETURNING *) FROM a', /^line 1, column 1: DELETE can’t be part of a query/],
  ["WITH a AS (INSERT INTO items VALUES ('a')) SELECT 1", /INSERT can’t be part of a query/],
  ["WITH a AS (UPDATE items SET a = 'b') SELECT 1", /UPDATE can’t be part of a query/],
  ['WITH duckdb_views AS (SELECT 1) FROM (PIVOT items ON a IN (SELECT sql FROM duckdb_views))', /only queries/],
  ['SHOW temp_directory', /^line 1, column 6: there is no table temp_directory/],
  ['FROM (SHOW temp_directory)', /SHOW can’t be part of another statement/],
  ['FROM signaldb.other.main.traces', /there is no table signaldb\.other\.main\.traces/],
  ['SELECT ?, count(*) OVER w FROM items WINDOW w AS (ROWS ? PRECEDING)', /^line 1, column 56: this \? would get/],
])('rejects %s', async (sql, details) => {
  await expect(querier.call(describeStatement, { sql })).rejects.toMatchObject({
    details: expect.stringMatching(details),
  });
});

describe('a name that WITH defines', () => {
  const settings = 'duckdb_settings';
  it.each([
    ['elsewhere', `SELECT * FROM ${settings}, (WITH ${settings} AS (SELECT 1 AS a) FROM ${settings})`],
    ['by itself', `WITH ${settings} AS (FROM ${settings}) FROM ${settings}`],
    ['later', `WITH a AS (FROM ${settings}), ${settings} AS (SELECT 1 AS a) FROM a`],
    ['by what it begins with', `WITH RECURSIVE ${settings} AS (SELECT name FROM ${settings} UNION ALL SELECT name FROM ${settings} WHERE false) FROM ${settings}`],
    ['with the Kelvin sign', `WITH "duc\u212adb_settings" AS (SELECT 1 AS a) FROM ${settings}`],
    ['for a view', 'WITH items AS (SELECT 1 AS a) SELECT (SELECT count(*) FROM pg_tables) FROM (WITH pg_tables AS (FROM items) FROM pg_tables)'],
  ])('is no table where it isn’t defined: %s', async (_, sql) => {
    await expect(querier.sql(sql)).rejects.toMatchObject({ code: Status.NOT_FOUND });
    await expect(querier.get({ kind: 'write', sql: `INSERT INTO items ${sql}` })).rejects.toMatchObject({
      code: Status.NOT_FOUND,
    });
  }); // biome-ignore format: a table

  it.each<[sql: string, rows: number]>([
    ['WITH a AS (SELECT 1 AS n), b AS MATERIALIZED (SELECT n FROM a) SELECT (SELECT n FROM A) FROM b UNION ALL FROM b', 2],
    ['WITH RECURSIVE r AS (WITH x AS (SELECT 1 AS i) FROM x UNION ALL SELECT i + 1 FROM r WHERE i < 5) FROM r', 5],
    ['WITH a AS (SELECT 1 AS n) SELECT * FROM (WITH b AS (FROM a) SELECT * FROM b WHERE n IN (SELECT n FROM a)) ORDER BY (SELECT n FROM a)', 1],
    ['WITH traces AS (SELECT name FROM traces) FROM traces', 1],
  ])('is found where it is defined: %s', async (sql, rows) => {
    expect((await querier.sql(sql)).rows).toHaveLength(rows);
  }); // biome-ignore format: a table
});

describe('a statement with odd blanks and comments', () => {
  it.each<[sql: string, rows: number]>([
    ['/* /* */ */ SELECT 1', 1],
    [`${'/**/'.repeat(5000)} SELECT 1`, 1],
    ['SELECT\u00a0name\u2003FROM\u3000"default".traces', 1],
    ['SELECT t.name FROM signaldb /* a */ . -- b\n "default" . traces t', 1],
    ['/* ü */ EXPLAIN/**/ANALYZE /* " */SELECT "default".traces.name FROM "default".traces', 1],
    ['explain (SELECT 1)', 1],
    ['SELECT t.name AS `--` FROM t: `default`.traces', 1],
    ['SHOW "default".items', 1],
    ["SELECT 'ü' FROM (DESCRIBE main.items), (TABLE main.traces), (SUMMARIZE main.items)", 1],
    ['EXPLAIN (ANALYZE, FORMAT json) SELECT 1', 1],
    ["SELECT 'ü' AS a, count(*) FROM information_schema.schemata", 1],
  ])('is run as it is meant: %.60s', async (sql, rows) => {
    expect((await querier.sql(sql)).rows).toHaveLength(rows);
  });

  it('is told where it is wrong', async () => {
    await expect(querier.sql('SELECT 1,\u00a0\u2003nme FROM\u00a0"default".traces')).rejects.toThrow(
      /line 1, column 12: there is no column nme/,
    );
  });
});
