// Finished hours are merged into files of a day. Each row stays in its table once, whatever happens meanwhile.
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { afterAll, afterEach, beforeEach, expect, it } from '@jest/globals';
import { openDatabase } from '@signaldb/duckdb';
import { defaultSpec } from '@signaldb/iceberg';
import { openSummary } from '@signaldb/side-files/summary';
import { sideFileOf } from '@signaldb/tables';
import type { WriterConfig } from '../../config.ts';
import { openStream, sealed, spansOf } from '../../testing/acceptor.ts';
import { deleteRows, liveFiles, positionsSql } from '../../testing/delete-rows.ts';
import { openDuckDbReader } from '../../testing/duckdb.ts';
import { type Harness, openHarness } from '../../testing/harness.ts';

const reader = await openDuckDbReader();
const duckdb = openDatabase();
const firstHour = Date.UTC(2025, 10, 20) / 3_600_000;
let nowMs: number;
let harness: Harness;
beforeEach(async () => {
  nowMs = (firstHour + 14) * 3_600_000;
  harness = await openHarness({ now: () => nowMs });
});
afterEach(() => harness.close());
afterAll(() => Promise.all([reader.close(), duckdb.close()]));

const timeOf = (hour: number, lsn: number) => String((BigInt(firstHour + hour) * 3600n + BigInt(lsn)) * 10n ** 9n);
const gauges = (timeUnixNano: string) =>
  ['up', 'load'].map((name) => ({ name, gauge: { dataPoints: [{ timeUnixNano, asInt: '1' }] } }));
const lines = (timeUnixNano: string) => ['a', 'b'].map((stringValue) => ({ timeUnixNano, body: { stringValue } }));

/** Each write has two rows. */
const signals = {
  traces: {
    time: 'start_time',
    sideFiles: ['traceFilter'],
    rowsOf: (hour: number, lsn: number) => spansOf([lsn], { hour: firstHour + hour }),
  },
  logs: {
    time: 'time',
    sideFiles: ['wordIndex'],
    rowsOf: (hour: number, lsn: number) =>
      sealed('logs', [lsn], () => ({ resourceLogs: [{ scopeLogs: [{ logRecords: lines(timeOf(hour, lsn)) }] }] }))[0]!,
  },
  metrics_gauge: {
    time: 'time',
    sideFiles: ['seriesIndex'],
    rowsOf: (hour: number, lsn: number) =>
      sealed('metrics', [lsn], () => ({
        resourceMetrics: [{ scopeMetrics: [{ metrics: gauges(timeOf(hour, lsn)) }] }],
      }))[0]!,
  },
};
type Table = keyof typeof signals;
const tables = Object.keys(signals) as Table[];

async function start(table: Table, config: Partial<WriterConfig> = {}, rowsOf = signals[table].rowsOf) {
  const { writer, client } = await harness.start({ cutIntervalMs: 100_000, commitIntervalMs: 100_000, ...config });
  const stream = openStream(client, { logId: 'a', epoch: 1 });
  let lsn = 0;
  const files = async () => (await harness.files('default', table)).sort();
  return {
    files,
    async write(...hours: number[]) {
      for (const hour of hours) {
        stream.send(rowsOf(hour, ++lsn));
        stream.through(lsn);
        await stream.acknowledged(lsn, 'memory');
        await writer.flush();
      }
    },
    /** Returns the partition of each file afterwards. */
    async maintainAfter(minutes: number) {
      nowMs += minutes * 60_000;
      await writer.maintain();
      await writer.maintain();
      return (await files()).map((path) => basename(dirname(path)).replace('time_', '').replace('2025-11-', ''));
    },
    rows: async () =>
      (await reader.query(await files(), `SELECT ${signals[table].time}::VARCHAR FROM FILES ORDER BY 1`)).flat(),
  };
}

it.each(tables)('merges six hours of %s, then the day, then late rows', async (table) => {
  const { write, maintainAfter, rows, files } = await start(table);
  await write(0, 5, 6, 7, 13);
  const before = await rows();
  expect(await maintainAfter(3)).toEqual(['day=20', 'day=20', 'hour=20-13']);
  expect(await maintainAfter(12 * 60)).toEqual(['day=20']);
  expect(await rows()).toEqual(before);
  await write(3, 24);
  expect(await maintainAfter(3)).toEqual(['day=20', 'hour=21-00']);
  expect(await rows()).toHaveLength(14);
  const [merged] = await files();
  for (const name of signals[table].sideFiles) expect(existsSync(sideFileOf(merged!, name))).toBe(true);
  await maintainAfter(3);
  expect((await files())[0]).toBe(merged);
  expect(defaultSpec((await harness.catalog.loadTable('default', table)).metadata).fields[0]!.transform).toBe('hour');
});

it.each(tables)('does not bring back rows of %s that are deleted during a merge', async (table) => {
  const { write, maintainAfter } = await start(table);
  nowMs = (firstHour + 2) * 3_600_000;
  await write(0, 1);
  await maintainAfter(0);
  const { data } = await liveFiles(harness, table);
  const { put } = harness.store;
  harness.store.put = async (key, ...rest) => {
    if (key.includes('time_day')) {
      harness.store.put = put;
      const rows = positionsSql([data[0]!['file-path'], 0]);
      await deleteRows(harness, duckdb, table, { content: 'position-deletes', rows });
    }
    return put(key, ...rest);
  };
  await maintainAfter(6 * 60);
  // The first writer pauses after a rejected commit.
  await (await start(table)).maintainAfter(3);
  const { data: after } = await liveFiles(harness, table);
  expect(after.map((file) => file['record-count'])).toEqual([3]);
});

it('merges a tiny file without a trace-id filter into a file that has one', async () => {
  const { write, maintainAfter, files, rows } = await start('traces');
  await write(0, 1, 2);
  const before = await rows();
  await rm(sideFileOf((await files())[1]!, 'traceFilter'));
  expect(await maintainAfter(3)).toEqual(['day=20']);
  expect(existsSync(sideFileOf((await files())[0]!, 'traceFilter'))).toBe(true);
  expect(await rows()).toEqual(before);
});

it('keeps the trace-id filter of other hours if a larger file lacks its own', async () => {
  const attribute = { stringValue: randomBytes(150_000).toString('hex') };
  const longSpans = (hour: number, lsn: number) => spansOf([lsn], { hour: firstHour + hour, attribute });
  const { write, maintainAfter, files } = await start('traces', {}, longSpans);
  await write(0, 1, 2);
  await rm(sideFileOf((await files())[1]!, 'traceFilter'));
  expect(await maintainAfter(3)).toEqual(['day=20', 'hour=20-01']);
  expect(existsSync(sideFileOf((await files())[0]!, 'traceFilter'))).toBe(true);
});

const manySpans = (hour: number, lsn: number) => spansOf([lsn], { hour: firstHour + hour, spans: 5000 });

it('summarizes merged hours of spans together, although each had its own summary', async () => {
  const { write, maintainAfter, files } = await start('traces', {}, manySpans);
  nowMs = (firstHour + 3) * 3_600_000;
  await write(0, 1);
  expect(await maintainAfter(3)).toEqual(['hour=20-00', 'hour=20-01']);
  for (const path of await files()) expect(existsSync(sideFileOf(path, 'spanSummary'))).toBe(true);
  expect(await maintainAfter(6 * 60)).toEqual(['day=20']);
  const [merged] = await files();
  const bytes = await readFile(sideFileOf(merged!, 'spanSummary'));
  const { blocks } = await openSummary(async (from, to) => bytes.subarray(from, to), { cache: {} as never, key: '' });
  expect(blocks).toMatchObject([{ rowGroups: 2, info: { rows: 10_000, columns: { 'span.k': expect.any(Number) } } }]);
});

it('builds no summary for merged hours if the table forbids deleting files', async () => {
  const { write, maintainAfter, files } = await start('traces', {}, manySpans);
  await write(0, 1);
  const updates = [{ action: 'set-properties' as const, updates: { 'gc.enabled': 'false' } }];
  await harness.catalog.commitTable('default', 'traces', { requirements: [], updates });
  expect(await maintainAfter(3)).toEqual(['day=20']);
  expect(existsSync(sideFileOf((await files())[0]!, 'spanSummary'))).toBe(false);
});

it('removes merged hours when the last of them is beyond the retention', async () => {
  const { write, maintainAfter } = await start('logs', { retention: '*=10d' });
  await write(0, 23);
  expect(await maintainAfter(10 * 24 * 60 - 15 * 60)).toEqual(['day=20']);
  expect(await maintainAfter(24 * 60)).toEqual(['day=20']);
  expect(await maintainAfter(2 * 60)).toEqual([]);
});

it.each([{ mergedHoursBytesMax: 0 }, { retention: '*=2d' }])('leaves hours apart with %j', async (config) => {
  const { write, maintainAfter } = await start('logs', config);
  await write(0, 1);
  expect(await maintainAfter(3)).toEqual(['hour=20-00', 'hour=20-01']);
});

it('merges hours only when their rows have reached the age of a condition', async () => {
  const { write, maintainAfter } = await start('logs', { retention: "*=30d, */logs=1d where body = 'a'" });
  await write(0, 1);
  expect(await maintainAfter(3)).toEqual(['hour=20-00', 'hour=20-01']);
  expect(await maintainAfter(24 * 60)).toEqual(['day=20']);
});

it('sorts merged hours of logs by stream, and keeps the order of lines with one time', async () => {
  const streams = ['shop b', 'cart a', 'shop a'];
  const resourceLogs = (hour: number) =>
    streams.map((stream) => ({
      resource: {
        attributes: ['service.name', 'k8s.pod.name'].map((key, i) => ({
          key,
          value: { stringValue: stream.split(' ')[i] },
        })),
      },
      scopeLogs: [
        {
          logRecords: bodies(stream, hour).map((stringValue, i) => ({
            timeUnixNano: timeOf(hour, i >> 2),
            body: { stringValue },
          })),
        },
      ],
    }));
  const bodies = (stream: string, hour: number) => Array.from({ length: 700 }, (_, i) => `${stream} ${hour} ${i}`);
  const rowsOf = (hour: number, lsn: number) => sealed('logs', [lsn], () => ({ resourceLogs: resourceLogs(hour) }))[0]!;
  const { write, maintainAfter, files } = await start('logs', {}, rowsOf);
  await write(0, 5, 13);
  await maintainAfter(3);
  await write(3);
  expect(await maintainAfter(12 * 60)).toEqual(['day=20']);
  const expected = streams.toSorted().flatMap((stream) => [0, 3, 5, 13].flatMap((hour) => bodies(stream, hour)));
  expect((await reader.query(await files(), 'SELECT body FROM FILES')).flat()).toEqual(expected);
  expect(existsSync(sideFileOf((await files())[0]!, 'logSummary'))).toBe(true);
});

it('removes the rows of a condition from a day that is sorted by stream', async () => {
  const { write, maintainAfter, files } = await start('logs', { retention: "*=90d, */logs=20d where body = 'a'" });
  await write(0, 7);
  expect(await maintainAfter(24 * 60)).toEqual(['day=20']);
  await maintainAfter(21 * 24 * 60);
  expect((await reader.query(await files(), 'SELECT body FROM FILES')).flat()).toEqual(['b', 'b']);
});
