import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { recordBatchOf } from '@signaldb/flight';
import { appendFiles, arrowToIcebergSchema, type NewDataFile, planFiles, serializeValue } from '@signaldb/iceberg';
import { createEncoder } from '@signaldb/parquet';
import { createLogger } from '@signaldb/runtime';
import { sortedFileName } from '@signaldb/tables';
import { Field, Int64, type RecordBatch, Schema, TimestampMicrosecond, vectorFromArray } from 'apache-arrow';
import { writerConfig } from '../../config.ts';
import { maintainedTable } from '../../table/maintained-table.ts';
import { openStream, type ScriptedStream, spansOf, timeOfSpans } from '../../testing/acceptor.ts';
import { type Harness, openHarness, type StartedWriter } from '../../testing/harness.ts';
import { withTools } from '../tools.ts';
import { expireRows } from './expire-rows.ts';
import { findExpired, storedBytes } from './retention.ts';

let harness: Harness;
let shiftMs = 0;
const now = () => timeOfSpans() + shiftMs;
beforeEach(async () => {
  shiftMs = 0;
  harness = await openHarness({ now });
});
afterEach(() => harness.close());

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const still = { cutIntervalMs: 100_000_000, commitIntervalMs: 100_000_000, compactFilesMin: 100, orphanIntervalMs: 0 };
const hourNow = () => Math.floor(now() / hourMs);

async function commitHours({ client, writer }: StartedWriter, hours: readonly number[], tenant = 'default') {
  const stream = openStream(client, { logId: tenant, epoch: 1 });
  await stream.opened;
  for (const [i, hour] of hours.entries()) {
    stream.send(spansOf([i + 1], { hour: hourNow() + hour, tenant, spans: 1 }));
    stream.through(i + 1);
    await stream.acknowledged(i + 1, 'memory');
    await writer.flush();
  }
  stream.finish();
  await stream.ended;
}

/** The hours of the table's files, relative to now. */
async function hoursOf(tenant = 'default'): Promise<number[]> {
  const { metadata } = await harness.catalog.loadTable(tenant, 'traces');
  const { files } = await planFiles({ metadata, store: harness.store });
  return files.map(({ file }) => Number(file.partition[0]) - hourNow()).sort((a, b) => a - b);
}

describe('retention by age', () => {
  it('removes hours that have passed, and leaves marks, other tenants and newer rows alone', async () => {
    const started = await harness.start({ ...still, retention: '*=2d, kept/*=forever' });
    await commitHours(started, [-72, -50, -49, -48, -47, 0]);
    await commitHours(started, [-72, 0], 'kept');
    const marks = await harness.committedLsns('default', 'traces');
    await started.writer.maintain();
    expect(await hoursOf()).toEqual([-48, -47, 0]);
    expect(await hoursOf('kept')).toEqual([-72, 0]);
    expect(await harness.committedLsns('default', 'traces')).toEqual(marks);
    shiftMs = 2 * hourMs;
    await started.writer.maintain();
    expect(await hoursOf()).toEqual([-2]);
  });

  it('counts rows from the future from when they were stored', async () => {
    const started = await harness.start({ ...still, retention: '*/traces=2d' });
    await commitHours(started, [0, 3000]);
    shiftMs = dayMs;
    await started.writer.maintain();
    expect(await hoursOf()).toEqual([-24, 2976]);
    shiftMs = 2 * dayMs + 2 * hourMs;
    await started.writer.maintain();
    expect(await hoursOf()).toEqual([]);
  });

  it('removes nothing too early although the control plane has a clock that is years ahead', async () => {
    await harness.close();
    harness = await openHarness({ controlPlaneAheadMs: 3650 * dayMs });
    // The test's own clock starts with the real hour, so that its hour doesn't end during the test.
    shiftMs = Math.floor(Date.now() / hourMs) * hourMs - now();
    const started = await harness.start({ ...still, retention: '*=2d' });
    await commitHours(started, [-72, -24, 0]);
    await started.writer.membership.clock.known;
    await started.writer.maintain();
    expect(await hoursOf()).toEqual([-24, 0]);
  });

  it('applies to tables that no writer has open', async () => {
    const first = await harness.start(still);
    await commitHours(first, [-72, 0]);
    const other = await harness.start({ ...still, retention: '*=2d' });
    await other.writer.maintain();
    expect(await hoursOf()).toEqual([0]);
  });

  it('goes on beside the commits of another writer', async () => {
    const started = await harness.start(still);
    const maintainer = await harness.start({ ...still, retention: '*=1d', compactFilesMin: 3 });
    const hours = Array.from({ length: 40 }, (_, i) => (i % 2 ? 0 : -30));
    let isDone = false;
    const committing = commitHours(started, hours).finally(() => {
      isDone = true;
    });
    while (!isDone) await maintainer.writer.maintain();
    await committing;
    await maintainer.writer.maintain();
    const { metadata } = await harness.catalog.loadTable('default', 'traces');
    const { files } = await planFiles({ metadata, store: harness.store });
    expect(files.every(({ file }) => Number(file.partition[0]) === hourNow())).toBe(true);
    expect(files.reduce((sum, { file }) => sum + file['record-count'], 0)).toBe(20);
  });
});

it('does not follow a change of this machine’s clock', async () => {
  const other = await openHarness();
  const clock = Date.now;
  try {
    const { client, writer } = await other.start({ ...still, retention: '*=30d' });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    await stream.opened;
    stream.send(spansOf([1], { hour: Math.floor(clock() / hourMs) }));
    stream.through(1);
    await stream.acknowledged(1, 'memory');
    await writer.flush();
    Date.now = () => clock() + 365 * dayMs;
    await writer.maintain();
    expect(await other.files('default', 'traces')).toHaveLength(1);
  } finally {
    Date.now = clock;
    await other.close();
  }
});

it('takes a limit for all tables from the largest ones', async () => {
  const started = await harness.start(still);
  await commitHours(started, [-5, -4, -3, -2, -1, 0]);
  await commitHours(started, [-8, -7, -6, -5], 'second');
  await commitHours(started, [-99], 'small');
  const fileBytes = storedBytes((await harness.catalog.loadTable('small', 'traces')).metadata)!;
  await (await harness.start({ ...still, retentionBytesMax: 6 * fileBytes })).writer.maintain();
  expect([await hoursOf(), await hoursOf('second'), await hoursOf('small')]).toEqual([[-1, 0], [-6, -5], [-99]]);
});

it('deletes expired files after a restart, but none that the table lists', async () => {
  const config = { ...still, retention: '*=2d', snapshotsMin: 1, snapshotsMax: 1 };
  const first = await harness.start(config, { name: 'restarted' });
  await commitHours(first, [-72, 0]);
  const { metadata } = await harness.catalog.loadTable('default', 'traces');
  const { files } = await planFiles({ metadata, store: harness.store });
  const [old, kept] = files.map(({ file }) => file).sort((a, b) => Number(a.partition[0]) - Number(b.partition[0]));
  await first.writer.maintain();
  await first.writer.close();
  const path = join(harness.dir, 'restarted', 'deletions.json');
  const { uris } = JSON.parse(readFileSync(path, 'utf8'));
  writeFileSync(path, JSON.stringify({ version: 1, uris: [...uris, kept!['file-path']] }));
  const stat = (file: typeof old) => harness.store.stat(harness.store.keyOf(file!['file-path']));
  await expect(stat(old)).resolves.toBeDefined();
  await (await harness.start({ ...config, deleteGraceMs: 0 }, { name: 'restarted' })).writer.maintain();
  await expect(stat(old)).rejects.toMatchObject({ code: 'NOT_FOUND' });
  await expect(stat(kept)).resolves.toBeDefined();
});

it('reads only the manifests that may have something to remove', async () => {
  await commitHours(await harness.start(still), [-300, -250, -200, -150, -100, 0]);
  const { catalog, store } = harness;
  const loaded = await catalog.loadTable('default', 'traces');
  const retention = `*=${storedBytes(loaded.metadata)! - 1}B, */traces=1d where name = 'none'`;
  const config = writerConfig.parse({ retention, encoderThreads: 0 });
  const logger = createLogger({ level: 'silent' });
  await withTools({ config, catalog, store, logger, now, signal: new AbortController().signal }, async (context) => {
    const table = maintainedTable(context, 'default', 'traces', loaded);
    await expireRows(context, table, {});
    const reads = jest.spyOn(context.reader, 'entries');
    await expireRows(context, table, {});
    expect(reads).toHaveBeenCalledTimes(0);
    const { files } = await findExpired(context, table, now());
    expect(files.map(({ partition }) => Number(partition[0]) - hourNow())).toEqual([-300]);
    expect(reads).toHaveBeenCalledTimes(1);
  });
});

it('removes the oldest rows of a table that is too large', async () => {
  const started = await harness.start(still);
  await commitHours(started, [-3, -5, 0, -4, -1, 3000]);
  const { metadata } = await harness.catalog.loadTable('default', 'traces');
  const { files } = await planFiles({ metadata, store: harness.store });
  const bytes = files.reduce((sum, { file }) => sum + file['file-size-in-bytes'], 0);
  const small = await harness.start({ ...still, retention: `*/traces=${Math.ceil((bytes / 6) * 3.5)}B` });
  await small.writer.maintain();
  // Rows from the future count as if they were from the time at which they were stored, which is now.
  expect(await hoursOf()).toEqual([-1, 0, 3000]);
});

describe('a table of users', () => {
  const schema = new Schema([new Field('at', new TimestampMicrosecond(), true), new Field('n', new Int64(), true)]);

  async function makeTable(properties: Record<string, string>): Promise<string> {
    await harness.catalog.createNamespace('default').catch(() => undefined);
    const request = { name: 'events', schema: arrowToIcebergSchema(schema), properties };
    return (await harness.catalog.createTable('default', request)).metadata['table-uuid'];
  }

  function batchOf(atMs: number | null, n: number): RecordBatch {
    const at = vectorFromArray([atMs], new TimestampMicrosecond()).data[0]!;
    return recordBatchOf(schema, [at, vectorFromArray([BigInt(n)], new Int64()).data[0]!], 1);
  }

  function send(stream: ScriptedStream, tableUuid: string, lsn: number, atMs: number | null): void {
    const batch = batchOf(atMs, lsn);
    stream.send({ table: 'events', tableUuid, batch, firstLsn: lsn, lastLsn: lsn, runs: [[lsn, 1]] });
    stream.through(lsn);
  }

  it('of format version 3 keeps the files of other engines until these are too old', async () => {
    const { writer } = await harness.start({ ...still, compactFilesMin: 2, retention: 'default/events=1d' });
    await makeTable({ 'format-version': '3', 'signaldb.retention-column': 'at' });
    const { catalog, store } = harness;
    const { metadata } = await catalog.loadTable('default', 'events');
    const encoder = createEncoder({ workers: 0 });
    const files: NewDataFile[] = [];
    for (const [i, age] of [3 * dayMs, 0, 0, 0].entries()) {
      const atMs = Math.floor(now()) - age;
      const uri = `${metadata.location}/data/${i}.parquet`;
      const [file] = await encoder.encode([batchOf(atMs, i)]);
      await store.put(store.keyOf(uri), file!.bytes);
      const bounds = new Map([[1, serializeValue('timestamp', BigInt(atMs) * 1000n)]]);
      files.push({
        'file-path': uri,
        'file-size-in-bytes': file!.bytes.length,
        'record-count': 1,
        partition: [],
        'null-value-counts': new Map([[1, 0]]),
        'lower-bounds': bounds,
        'upper-bounds': bounds,
      });
    }
    await appendFiles({ catalog, store, ns: 'default', table: 'events', files });
    await writer.maintain();
    const { metadata: after } = await catalog.loadTable('default', 'events');
    const left = (await planFiles({ metadata: after, store })).files.map(({ file }) => file);
    expect(left.map((file) => [file['file-path'], file['first-row-id']])).toEqual(
      files.slice(1).map((file, i) => [file['file-path'], i + 1]),
    );
  });

  it('loses the files of a sorted run together when it is too large', async () => {
    const { writer } = await harness.start({ ...still, retention: 'default/events=250B' });
    await makeTable({ 'signaldb.retention-column': 'at' });
    const { catalog, store } = harness;
    const run = (part: number) => sortedFileName('1'.repeat(36), part);
    const files = [run(0), 'old.parquet', run(1), 'new.parquet'].map((name, i): NewDataFile => {
      const bounds = new Map([[1, serializeValue('timestamp', BigInt(Math.floor(now()) + (i - 4) * hourMs) * 1000n)]]);
      return {
        'file-path': store.uri(`default/events/data/${name}`),
        'file-size-in-bytes': 100,
        'record-count': 1,
        partition: [],
        'null-value-counts': new Map([[1, 0]]),
        'lower-bounds': bounds,
        'upper-bounds': bounds,
      };
    });
    await appendFiles({ catalog, store, ns: 'default', table: 'events', files });
    await writer.maintain();
    const { metadata } = await catalog.loadTable('default', 'events');
    const left = (await planFiles({ metadata, store })).files.map(({ file }) => file['file-path']);
    expect(left).toEqual([files[3]!['file-path']]);
  });

  it.each([
    ['has limits of its own', { 'signaldb.retention': '1d', 'signaldb.retention-column': 'at' }, '', 2],
    ['is named by a rule', { 'signaldb.retention-column': 'at' }, 'default/events=1d', 2],
    ['is only one of all', { 'signaldb.retention-column': 'at' }, '*=1d', 4],
    ['has no known time', { 'signaldb.retention': '1d' }, '', 4],
  ])('that %s', async (_what, properties, retention, rows) => {
    const { client, writer } = await harness.start({ ...still, retention });
    const uuid = await makeTable(properties as Record<string, string>);
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    for (const [i, age] of [3 * dayMs, 2 * dayMs, 0, null].entries()) {
      send(stream, uuid, i + 1, age === null ? null : Math.floor(now()) - age);
      await stream.acknowledged(i + 1, 'memory');
      await writer.flush();
    }
    await writer.maintain();
    const { metadata } = await harness.catalog.loadTable('default', 'events');
    const { files } = await planFiles({ metadata, store: harness.store });
    expect(files.reduce((sum, { file }) => sum + file['record-count'], 0)).toBe(rows);
  });
});
