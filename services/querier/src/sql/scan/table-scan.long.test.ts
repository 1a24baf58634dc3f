// Reads a table of more than ten times the disk cache, compares results with plain DuckDB, and counts what is fetched.
import { createHash } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { openDatabase } from '@signaldb/duckdb';
import { encodeIpcStream } from '@signaldb/flight';
import { Status } from '@signaldb/grpc';
import { ObjectStoreError } from '@signaldb/object-store';
import { describeStatement } from '@signaldb/protocol';
import { retry } from '@signaldb/runtime/async';
import { tableFromArrays } from 'apache-arrow';
import { epochNs } from '../../testing/spans.ts';
import { TestQuerier } from '../../testing/test-querier.ts';
import { TestWorld } from '../../testing/test-world.ts';

const [hours, linesPerHour] = [24, 4500];
const hourNs = 3_600_000_000_000n;
const cacheBytesMax = 400_000;
const at = (hour: number): bigint => epochNs + BigInt(hour * 3600) * 1_000_000_000n;

let world: TestWorld;
let small: TestQuerier;
let large: TestQuerier;
const plain = openDatabase({ threads: 1 });
let reads: { readonly key: string; readonly bytes: number }[] = [];
let onRead: ((bytes: Uint8Array) => unknown) | undefined;
let diskBytesPeak = 0;

function linesOf(hour: number, count: number): object {
  const logRecords = Array.from({ length: count }, (_, i) => ({
    timeUnixNano: String(at(hour) + (BigInt(i) * hourNs) / BigInt(count)),
    severityText: i % 100 === 0 ? 'ERROR' : 'INFO',
    body: { stringValue: createHash('sha384').update(`${hour} ${i}`).digest('base64') },
    attributes: [
      { key: 'n', value: { intValue: hour * linesPerHour + i } },
      { key: 'tags', value: { arrayValue: { values: [{ stringValue: `a tag of some length ${i % 3}` }] } } },
      ...(hour % 2 === 1 ? [{ key: 'odd', value: { stringValue: `hour ${hour}` } }] : []),
    ],
  }));
  const resource = { attributes: [{ key: 'namespace', value: { stringValue: `team${hour % 3}` } }] };
  return { resourceLogs: [{ resource, scopeLogs: [{ logRecords }] }] };
}

const cacheDir = (): string => join(world.dir, 'small', 'cache', 'default');
const cachedFiles = (): string[] => readdirSync(cacheDir()).map((name) => join(cacheDir(), name));
const diskBytes = () =>
  cachedFiles().reduce((sum, path) => sum + (statSync(path, { throwIfNoEntry: false })?.size ?? 0), 0);
const dataFiles = (): string => `'${world.dir}/warehouse/**/data/*.parquet'`;
const textOf = (rows: unknown): string =>
  JSON.stringify(rows, (_, value) => (typeof value === 'bigint' ? `${value}` : value));
const filesRead = (): number => new Set(reads.map(({ key }) => key)).size;
const bytesRead = (): number => reads.reduce((sum, { bytes }) => sum + bytes, 0);

async function plainRows(sql: string): Promise<Record<string, unknown>[]> {
  await using connection = plain.connect();
  return (await (await connection.query(sql)).table()).toArray().map((row) => row.toJSON());
}

async function expectRight(querier: TestQuerier, sql: string): Promise<void> {
  expect(textOf((await querier.sql(sql)).rows)).toBe(textOf(await plainRows(sql)));
}

beforeAll(async () => {
  world = await TestWorld.open();
  world.rowGroupRowsMax = 2250;
  for (let hour = 0; hour < hours; hour++) await world.write('logs', linesOf(hour, linesPerHour));
  await world.commit();
  await world.write('logs', linesOf(hours, 5));
  await plainRows(`CREATE TABLE logs AS FROM read_parquet('${world.dir}/hot/*.parquet', union_by_name = true)`);
  small = new TestQuerier(world, { cacheBytesMax }, join(world.dir, 'small'));
  large = new TestQuerier(world);
  await small.sql('SELECT 1');
  const { get } = world.store;
  world.store.get = async (key, options) => {
    const bytes = await get(key, options);
    if (!key.endsWith('.parquet')) return bytes;
    reads.push({ key, bytes: bytes.length });
    if (bytes.length > 50_000) {
      diskBytesPeak = Math.max(diskBytesPeak, diskBytes());
      await onRead?.(bytes);
    }
    return bytes;
  };
}, 120_000);
afterEach(() => {
  reads = [];
  onRead = undefined;
});
afterAll(async () => {
  await Promise.all([small.close(), large.close(), plain.close()]);
  await world.close();
});

it('applies an account’s selectors to each window', async () => {
  const restrictions = [{ tenant: 'default', selectors: ['{namespace="team1"}'] }];
  const sql = `SELECT count(*) AS lines, max(body) AS last FROM logs WHERE severity_text = 'INFO'`;
  const expected = await plainRows(`${sql} AND "resource.namespace" = 'team1'`);
  expect(textOf((await small.sql(sql, { restrictions })).rows)).toBe(textOf(expected));
});

describe('what is fetched', () => {
  it.each([
    ['body', 'SELECT max(body) FROM logs'],
    ['severity_text', 'SELECT * FROM (SELECT severity_text, count(*) FROM logs GROUP BY ALL ORDER BY ALL)'],
    ['time', 'SELECT max(time % 1000003) FROM logs'],
  ])('is at most twice the column %s, and the footers', async (column, sql) => {
    const [sizes] = await plainRows(`SELECT sum(total_compressed_size)::INT AS whole,
      sum(total_compressed_size) FILTER (path_in_schema = '${column}')::INT AS named,
      (SELECT sum(footer_size + 8)::INT FROM parquet_file_metadata(${dataFiles()})) AS footers FROM parquet_metadata(${dataFiles()})`);
    const { whole, named, footers } = sizes as Record<'whole' | 'named' | 'footers', number>;
    await expectRight(small, sql);
    expect(whole).toBeGreaterThan(10 * cacheBytesMax);
    expect(bytesRead()).toBeGreaterThan(named);
    expect(bytesRead()).toBeLessThanOrEqual(2 * named + footers);
    expect(diskBytesPeak).toBeLessThanOrEqual(cacheBytesMax);
  });

  it('is one row group for LIMIT, and nothing to describe or repeat the statement', async () => {
    const sql = 'SELECT * FROM logs LIMIT 10';
    await large.call(describeStatement, { sql });
    expect(reads).toEqual([]);
    expect((await large.sql(sql)).rows).toHaveLength(10);
    expect(filesRead()).toBe(1);
    expect(bytesRead()).toBeLessThan(0.6 * (await world.store.stat(reads[0]!.key)).size);
    reads = [];
    await large.sql(sql);
    expect(reads).toEqual([]);
  });

  it('is nothing after a restart, if the store is remote', async () => {
    const store = { ...world.store, uri: (key: string) => `s3://bucket/${key}` };
    const filesOfRuns: number[] = [];
    for (let run = 0; run < 2; run++) {
      reads = [];
      const querier = new TestQuerier(Object.assign(Object.create(world), { store }), {}, join(world.dir, 'remote'));
      await expectRight(querier, 'SELECT max("log.n" % 777) FROM logs').finally(() => querier.close());
      filesOfRuns.push(filesRead());
    }
    expect(filesOfRuns).toEqual([hours, 0]);
  });

  it.each<[files: number, sql: string]>([
    [1, 'SELECT count(*) FROM logs'],
    [3, `SELECT count(*) FROM logs WHERE time BETWEEN ${at(2.25)} AND ${at(20.75)} AND ${at(1)} < time`],
    [2, `SELECT count(*) FROM logs WHERE time > ${at(3)}`],
    [2, `SELECT count(*) FROM logs WHERE make_timestamp_ns(time) < TIMESTAMP '2026-01-01 07:00:00'`],
    [1, 'SELECT count(*) FROM logs WHERE time < epoch_ns(now() + INTERVAL 100 YEARS)'],
    [2, 'SELECT body FROM logs ORDER BY time DESC LIMIT 10'],
    [1, 'SELECT lower(body) FROM logs l ORDER BY l.time, body LIMIT 10 OFFSET 3'],
    [2, `SELECT body FROM logs WHERE severity_text = 'ERROR' ORDER BY time DESC LIMIT 20`],
    [2, `SELECT "log.odd" FROM logs WHERE "log.odd" LIKE '%23' LIMIT 20`],
    [0, 'SELECT body FROM logs LIMIT 0'],
    [2, 'SELECT count(body) FROM (SELECT * FROM logs LIMIT 10)'],
  ])('is at most %i files for %s', async (files, sql) => {
    const { rows, outcome } = await large.sql(sql);
    expect(textOf(rows)).toBe(textOf(await plainRows(sql)));
    expect(Math.max(filesRead(), outcome.metrics.inspectedFiles)).toBeLessThanOrEqual(files);
  });
});

describe('a wrapped query', () => {
  const all = 'SELECT "log.n" AS n, time FROM logs';
  const newest = `${all} ORDER BY time DESC LIMIT 3`;
  /** Compares the result with that of plain DuckDB, and returns the number of files that were read. */
  async function filesOf(sql: string): Promise<number> {
    const { rows, outcome } = await large.sql(sql);
    expect(textOf(rows)).toBe(textOf(await plainRows(sql)));
    return outcome.metrics.inspectedFiles;
  }

  it.each([
    [2, `SELECT count(n) FROM (${all} LIMIT 1 OFFSET 1) WHERE n > 0`],
    [2, `SELECT sum(n), 'ééé)(' FROM (${all} WHERE time > ${at(0)} ORDER BY time LIMIT (3)) t LIMIT 1000`],
    [2, `SELECT * FROM (${all} ORDER BY time DESC) t LIMIT 3`],
    [2, 'SELECT t.n FROM (SELECT "log.n" AS n, logs.time AS time FROM logs) t ORDER BY t.time DESC LIMIT 3'],
    [2, `WITH t AS MATERIALIZED (${newest}) SELECT sum(a.n * b.n) FROM t a, t b`],
    [2, `WITH a AS (${all}), b AS (FROM a WHERE n % 2 = 0 ORDER BY time LIMIT 2) SELECT sum(n) FROM b`],
    [2, `SELECT i FROM range(200000) r(i) JOIN (${newest}) ON i = n ORDER BY 1`],
    [0, `SELECT * FROM (SELECT max(n) FROM (${all}) UNION SELECT time FROM logs) LIMIT 0`],
    [0, `WITH t AS (${all}) SELECT count(n) FROM t WHERE n > 0 AND 1=0`],
    [0, `${all} WHERE false`],
  ])('reads at most %d files for %s', async (files, sql) => expect(await filesOf(sql)).toBeLessThanOrEqual(files));

  it.each([
    `SELECT count(n) FROM (${all} WHERE n = 50 LIMIT 1)`,
    `SELECT n FROM (${all}) WHERE n = 50 LIMIT 1`,
    `SELECT * FROM (SELECT min(n) FROM (${all})) LIMIT 1`,
    `SELECT n FROM (${all} ORDER BY n) LIMIT 2`,
    `SELECT n FROM (${all} ORDER BY time DESC OFFSET 30000) LIMIT 2`,
    `SELECT sum(n) FROM ((${newest}) UNION ALL ${all})`,
    `WITH t AS (${all}) SELECT count(n) + (SELECT sum(n) FROM t) FROM (FROM t LIMIT 1)`,
    `SELECT n FROM (SELECT n, s.time FROM (SELECT n, '{"time":0}'::STRUCT(time INT) s FROM (${all}))) ORDER BY time, -n LIMIT 2`,
    'SELECT n FROM (SELECT "log.n", -time FROM logs) t(n, time) ORDER BY time LIMIT 2',
    'WITH t(n, time) AS (SELECT "log.n", -time FROM logs) SELECT n FROM t ORDER BY time LIMIT 2',
    `SELECT n FROM range(50, 52) r(i), (${all} WHERE "log.n" = i ORDER BY time LIMIT 1) ORDER BY 1`,
    `SELECT n FROM (SELECT repeat('x', 50) AS "user"), (${all} WHERE "log.n" = length(user) * 1000 - 6000 ORDER BY time LIMIT 1)`,
    `WITH t AS (${all}) SELECT count(*) + (SELECT sum(n) FROM t) FROM t WHERE 1 = 0`,
    `SELECT sum(n) FROM (${all}) WHERE (1 = 0 OR true) AND 1 = 1 AND 9007199254740993 <> 9007199254740992`,
  ])('reads all files for %s', async (sql) => expect(await filesOf(sql)).toBeGreaterThan(4));

  it.each([`${all} LIMIT 10`, `FROM (${all} LIMIT 10)`])(
    'has enough rows for an account with selectors: %s',
    async (sql) => {
      const restrictions = [{ tenant: 'default', selectors: ['{namespace="team1"}'] }];
      expect((await large.sql(sql, { restrictions })).rows).toHaveLength(10);
    },
  );

  it('may have a parameter, and read a view of the catalog', async () => {
    const representations = [{ type: 'sql' as const, sql: all, dialect: 'duckdb' }];
    const version = { 'version-id': 1, 'timestamp-ms': 1, 'schema-id': 0, summary: {}, representations };
    await world.catalog.createView('default', {
      name: 'numbers',
      schema: { type: 'struct', 'schema-id': 0, fields: [{ id: 1, name: 'n', required: false, type: 'long' }] },
      'view-version': { ...version, 'default-namespace': ['default'] },
    });
    const { schema, batches } = tableFromArrays({ a: Int32Array.of(10), b: Int32Array.of(11) });
    const parameters = Buffer.concat(encodeIpcStream({ schema, batches })).toString('base64');
    const sql = 'SELECT n FROM (FROM numbers WHERE n > ? ORDER BY time LIMIT 2) WHERE n > ?';
    const { rows, outcome } = await large.sql(sql, { parameters });
    expect([textOf(rows), outcome.metrics.inspectedFiles]).toEqual(['[{"n":"12"}]', 1]);
  });
});

describe('results equal those of plain DuckDB', () => {
  it.each([
    'SELECT "log.odd", count(*) FROM logs GROUP BY 1 ORDER BY 1',
    'SELECT count(*) FROM logs LIMIT 1',
    'SELECT count(*) FROM (SELECT time FROM logs LIMIT 10%)',
    'SELECT max("log.n"), (SELECT count(*) FROM logs) FROM logs',
    `SELECT max(j['severity_text']) FROM (logs JOIN range(1) ON true) j`,
    `SELECT count(*) FROM logs, (DESCRIBE logs) WHERE column_name = 'body'`,
    'SELECT max("log.n" % 5000) FROM logs LIMIT 1',
    'SELECT DISTINCT "log.odd" FROM logs ORDER BY 1 LIMIT 2',
    'SELECT count(*) OVER () FROM logs ORDER BY time LIMIT 1',
    'SELECT -time AS time FROM logs ORDER BY time LIMIT 2',
    'SELECT "log.n" FROM logs WHERE "log.n" % 50000 = 7 ORDER BY time DESC LIMIT 3',
    `SELECT count(*) FROM logs WHERE time > ${at(1)} AND time % 3 = 0`,
    `SELECT count(*) FROM logs WHERE time >= ${at(1)} AND time > time - 1`,
    `SELECT count(*), min(time) FROM logs WHERE time >= ${at(1.5)}`,
    'SELECT count(*) FROM logs WHERE time > NULL',
    'SELECT max(SEVERITY_TEXT.lower()) AS m, max(l.body.len()) AS n FROM logs l',
    `SELECT max(l['severity_text']) FROM logs l`,
    `SELECT max(COLUMNS('^severity_t')) FROM logs`,
    `SELECT count(*) FROM logs JOIN (SELECT 'ERROR' AS severity_text) USING (severity_text)`,
    `SELECT count(*) FROM logs NATURAL JOIN (SELECT 'ERROR' AS severity_text)`,
    'SELECT count(*) FROM logs, range(2) UNION ALL SELECT count(*) FROM (SELECT 1 FROM logs LIMIT 5)',
    'SELECT count(*) FROM range(3) r(i) WHERE EXISTS (SELECT 1 FROM logs WHERE "log.n" = i - 1)',
    `SELECT max FROM (SUMMARIZE logs) WHERE column_name = 'severity_text'`,
  ])('%s', (sql) => expectRight(large, sql));

  it.each([
    'SELECT "log.tags", "log.odd", median("log.n"), min(body) FROM logs GROUP BY ALL ORDER BY ALL',
    'SELECT count(*), max(a.body || b.body) FROM logs a JOIN logs b ON a."log.n" = b."log.n" + 60000',
    `SELECT body, log_overflow FROM logs WHERE time >= ${at(5.75)} ORDER BY body LIMIT 3000`,
    'SELECT count(*) FROM (SELECT * FROM logs)',
    'SELECT count(body) FROM (SELECT * FROM logs WHERE random() < 2 LIMIT 3000)',
    `WITH RECURSIVE r(b, i) AS (SELECT '', 0 UNION ALL SELECT (SELECT min(body) FROM logs WHERE body > b), i + 1 FROM r WHERE i < 2) FROM r`,
  ])('in windows: %s', (sql) => expectRight(small, sql));
});

describe('a scan in windows', () => {
  const sql = 'SELECT min(body) FROM logs';
  const backoff = { firstMs: 10, maxMs: 100 };
  /** No window stays on the disk, and the next query works. */
  async function expectCleanEnd(): Promise<void> {
    onRead = undefined;
    await expectRight(small, sql);
    const windows = () => cachedFiles().filter((path) => statSync(path).size > 50_000);
    await retry(() => expect(windows()).toEqual([]), { when: () => true, msMax: 10_000, backoff });
  }

  it('waits for room while others use the disk', async () => {
    await Promise.all(
      ['time', 'severity_text', '"log.n"', '"log.odd"'].map((other) =>
        expectRight(small, `SELECT min(body), max(${other}) FROM logs`),
      ),
    );
    await expectCleanEnd();
  });

  it('fails if the store does', async () => {
    onRead = () => reads.length > 5 && Promise.reject(new ObjectStoreError('UNAVAILABLE', 'no connection'));
    await expect(small.sql('SELECT body FROM logs')).rejects.toMatchObject({ code: Status.UNAVAILABLE });
    await expectCleanEnd();
  });

  it('fails if a file is damaged', async () => {
    onRead = (bytes) => reads.length > 5 && bytes.fill(255);
    await expect(small.sql(sql)).rejects.toThrow(/\.parquet is damaged: column /);
    await expectCleanEnd();
  });

  it('reports an error of the statement', async () => {
    const failing = small.sql('SELECT body::INT FROM logs WHERE "log.n" = 30000');
    await expect(failing).rejects.toThrow(/line 1, column 12: Could not convert/);
    await expectCleanEnd();
  });

  it('can be cancelled while it waits for a window', async () => {
    const abort = new AbortController();
    const stalled = Promise.withResolvers<void>();
    onRead = () => {
      abort.abort();
      return stalled.promise;
    };
    await expect(small.get({ kind: 'sql', sql }, abort.signal)).rejects.toMatchObject({ code: Status.CANCELLED });
    stalled.resolve();
    await expectCleanEnd();
  });

  it('serves a statement that writes', async () => {
    const { rows } = await small.get({ kind: 'write', sql: `CREATE TABLE least AS ${sql}` });
    expect(rows).toEqual(await plainRows(sql));
  });

  it.each(['FROM windows_1(0)', 'FROM logs, "windows of logs"'])('can’t be named by users: %s', async (named) => {
    await expect(small.sql(named)).rejects.toThrow(/is not available|there is no table/);
  });
});
