// A seeded model of tables from which another engine deletes rows. Whichever files, row groups and windows a query
// skips or counts, it has the model's rows. SEED=n gives other tables.
import { hash, randomUUID } from 'node:crypto';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { openDatabase } from '@signaldb/duckdb';
import { columnByName, currentSchema, type DataFile } from '@signaldb/iceberg';
import { addDeleteFile } from '@signaldb/iceberg/testing/add-delete-file';
import { summarizedLinesMin } from '@signaldb/log-engine/log-summary';
import { parsePromqlResult } from '@signaldb/protocol';
import { attributesOf, epochNs, traceIdOf, tracesOf } from '../../testing/spans.ts';
import { TestQuerier } from '../../testing/test-querier.ts';
import { TestWorld } from '../../testing/test-world.ts';

/** A span and a log record. */
interface Row {
  readonly n: number;
  readonly second: number;
  readonly team: string;
  readonly kind: number | undefined;
}

const seed = process.env.SEED ?? '1';
let draws = 0;
const randomBelow = (limit: number): number => hash('md5', `${seed} ${draws++}`, 'buffer').readUInt32LE() % limit;

/** With more than 16 files, LIMIT is tried on the first ones. */
const [hours, rowsPerFile] = [16, 8];
const nsOf = (second: number): bigint => epochNs + BigInt(second) * 1_000_000_000n;
const hourOf = ({ second }: Row): number => Math.floor(second / 3600);
const numbersOf = (some: readonly Row[]): number[] => some.map(({ n }) => n);
const ascending = (numbers: number[]): number[] => numbers.sort((a, b) => a - b);

let world: TestWorld;
let querier: TestQuerier;
let rows: Row[] = [];
let lastNumber = 0;
const duckdb = openDatabase({ threads: 1 });

/** Writes a file for each hour. Only `padding` is too large for the querier's disk, so it causes windows. */
async function write(inHours: readonly number[]): Promise<void> {
  const added = inHours.flatMap((hour) =>
    Array.from({ length: rowsPerFile }, (_, i): Row => {
      const n = ++lastNumber;
      return { n, second: hour * 3600 + i * 400 + n, team: `team${randomBelow(2)}`, kind: [undefined, 1, 2][n % 3] };
    }),
  );
  const attributes = ({ n, kind }: Row) => ({ n, one: 1, ...(kind && { kind }) });
  const resourceLogs = added.map((row) => {
    const padding = hash('shake128', `${row.n}`, { outputEncoding: 'base64', outputLength: 3000 });
    const body = { stringValue: `${row.n} ${row.n % 5 === 0 ? 'declined' : 'served'}` };
    const record = {
      timeUnixNano: `${nsOf(row.second)}`,
      body,
      attributes: attributesOf({ ...attributes(row), padding }),
    };
    return { resource: { attributes: attributesOf({ team: row.team }) }, scopeLogs: [{ logRecords: [record] }] };
  });
  const spans = added.map((row) => ({
    trace: `${row.n}`,
    id: '1',
    at: nsOf(row.second) - epochNs,
    attributes: attributes(row),
  }));
  await world.write('logs', { resourceLogs });
  await world.write('traces', tracesOf(spans));
  rows = [...rows, ...added].sort((a, b) => a.second - b.second);
}

/** Adds a delete file with the result of a query to an hour of both tables. */
async function addDeletes(hour: number, content: DataFile['content'], query: (scope: string, files: string) => string) {
  await using connection = duckdb.connect();
  for (const [table, scope] of Object.entries({ logs: 'log', traces: 'span' })) {
    const { metadata } = await world.catalog.loadTable('default', table);
    const folder = join(world.dir, 'warehouse', world.store.keyOf(metadata.location));
    const name = `metadata/${randomUUID()}.parquet`;
    await connection.run(`COPY (${query(scope, `${folder}/data/*.parquet`)}) TO '${folder}/${name}'`);
    const ids = ['kind', 'one'].map((key) => columnByName(currentSchema(metadata), `${scope}.${key}`)!.id);
    await addDeleteFile(world, ['default', table], {
      content,
      'file-path': `${metadata.location}/${name}`,
      'file-size-in-bytes': statSync(`${folder}/${name}`).size,
      'record-count': 1,
      'spec-id': 0,
      partition: [Number(epochNs / 3_600_000_000_000n) + hour],
      ...(content === 'equality-deletes' && { 'equality-ids': ids }),
    });
  }
}

/** Deletes the hour's first row, and one of its last row group. */
async function deleteByPosition(hour: number): Promise<void> {
  const ofHour = rows.filter((row) => hourOf(row) === hour);
  const deleted = [ofHour[0]!, ofHour.at(-1 - randomBelow(3))!];
  await addDeletes(
    hour,
    'position-deletes',
    (scope, files) =>
      `SELECT 'file://' || filename AS file_path, file_row_number AS pos FROM read_parquet('${files}')
      WHERE COLUMNS('^${scope}.+n$') IN (${numbersOf(deleted)}) ORDER BY ALL`,
  );
  rows = rows.filter((row) => !deleted.includes(row));
}

async function deleteByValue(hour: number, kind: number | undefined): Promise<void> {
  await addDeletes(
    hour,
    'equality-deletes',
    (scope) => `SELECT ${kind ?? 'NULL'}::BIGINT AS "${scope}.kind", 1::BIGINT AS "${scope}.one"`,
  );
  rows = rows.filter((row) => hourOf(row) !== hour || row.kind !== kind);
}

beforeAll(async () => {
  world = await TestWorld.open();
  world.rowGroupRowsMax = rowsPerFile / 2;
  await write([...Array(hours).keys()]);
  await world.commit();
  await deleteByValue(2, 1);
  await deleteByValue(3, undefined);
  // Earlier deletes don't apply to these rows.
  await write([2, 4 + randomBelow(8)]);
  await world.commit();
  await deleteByPosition(2);
  await deleteByPosition(hours - 1);
  await world.forgetHot();
  await write([3]);
  querier = new TestQuerier(world, { cacheBytesMax: 600_000, engineThreadsMax: 0 });
});
afterAll(async () => {
  await Promise.all([querier.close(), duckdb.close()]);
  await world.close();
});

async function select(sql: string, selectors?: string[]): Promise<number[]> {
  const result = await querier.sql(sql, selectors && { restrictions: [{ tenant: 'default', selectors }] });
  return result.rows.map((row) => Number(Object.values(row)[0]));
}

const numbers = 'SELECT "log.n" FROM logs';

it('reads in windows what does not fit on the disk', async () => {
  expect(await select(`${numbers} WHERE length("log.padding") > 0 ORDER BY time`)).toEqual(numbersOf(rows));
});

it('applies selectors to windows, counts and first rows', async () => {
  const selectors = ['{team="team1"}'];
  const permitted = numbersOf(rows.filter(({ team }) => team === 'team1'));
  expect(await select(`${numbers} WHERE length("log.padding") > 0 ORDER BY time`, selectors)).toEqual(permitted);
  expect(await select('SELECT count(*) FROM logs', selectors)).toEqual([permitted.length]);
  expect(await select(`${numbers} LIMIT 12`, selectors)).toHaveLength(12);
});

it('finds the first rows', async () => {
  const all = numbersOf(rows);
  expect(await select(`${numbers} ORDER BY time DESC LIMIT 7`)).toEqual(all.toReversed().slice(0, 7));
  expect(await select(`${numbers} ORDER BY time DESC LIMIT 2`)).toEqual(all.toReversed().slice(0, 2));
  expect(await select(`${numbers} ORDER BY time LIMIT 3 OFFSET 7`)).toEqual(all.slice(7, 10));
  expect(await select(`${numbers} LIMIT 8`)).toHaveLength(8);
});

// The bounds are the times of rows: the last and the first of files, and others.
describe.each([
  [0, -1],
  [rowsPerFile - 1, rowsPerFile],
  [1 + randomBelow(6), -2],
  [20 + randomBelow(8), 60 + randomBelow(50)],
])('from row %d to row %d', (first, last) => {
  function range() {
    const [start, end] = [nsOf(rows.at(first)!.second), nsOf(rows.at(last)!.second)];
    return {
      start,
      end,
      expected: numbersOf(rows.filter(({ second }) => nsOf(second) >= start && nsOf(second) <= end)),
    };
  }

  it('in SQL', async () => {
    const { start, end, expected } = range();
    expect(await select(`${numbers} WHERE ${start} <= time AND time <= ${end} ORDER BY time`)).toEqual(expected);
    expect(await select(`SELECT count(*) FROM logs WHERE time > ${start} AND time < ${end}`)).toEqual([
      expected.length - 2,
    ]);
    expect(await select(`SELECT count(*) FROM logs WHERE time = ${start} OR time = ${end}`)).toEqual([2]);
  });

  it('in LogQL and TraceQL', async () => {
    const { start, end, expected } = range();
    for (const word of ['', 'declined']) {
      const q = `{service_name=~".+"} |= "${word}"`;
      const lines = await querier.get({ kind: 'log_search', q, start, end: end + 1n, direction: 'forward' });
      expect(lines.rows.map(({ line }) => Number.parseInt(`${line}`, 10))).toEqual(
        expected.filter((n) => !word || n % 5 === 0),
      );
    }
    const traces = await querier.get({ kind: 'search', q: '{}', start, end: end + 1n });
    expect(ascending(traces.rows.map((row) => Number(row.trace_id)))).toEqual(ascending(expected));
  });
});

it('keeps the files that only a negation or a second reference needs', async () => {
  const middle = nsOf(rows[50]!.second);
  expect(await select(`SELECT count(*) FROM logs WHERE NOT (time >= ${middle} AND "log.one" = 1)`)).toEqual([50]);
  expect(await select(`SELECT count(*) FROM logs WHERE time < ${middle} OR "log.one" = 1`)).toEqual([rows.length]);
  expect(await select(`SELECT count(*) FROM logs a, logs b WHERE a.time = ${middle}`)).toEqual([rows.length]);
});

it('finds by their ids only the traces that remain', async () => {
  const asked = Array.from({ length: 2 * rowsPerFile }, (_, i) => 2 * rowsPerFile + 1 + i);
  const expected = asked.filter((n) => numbersOf(rows).includes(n));
  const found: number[] = [];
  for (const n of asked)
    found.push(
      ...(await querier.get({ kind: 'trace', traceId: traceIdOf(`${n}`) })).rows.map((row) => Number(row.trace_id)),
    );
  expect(found).toEqual(expected);
  const ids = asked.map((n) => `'${traceIdOf(`${n}`)}'`);
  expect(await select(`SELECT "span.n" FROM traces WHERE trace_id IN (${ids}) ORDER BY 1`)).toEqual(expected);
});

it('counts no deleted row that a summary still has', async () => {
  const hour = hours + 5;
  const [start, end] = [nsOf(hour * 3600), nsOf((hour + 1) * 3600)];
  const items = Array.from({ length: summarizedLinesMin }, (_, i) => ({
    time: `${start + BigInt(i + 1)}`,
    attributes: i < 2 ? attributesOf({ kind: 1, one: 1 }) : [],
  }));
  const logRecords = items.map(({ time, attributes }) => ({ timeUnixNano: time, attributes }));
  const spans = items.map(({ time, attributes }) => ({
    traceId: traceIdOf(time),
    spanId: time.slice(-16),
    startTimeUnixNano: time,
    attributes,
  }));
  world.hasSummaries = true;
  world.rowGroupRowsMax = items.length;
  await world.write('logs', { resourceLogs: [{ scopeLogs: [{ logRecords }] }] });
  await world.write('traces', { resourceSpans: [{ scopeSpans: [{ spans }] }] });
  await world.commit();
  await world.forgetHot();
  async function counts(): Promise<unknown[]> {
    const steps = { start, end, step: end - start, stepNs: end - start };
    const q = 'sum(count_over_time({service_name=~".+"}[1h]))';
    const lines = parsePromqlResult(
      (await querier.get({ kind: 'log_metrics', q, ...steps, seriesMax: 1, isPartialAllowed: false })).batches,
    );
    const { rows: series } = await querier.get({
      kind: 'metrics',
      q: '{} | count_over_time()',
      ...steps,
      exemplars: 0,
    });
    return ['series' in lines && lines.series[0]!.values[0], Math.max(...(series[0]!.samples as Iterable<number>))];
  }
  expect(await counts()).toEqual([items.length, items.length]);
  await deleteByValue(hour, 1);
  expect(await counts()).toEqual([items.length - 2, items.length - 2]);
});
