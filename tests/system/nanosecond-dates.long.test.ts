// A TIMESTAMP_NS just before midnight is still in its day. The reference is a table with the same times as TIMESTAMP.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { connectFlight } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { Table, Utf8, vectorFromArray } from 'apache-arrow';
import { type Cluster, startCluster } from './cluster.ts';
import { pipelineClient, pipelineFile } from './pipeline-client.ts';
import { until } from './until.ts';

const dir = mkdtempSync(join(tmpdir(), 'signaldb-nanoseconds-'));
let cluster: Cluster;

async function sql(body: string): Promise<string> {
  const url = `http://127.0.0.1:${cluster.ports.routerHttp}/api/sql?format=csv`;
  const response = await fetch(url, { method: 'POST', headers: { 'content-type': 'text/plain' }, body });
  const text = await response.text();
  if (!response.ok) throw new Error(text);
  return text;
}
const rowsOf = async (query: string) => (await sql(query)).split(/\r?\n/).slice(1, -1);

beforeAll(async () => {
  cluster = await startCluster({ dir, processes: 'one', ports: 'free', isPatient: true, store: 'local' });
  await cluster.ready();
  for (const [table, type, digits] of [
    ['fine', 'TIMESTAMP_NS', '999999999'],
    ['coarse', 'TIMESTAMP', '999999'],
  ]) {
    await sql(`CREATE TABLE ${table} (id INTEGER PRIMARY KEY, t ${type}, far DATE)`);
    const days = ['2000-12-31', '1999-12-31', '1960-12-31'];
    const rows = days.map((day, id) => `(${id}, '${day} 23:59:59.${digits}', '9999-12-31')`);
    await sql(`INSERT INTO ${table} VALUES ${rows.join(', ')}, (3, NULL, NULL)`);
  }
});
afterAll(async () => {
  await cluster.stop();
  rmSync(dir, { recursive: true, force: true });
});

const parts =
  `century day dayname dayofmonth dayofweek dayofyear decade epoch_ms era hour isodow isoyear julian last_day
  millennium millisecond minute month monthname quarter second week weekday weekofyear year yearweek`.split(/\s+/);

it.each([
  parts.map((name) => `${name}(t)`).join(', '),
  't::DATE, (t)::date, CAST(x.t AS DATE), date("t"), t :: DATE + 1',
  "extract(year FROM t), date_part('day', t), strftime(t, '%Y-%m-%d')",
  "date_trunc('day', t), datetrunc('second', t), date_diff('day', '1950-01-01', t), date_sub('day', far, t)",
  "time_bucket('1 hour', t), time_bucket(INTERVAL 1 DAY, t, INTERVAL 1 HOUR), date_bin('1 hour', t, '1970-01-01')",
  "year(far), last_day(far), time_bucket('1 day', far), date_trunc('day', INTERVAL 25 HOUR), epoch_ms(id), far::DATE",
])('has the same %s', async (list) => {
  const from = (table: string) => rowsOf(`SELECT ${list} FROM ${table} x ORDER BY id`);
  const expected = await from('coarse');
  expect(expected).toHaveLength(4);
  expect(await from('fine')).toEqual(expected);
});

it('is truncated where the query makes it, also in the bounds of a signal’s times', async () => {
  const span = { traceId: '1'.repeat(32), spanId: '1'.repeat(16), startTimeUnixNano: `${Date.now()}000000` };
  const body = JSON.stringify({ resourceSpans: [{ scopeSpans: [{ spans: [span] }] }] });
  const headers = { 'content-type': 'application/json' };
  await fetch(`http://127.0.0.1:${cluster.ports.otlpHttp}/v1/traces`, { method: 'POST', headers, body });
  const timeMs = span.startTimeUnixNano.slice(0, -6);
  const dayEnd = `TIMESTAMP_NS '${new Date(Number(timeMs)).toISOString().slice(0, 10)} 23:59:59.999999999'`;
  const query = `SELECT epoch_ms(make_timestamp_ns(start_time)) FROM traces
    WHERE start_time >= to_ns(date_trunc('day', ${dayEnd}))`;
  expect(await rowsOf(query)).toEqual([timeMs]);
  expect(await rowsOf("SELECT date_trunc('day', TIMESTAMP_NS 'infinity')::VARCHAR")).toEqual(['infinity']);
});

it('is truncated in the batches of a pipeline’s step', async () => {
  await sql('CREATE TABLE appended AS FROM fine');
  // The first step runs on the table itself, and the second one on its result.
  const step = (id: string, input: string, query: string) => ({ id, type: 'sql', inputs: [input], config: { query } });
  const spec = {
    sources: [{ id: 'rows', type: 'table', config: { table: 'appended', from: 'beginning' } }],
    processors: [
      step('first', 'rows', "SELECT t, t AT TIME ZONE 'UTC' AS zoned FROM input WHERE id = 0"),
      {
        id: 'count',
        type: 'rollup',
        inputs: ['first'],
        config: { table: 'daily', time: 'zoned', every: '1d', aggregates: { n: 'count(*)' } },
      },
      step('second', 'first', 'SELECT t::DATE AS day, year(t) AS year, epoch_ms(t) AS ms FROM input'),
    ],
    sinks: [{ id: 'out', type: 'table', inputs: ['second'], config: { table: 'copied' } }],
  };
  await pipelineClient(`http://127.0.0.1:${cluster.ports.routerHttp}`).start('days', pipelineFile('days', spec));
  const copied = () => rowsOf('FROM copied').catch(() => []);
  expect(await until(copied, (rows) => rows.length > 0)).toEqual(['2000-12-31,2000,978307200000']);
  const windows = () => rowsOf('SELECT window_start::DATE FROM daily').catch(() => []);
  expect(await until(windows, (rows) => rows.length > 0)).toEqual(['2000-12-31']);
});

it('takes parameters and NULL beside it', async () => {
  const flight = connectFlight(`grpc://127.0.0.1:${cluster.ports.routerFlight}`);
  try {
    const statement = await createFlightSqlClient(flight).prepare(
      "SELECT date_diff('day', ?::DATE, t), date_diff('day', ?, t), date_diff('day', NULL, t) AS none FROM fine WHERE id = 0",
    );
    const values = { 1: vectorFromArray(['2000-12-30'], new Utf8()), 2: vectorFromArray(['2000-12-29'], new Utf8()) };
    const rows: unknown[] = [];
    for await (const batch of await statement.query(new Table(values).batches[0]!))
      for (const row of batch) rows.push(row.toArray());
    expect(rows).toEqual([[1n, 2n, null]]);
  } finally {
    await flight.close();
  }
});

it('is grouped, viewed and deleted with its day, and keeps its digits', async () => {
  await sql('CREATE VIEW days AS SELECT t::DATE AS day, max(t)::VARCHAR AS last FROM fine GROUP BY t::DATE');
  expect(await rowsOf('SELECT * FROM days WHERE year(day) = 2000')).toEqual([
    '2000-12-31,2000-12-31 23:59:59.999999999',
  ]);
  const years = `SELECT year(date_trunc('month', t)), month(max(t)), day(lag(min(t)) OVER (ORDER BY min(t)))
    FROM fine WHERE day(t) = day((SELECT max(t) FROM fine)) GROUP BY date_trunc('month', t) ORDER BY 1`;
  expect(await rowsOf(years)).toEqual(['1960,12,', '1999,12,31', '2000,12,31']);
  await sql("DELETE FROM fine WHERE t::DATE = '2001-01-01' OR year(t) = 1960");
  await sql("UPDATE fine SET far = t::DATE WHERE CAST(t AS DATE) = '1999-12-31'");
  expect(await rowsOf('SELECT id, far FROM fine WHERE id < 3 ORDER BY id')).toEqual(['0,9999-12-31', '1,1999-12-31']);
});
