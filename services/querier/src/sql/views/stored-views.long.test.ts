import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Status } from '@signaldb/grpc';
import { tracesOf } from '../../testing/spans.ts';
import { TestQuerier } from '../../testing/test-querier.ts';
import { TestWorld } from '../../testing/test-world.ts';

let world: TestWorld;
let querier: TestQuerier;
beforeAll(async () => {
  world = await TestWorld.open();
  querier = new TestQuerier(world);
  await world.write('traces', tracesOf([{ trace: 'a1', id: '1', service: 'shop' }]));
  await world.write('traces', tracesOf([{ trace: 'a2', id: '2', service: 'cart' }]));
  await world.commit();
  await world.write('traces', tracesOf([{ trace: 'c1', id: '3', service: 'secret' }]), 'other');
  await world.commit();
});
afterAll(async () => {
  await querier.close();
  await world.close();
});

let count = 0;
async function createView(sql: string, { dialect = 'duckdb', namespace = 'default', name = `v${++count}` } = {}) {
  const schema = {
    type: 'struct',
    'schema-id': 0,
    fields: [{ id: 1, name: 'n', required: false, type: 'string' }],
  } as const;
  const version = {
    'version-id': 1,
    'timestamp-ms': 1,
    'schema-id': 0,
    summary: {},
    representations: [{ type: 'sql' as const, sql, dialect }],
    'default-namespace': [namespace],
  };
  await world.catalog.createView('default', { name, schema, 'view-version': version });
  return name;
}

const rows = async (sql: string) => (await querier.sql(sql)).rows.map((row) => Object.values(row));

describe('a view of the catalog', () => {
  it('is read like a table, with the rows that are there now', async () => {
    const view = await createView('SELECT service_name AS service, count(*) AS n FROM default.traces GROUP BY 1;');
    expect(await rows(`SELECT * FROM ${view} ORDER BY 1`)).toEqual([
      ['cart', 1n],
      ['shop', 1n],
    ]);
    const outer = await createView(
      `SELECT v.service, s.status FROM ${view} v JOIN spans s ON s.service_name = v.service`,
    );
    expect(await rows(`SELECT DISTINCT service FROM signaldb.default.${outer} x ORDER BY 1`)).toEqual([
      ['cart'],
      ['shop'],
    ]);
    expect(await rows(`SELECT a.service FROM ${view} a JOIN ${outer} b USING (service) ORDER BY 1`)).toHaveLength(2);
    await world.write('traces', tracesOf([{ trace: 'a3', id: '4', service: 'shop' }]));
    expect(await rows(`SELECT n FROM ${view} WHERE service = 'shop'`)).toEqual([[2n]]);
  });

  it('keeps its rows, whatever the statement says about other uses of its tables', async () => {
    const view = await createView('SELECT trace_id FROM traces');
    const all = await rows(`SELECT count(*) FROM ${view}`);
    const sql = `SELECT (SELECT count(*) FROM ${view}) FROM traces WHERE start_time < 0 OR trace_id = 'none' UNION ALL SELECT count(*) FROM ${view}`;
    expect(await rows(sql)).toEqual(all);
    expect(await rows(`WITH ${view} AS (SELECT * FROM ${view}) SELECT count(*) FROM ${view}`)).toEqual(all);
  });

  it('doesn’t have to be readable if WITH defines its name', async () => {
    await createView('SELECT 1 AS n', { dialect: 'spark', name: 'totals' });
    expect(await rows('WITH totals AS (SELECT 2 AS n) SELECT n FROM totals')).toEqual([[2]]);
    await createView('WITH sums AS (SELECT 3 AS n) SELECT n FROM sums', { name: 'sums' });
    expect(await rows('SELECT n FROM sums')).toEqual([[3]]);
  });

  it('is listed', async () => {
    const view = await createView('SELECT 1 AS n');
    await createView('SELECT "a" FROM t', { dialect: 'spark', name: 'of_spark' });
    const found = await rows(
      `SELECT table_name, view_definition FROM information_schema.views WHERE table_name IN ('${view}', 'of_spark')`,
    );
    expect(found).toEqual([[view, 'SELECT 1 AS n']]);
    expect((await rows('SHOW TABLES')).flat()).toContain(view);
  });

  it.each<[what: string, sql: string, options: Parameters<typeof createView>[1], message: string]>([
    ['reads a file', "SELECT * FROM read_csv('/etc/passwd')", {}, 'SQL can read only the tenant’s tables'],
    ['reads a file by its name', "SELECT * FROM '/etc/passwd'", {}, 'there is no table /etc/passwd'],
    ['reads another tenant', 'SELECT * FROM other.traces', {}, 'there is no table other.traces'],
    ['was made for another tenant', 'SELECT * FROM traces', { namespace: 'other' }, 'namespace other'],
    ['is several statements', 'SELECT 1; SELECT 2', {}, 'one statement at a time'],
    ['is several statements in disguise', 'SELECT 1) ; COPY (SELECT 1', {}, 'syntax error'],
    ['writes', 'CREATE TABLE t (a INT)', {}, 'run it as an update'],
    ['has parameters', 'SELECT ? AS n', {}, 'has parameters'],
    ['explains', 'EXPLAIN SELECT 1', {}, 'EXPLAIN'],
    ['hides a part behind a NUL', 'SELECT 1\0 garbage', {}, 'NUL'],
    [
      'is in the SQL of another engine',
      'SELECT 1',
      { dialect: 'spark' },
      'no query in the dialect duckdb, only in: spark',
    ],
    ['reads itself', 'SELECT * FROM myself', { name: 'myself' }, 'reads itself: myself → myself'],
  ])('is rejected if it %s', async (_what, sql, options, message) => {
    const view = await createView(sql, options);
    const refused = querier.sql(`SELECT * FROM ${view}`);
    await expect(refused).rejects.toMatchObject({ details: expect.stringContaining(message) });
    await expect(refused).rejects.toMatchObject({ details: expect.stringContaining(`the view ${view}`) });
    expect(Object.values(Status)).toContain((await refused.catch((error) => error)).code);
  });

  it('is bounded, however many views read each other', async () => {
    let view = await createView('SELECT 1 AS n');
    for (let i = 0; i < 12; i++) view = await createView(`SELECT a.n FROM ${view} a JOIN ${view} b USING (n)`);
    await expect(rows(`SELECT n FROM ${view}`)).rejects.toThrow(/names \d+ tables, more than \d+/);
  });
});
