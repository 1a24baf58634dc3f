// `signaldb load`, the upload, and exports that are loaded again. The suite data-day runs the command itself.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { connectFlight, type FlightClient } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { MemoryBudget } from '@signaldb/runtime';
import type { Signaldb } from '@signaldb/signaldb';
import { startSignaldb } from '@signaldb/signaldb/testing/start-signaldb';
import {
  FileMemory,
  LoadTarget,
  listInputs,
  loadFiles,
} from '../../packages/pipelines/pipeline-steps/src/load/index.ts';
import { loadOptions } from '../../packages/pipelines/pipeline-steps/src/load/load-options.ts';

const dir = mkdtempSync(join(tmpdir(), 'signaldb-load-'));
const memory = new FileMemory(new MemoryBudget({ services: ['runner'], bytesMax: 256 << 20 }));
const notes: string[] = [];
let signaldb: Signaldb;
let flight: FlightClient;

async function start(): Promise<void> {
  signaldb = await startSignaldb([`--data-dir=${join(dir, 'data')}`]);
  flight = connectFlight(`grpc://127.0.0.1:${signaldb.router.flightPort}`);
}
const stop = () => flight.close().then(() => signaldb.close());
beforeAll(start);
afterAll(async () => {
  await Promise.all([stop(), memory.close()]);
  rmSync(dir, { recursive: true, force: true });
});

const post = (path: string, body: string) =>
  fetch(`http://127.0.0.1:${signaldb.router.httpPort}/api/${path}`, { method: 'POST', body });

async function exported(statement: string, format: string): Promise<Buffer> {
  const response = await post(`sql?format=${format}&raw=true`, statement);
  const bytes = Buffer.from(await response.arrayBuffer());
  if (!response.ok) throw new Error(String(bytes));
  return bytes;
}

const sql = async (statement: string): Promise<unknown[][]> =>
  JSON.parse(String(await exported(statement, 'json'))).rows.map(Object.values);

async function load(
  table: string,
  files: Record<string, string | Buffer>,
  options = {},
  onProgress = (_: { step: string }) => {},
) {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, name)), { recursive: true });
    writeFileSync(join(dir, name), content);
  }
  return loadFiles({
    target: new LoadTarget(flight, table, { sql: createFlightSqlClient(flight) }),
    files: await listInputs(Object.keys(files), dir),
    options: loadOptions.parse(options),
    memory,
    onProgress,
    onNote: (note) => notes.push(note),
  });
}

it('stores a file once, also after an interruption and a restart, unless it is asked to repeat it', async () => {
  const large = { 'a.csv': `n,text\n${`1,${'x'.repeat(97)}\n`.repeat(100_000)}` };
  const interrupt = ({ step }: { step: string }) => {
    if (step === 'loading') throw new Error('interrupted');
  };
  await expect(load('once', large, {}, interrupt)).rejects.toThrow('interrupted');
  expect(await sql('SELECT count(*) FROM once')).toEqual([[0]]);
  await Promise.all([load('once', large), load('once', large)]);
  await stop();
  await start();
  const both = { ...large, 'b.jsonl.gz': gzipSync('{"N":2}\n') };
  expect(await load('ONCE', both)).toEqual({ action: 'appended', rows: 1, badRows: 0, knownFiles: ['a.csv'] });
  expect(await sql('SELECT sum(n) FROM once')).toEqual([[100_002]]);
  await load('once', both, { again: true });
  expect(await sql('SELECT sum(n) FROM once')).toEqual([[200_004]]);
}, 120_000);

it('upserts by the table’s key, and replaces a table only when all rows fit', async () => {
  await load('users', { 'u.csv': 'id,zip\n1,01234\n2,b\n2,c\n' }, { key: ['id'] });
  expect(await load('users', { 'u.csv': 'zip,id\n12345,1\n' })).toMatchObject({ action: 'upserted' });
  await expect(load('users', { 'u.csv': 'id,zip\n3,a\n,b\n' })).rejects.toThrow(/u\.csv, line 3: .*"id"/);
  await expect(load('users', { 'u.csv': 'id,zip\n3,a\nx,b\n' }, { mode: 'replace' })).rejects.toThrow('line 3: "id"');
  await expect(load('users', { 'u.csv': 'id,city\n3,a\n' })).rejects.toThrow('city');
  expect(await sql('FROM users ORDER BY id')).toEqual([
    [1, '12345'],
    [2, 'c'],
  ]);
  await load('users', { 'u.csv': 'id,zip\n7,1\n7,2\n' }, { mode: 'replace' });
  expect(await sql('FROM users')).toEqual([[7, '2']]);
});

it('loses no load to a statement that replaces the table by its own rows', async () => {
  const add = (n: number) => load('rebuilt', { 'r.csv': `n\n${n}\n` });
  let { rows } = await add(0);
  let isRunning = true;
  const slow = '(SELECT sum(hash(range)) FROM range(50000000)) > 0';
  const replaced = sql(`CREATE OR REPLACE TABLE rebuilt AS FROM rebuilt WHERE ${slow}`).finally(() => {
    isRunning = false;
  });
  for (let n = 1; isRunning; n++) rows += (await add(n).catch(() => undefined))?.rows ?? 0;
  await replaced;
  expect(await sql('SELECT count(*) FROM rebuilt')).toEqual([[rows]]);
}, 120_000);

it('finds the key in any case, and rejects a type for a column that is spelled otherwise', async () => {
  await load('cased', { 'c.csv': 'Id,n\n1,1\n1,2\n' }, { key: ['id'] });
  expect(await sql('FROM cased')).toEqual([[1, 2]]);
  await expect(load('zips', { 'z.jsonl': '{"zip":1}\n' }, { columns: 'ZIP VARCHAR' })).rejects.toThrow('"ZIP"');
});

it('merges a file whose types are coarser than the table’s, and changes no other value', async () => {
  await sql('CREATE TABLE balances (id BIGINT PRIMARY KEY, n BIGINT)');
  await load('coarse', { 'coarse.csv': 'id,n\n1,5.0\n2,7.0\n' });
  for (const insert of ['BY NAME', '(id, n) VALUES (c.id, c.n)']) {
    await load('balances', { 'b.csv': 'id,n\n1,9007199254740993\n' }, { mode: 'replace' });
    await sql('ALTER TABLE balances ADD COLUMN note VARCHAR');
    await sql(`MERGE INTO balances b USING coarse c ON b.id = c.id
      WHEN MATCHED THEN UPDATE SET note = 'seen' WHEN NOT MATCHED THEN INSERT ${insert}`);
    expect(await sql('SELECT n::VARCHAR, note FROM balances ORDER BY id')).toEqual([
      ['9007199254740993', 'seen'],
      ['7', null],
    ]);
  }
});

it('takes columns from directories, and the columns of a file without rows', async () => {
  const part = await exported('SELECT 1 AS id', 'parquet');
  const files = { 'year=2026/city=S%C3%A3o%20Paulo/0.parquet': part, 'year=2027/city=NULL/0.parquet': part };
  await load('parts', { ...files, 'year=2028/city=7/0.csv': 'id\n2\n' });
  expect(await sql('FROM parts ORDER BY year')).toEqual([
    [1, 2026, 'São Paulo'],
    [1, 2027, null],
    [2, 2028, '7'],
  ]);
  await load('no_rows', { 'none.parquet': await exported('SELECT 1.5 AS x WHERE false', 'parquet') });
  expect(await sql('SELECT count(*), typeof(max(x)) FROM no_rows')).toEqual([[0, 'DECIMAL(2,1)']]);
});

const spellings: [type: string, exact: Record<string, unknown>, rejected: string[]][] = [
  ['INTEGER', { '007': 7, ' 1e3 ': 1000, '2.00': 2, '-0': 0 }, ['2.5', '1e-1', '0x10', '1_000', '3000000000', 'nan']],
  ['DECIMAL(5,2)', { '1.5': 1.5, '1.230': 1.23, '1.5e1': 15 }, ['1.234', '1e-3', '1000', '1,5']],
  ['DOUBLE', { '0.10000000000000001': 0.1, '1e-7': 1e-7 }, ['9007199254740993', '1e400', '1e-400']],
  ['FLOAT', { '0.5': 0.5 }, ['16777217', '1e40']],
  ['DATE', { '2026-03-04T00:00:00': '2026-03-04' }, ['3/4/26', '2026-03-04 09:30', '2026-02-30']],
  ['TIME', { '9:30': '09:30:00' }, ['09:30:00+02', '09:30:00.1234567', '2026-03-04 09:30:00']],
  ['TIMESTAMP', { '2026-03-14T09:30+02:00': '2026-03-14T07:30:00' }, ['3/4/26 9:30', '2026-03-14 09:30:00.1234567']],
  ['TIMESTAMP_S', { '2026-03-14 09:30:00.000 -0100': '2026-03-14T10:30:00' }, ['2026-03-14 09:30:00.5']],
  ['TIMESTAMP_NS', { '2026-03-14 09:30:00.123456789+02': '2026-03-14T07:30:00.123456789' }, ['3000-01-01']],
  ['TIMESTAMPTZ', { '2026-03-14 09:30:00 Europe/Berlin': '2026-03-14T08:30:00Z' }, ['1773480600000']],
  ['INTEGER[]', { '[1, null]': [1, null], '[1, NULL]': [1, null] }, ['[1.5]', '["x"]', '{}', '1']],
  [
    'STRUCT(a INT, b DATE)',
    { '{"a":1}': { a: 1, b: null }, "{'a': 2, 'b': NULL}": { a: 2, b: null } },
    ['{"c":1}', '{"b":"3/4/26"}'],
  ],
];

it.each(spellings)('stores text as %s exactly, or names its line and column', async (type, exact, rejected) => {
  await sql(`CREATE OR REPLACE TABLE spelled (n INT, v ${type})`);
  const lines = [...rejected, ...Object.keys(exact)].map((text, n) => `${n},"${text.replaceAll('"', '""')}"\n`);
  notes.length = 0;
  await load('spelled', { 's.csv': `n,v\n${lines.join('')}` }, { skipBadRows: true });
  expect((await sql('SELECT v FROM spelled ORDER BY n')).flat()).toEqual(Object.values(exact));
  expect(notes).toEqual(rejected.map((_, n) => expect.stringContaining(`s.csv, line ${n + 2}: "v" is not a value`)));
});

const seed = Number(process.env.SEED ?? 1);
/** A random number below a limit, which differs for each row and each salt. */
const below = (limit: string | number, salt = 0) => `(hash(range, ${seed}, ${salt}) % ${limit})::HUGEINT`;
const signed = (bits: number) => `${below(`(1::HUGEINT << ${bits})`)} - (1::HUGEINT << ${bits - 1})`;
const pieces = String.raw`['', ' ', '"', ',', ';', chr(10), chr(13), chr(9), chr(0), '\', '=1', '007', 'é', '😀', 'NULL', chr(65279)]`;
const text = [1, 2, 3].map((salt) => `${pieces}[1 + ${below(16, salt)}::INT]`).join(' || ');
const moment = `make_timestamp((${below('253402300800000000')} - 30000000000000000)::BIGINT)`;
const decimal = `((${signed(64)})::VARCHAR || '.' || ${below('10000000000', 1)})::DECIMAL(38,10)`;
const randomValues = {
  BOOLEAN: `${below(2)} = 0`,
  TINYINT: signed(8),
  SMALLINT: signed(16),
  INTEGER: signed(32),
  BIGINT: signed(64),
  UINTEGER: below(2 ** 32),
  UBIGINT: `hash(range, ${seed})`,
  FLOAT: `(${signed(24)}) * pow(2, ${below(200, 1)} - 100)`,
  DOUBLE: `CASE range WHEN 1 THEN 'nan'::DOUBLE WHEN 2 THEN '-inf'::DOUBLE ELSE (${signed(53)}) * pow(2, ${below(1900, 1)} - 1000) END`,
  'DECIMAL(38,10)': decimal,
  VARCHAR: text,
  BLOB: `unhex(left(md5(range::VARCHAR), 2 * ${below(9)}::INT))`,
  UUID: `md5(range || '${seed}')`,
  DATE: moment,
  TIME: moment,
  TIMESTAMP: moment,
  TIMESTAMPTZ: moment,
  TIMESTAMP_MS: `date_trunc('millisecond', ${moment})`,
  TIMESTAMP_NS: `make_timestamp_ns((${signed(62)})::BIGINT)`,
  INTERVAL: `to_months((${signed(8)})::INT) + to_days((${signed(9)})::INT) + to_microseconds((${signed(40)})::BIGINT)`,
  'VARCHAR[]': `[${text}, NULL][:${below(3)}::INT]`,
  'STRUCT(a DECIMAL(38,10), "b c" TIMESTAMPTZ[])': `{a: ${decimal}, "b c": [${moment}]}`,
  'MAP(VARCHAR, BIGINT)': `map([${text}], [${signed(64)}])`,
};

it.each(['csv', 'json', 'arrow', 'parquet'])(
  `returns random values of every type through %s (SEED=${seed})`,
  async (format) => {
    // Parquet has no type for intervals of microseconds.
    const types = Object.entries(randomValues).filter(([type]) => format !== 'parquet' || type !== 'INTERVAL');
    const columns = types.map(([type, value], i) => `if(${below(9, 9 + i)} > 0, (${value})::${type}, NULL) AS c${i}`);
    await sql(`CREATE OR REPLACE TABLE given AS SELECT range AS id, ${columns} FROM range(3000)`);
    await sql('CREATE OR REPLACE TABLE copied AS FROM given LIMIT 0');
    const bytes = await exported('FROM given', format);
    const content = format === 'json' ? String(bytes).replace(/^.*\n|\]\}\n$|,(?=\n)/g, '') : bytes;
    expect(await load('copied', { [`all.${format}`]: content })).toMatchObject({ rows: 3000 });
    expect(await sql('FROM given EXCEPT ALL FROM copied LIMIT 1')).toEqual([]);
  },
  120_000,
);

it.each([
  ['once if its rows fit into memory', 'kept', 0, ['checking']],
  ['again if they do not', 'reread', memory.bytesMax / 4 - 1_000_000, ['checking', 'loading']],
])('reads a Parquet file for a new table %s', async (_, table, othersBytes, expected) => {
  const file = await exported('SELECT range AS n FROM range(200000)', 'parquet');
  const steps = new Set<string>();
  memory.waitingBytes = othersBytes;
  const { rows } = await load(table, { 'numbers.parquet': file }, {}, ({ step }) => void steps.add(step));
  const left = memory.waitingBytes;
  memory.waitingBytes = 0;
  expect([rows, [...steps], left]).toEqual([200_000, expected, othersBytes]);
  expect(await sql(`SELECT count(*), count(DISTINCT n) FROM ${table}`)).toEqual([[200_000, 200_000]]);
});

it('exports Parquet beyond what it holds in memory', async () => {
  const bytes = await exported("SELECT range AS id, repeat('x', 700) AS text FROM range(100000)", 'parquet');
  await load('large', { 'large.parquet': bytes });
  expect(await sql('SELECT count(DISTINCT id), min(length(text)) FROM large')).toEqual([[100_000, 700]]);
}, 120_000);

it('takes an upload once, and names a bad line', async () => {
  const upload = (name: string, body: string) => post(`tables/uploaded/files?name=${name}`, body);
  expect(await (await upload('a.csv', 'id\n1\n')).json()).toMatchObject({ action: 'created', rows: 1 });
  expect(await (await upload('a.csv', 'id\n1\n')).json()).toMatchObject({ rows: 0, knownFiles: ['a.csv'] });
  const bad = await upload('b.csv', 'id\n2\nx\n');
  expect([bad.status, await bad.text()]).toEqual([400, expect.stringContaining('b.csv, line 3: "id"')]);
  expect((await upload('../a.csv', 'id\n1\n')).status).toBe(400);
  expect(await sql('FROM uploaded')).toEqual([[1]]);
});
