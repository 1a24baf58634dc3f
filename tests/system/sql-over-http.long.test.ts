// `POST /api/sql` and `signaldb sql`.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { tableFromIPC } from 'apache-arrow';
import { bytesReader, readFooter } from '../../packages/storage/parquet/src/index.ts';
import { type Cluster, startCluster } from './cluster.ts';
import { runSignaldb } from './signaldb-command.ts';
import { until } from './until.ts';

const dir = mkdtempSync(join(tmpdir(), 'signaldb-sql-http-'));
const [writer, reader] = ['token-of-the-writer-0123456789', 'token-of-the-reader-0123456789'];
let cluster: Cluster;
let url: string;

beforeAll(async () => {
  const tokens = [
    { name: 'writer', token: writer, tenants: ['a'], write: true },
    { name: 'reader', token: reader, tenants: ['a', 'b'], write: false },
  ];
  cluster = await startCluster({ dir, processes: 'one', ports: 'free', isPatient: true, auth: { tokens } });
  await cluster.ready();
  url = `http://127.0.0.1:${cluster.ports.routerHttp}`;
});

afterAll(async () => {
  await cluster.stop();
  rmSync(dir, { recursive: true, force: true });
});

const post = (body: string, query = '', headers = {}) =>
  fetch(`${url}/api/sql?${query}`, {
    method: 'POST',
    body,
    headers: { authorization: `Bearer ${writer}`, ...headers },
  });
const text = async (body: string, query = '', headers = {}) => (await post(body, query, headers)).text();

it('writes every value exactly', async () => {
  const values = {
    '9223372036854775807': '9223372036854775807',
    '-0.05::DECIMAL(9, 3)': '-0.050',
    "'nan'::DOUBLE": '"NaN"',
    "'1969-12-31 23:59:59.000000001'::TIMESTAMP_NS": '"1969-12-31T23:59:59.000000001"',
    "'2026-01-02 03:04:05.5+00'::TIMESTAMPTZ": '"2026-01-02T03:04:05.5Z"',
    "'infinity'::TIMESTAMP": '"infinity"',
    "DATE '2026-01-02'": '"2026-01-02"',
    "TIME '01:02:03.25'": '"01:02:03.25"',
    "INTERVAL '1 month 2 days -10.5 seconds'": '"P1M2DT-10.5S"',
    "'\\x00\\xff'::BLOB": '"00ff"',
    "'123e4567-e89b-12d3-a456-426614174000'::UUID": '"123e4567-e89b-12d3-a456-426614174000"',
    "'b'::ENUM('a', 'b')": '"b"',
    "{a: [1, NULL], b: MAP {1: 'x'}, c: [1, 2]::INT[2]}": '{"a":[1,null],"b":{"1":"x"},"c":[1,2]}',
    "chr(65279) || 'é'": '"\ufeffé"',
    NULL: 'null',
  };
  const columns = Object.keys(values).map((sql, i) => `${sql} AS c${i}`);
  const row = Object.values(values).map((json, i) => `"c${i}":${json}`);
  expect((await text(`SELECT ${columns} FROM range(2)`)).split('\n').slice(1, 3)).toEqual([`{${row}},`, `{${row}}`]);
});

it.each([
  ['text', "SELECT 'a+b&c' AS x"],
  ['JSON', JSON.stringify({ sql: "FROM (SELECT 'a+b&c' AS x)" })],
  ['a form', String(new URLSearchParams({ query: "SELECT 'a+b&c' AS x" }))],
])('takes the statement as %s', async (_, body) => {
  expect(JSON.parse(await text(body))).toEqual({ columns: [{ name: 'x', type: 'Utf8' }], rows: [{ x: 'a+b&c' }] });
});

it('keeps texts from being formulas in CSV', async () => {
  const sql = `SELECT '=1+1' AS "@a", -1 AS b, '' AS c, NULL AS d, 'x,"y"' AS e`;
  expect(await text(sql, '', { accept: 'text/csv' })).toBe(`'@a,b,c,d,e\r\n'=1+1,-1,"",,"x,""y"""\r\n`);
  expect(await text(sql, 'format=csv&raw=true')).toMatch(/^@a,b,c,d,e\r\n=1\+1,/);
});

it.each([1, 300_000])('sends %d rows as Arrow and as Parquet', async (rows) => {
  const bytes = async (format: string) => (await post(`FROM range(${rows})`, `format=${format}`)).bytes();
  expect(tableFromIPC(await bytes('arrow')).numRows).toBe(rows);
  expect((await readFooter(bytesReader(await bytes('parquet')))).num_rows).toBe(rows);
});

it('never ends a failed answer as a whole one', async () => {
  const failing = (row: number) => `SELECT if(range = ${row}, error('broken'), range) FROM range(3000000)`;
  const early = await post(failing(5));
  expect([early.status, await early.text()]).toEqual([400, expect.stringContaining('broken')]);
  await expect(text(failing(2_900_000), 'format=arrow')).rejects.toThrow();
});

it('has the permissions of Flight SQL', async () => {
  const asReader = (tenant: string) => ({ authorization: `Bearer ${reader}`, 'x-scope-orgid': tenant });
  expect(await text('CREATE TABLE t AS FROM range(3)', 'format=csv')).toBe('count\r\n3\r\n');
  expect(await text('SELECT count(*) AS n FROM t', 'format=csv', asReader('a'))).toBe('n\r\n3\r\n');
  const statuses = await Promise.all(
    [
      post('DROP TABLE t', '', asReader('a')),
      post('SELECT 1; DROP TABLE t', '', asReader('a')),
      post('FROM t', '', asReader('b')),
      post('FROM t', '', asReader('c')),
      post('FROM t', '', { authorization: 'Bearer nobody' }),
      post('DROP TABLE t', '', { origin: 'https://example.org' }),
      post(''),
    ].map(async (response) => (await response).status),
  );
  expect(statuses).toEqual([403, 400, 400, 403, 401, 403, 400]);
});

it('runs an INSERT without describing it first', async () => {
  await text('CREATE TABLE inserted (n INTEGER)');
  expect(await text('insert into inserted VALUES (1)', 'format=csv')).toBe('count\r\n1\r\n');
  const invalid = 'INSERT INTO inserted (missing) VALUES (1)';
  expect(await text(invalid)).toMatch(/missing/);
  // A description would find the invalid column before the account is rejected.
  const responses = [
    await post(invalid),
    await post(invalid, '', { authorization: `Bearer ${reader}`, 'x-scope-orgid': 'a' }),
  ];
  expect(responses.map(({ status }) => status)).toEqual([400, 403]);
  await text('DROP TABLE inserted');
});

it('describes a statement before it runs only if its first word leaves its kind open', async () => {
  const described = async () => {
    const headers = { authorization: `Bearer ${writer}` };
    const metrics = await (await fetch(`http://127.0.0.1:${cluster.ports.ops.acceptor}/metrics`, { headers })).text();
    return Number(/query_seconds_count\{kind="describe",end="complete".* (\d+)/.exec(metrics)![1]);
  };
  await text('SHOW TABLES');
  const before = await described();
  for (const sql of [
    'CREATE TABLE kinds (id INTEGER PRIMARY KEY, n INTEGER)',
    'UPDATE kinds SET n = 1',
    'DELETE FROM kinds WHERE n = 1',
    'FROM kinds',
    'WITH a AS (FROM kinds) FROM a',
    'DROP TABLE kinds',
  ])
    expect((await post(sql)).status).toBe(200);
  expect(await until(described, (count) => count > before)).toBe(before + 1);
});

it('prints a table in the terminal', async () => {
  const sql = "SELECT 9007199254740993 AS n, 'a' || chr(27) || chr(10) AS s, NULL AS n";
  expect(await runSignaldb('sql', sql, '--url', url, '--token', writer)).toBe(
    'n                 s        n_1\n9007199254740993  a\\x1b\\n  NULL\n(1 row)\n',
  );
});

it.each([
  ["SELECT 'DELETE /cart' AS route", false],
  ['-- drop\n/* insert */ (SELECT \'into\' AS "update")', false],
  ['WITH a AS (SELECT 1) FROM a', false],
  ['SHOW TABLES', false],
  ['/* select */ CREATE TABLE described (n INTEGER)', true],
])('says whether %j writes, without running it', async (body, writes) => {
  const headers = { authorization: `Bearer ${reader}`, 'x-scope-orgid': 'a' };
  const response = await fetch(`${url}/api/sql/describe`, { method: 'POST', body, headers });
  expect(await response.json()).toEqual({ writes });
  expect(await text('SHOW TABLES')).not.toContain('described');
});
