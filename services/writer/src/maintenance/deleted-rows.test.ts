// Rows that other engines have deleted, or that an operator erases, leave the files.
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from '@jest/globals';
import { type Database, openDatabase } from '@signaldb/duckdb';
import { columnByName, currentSchema } from '@signaldb/iceberg';
import { createLogger } from '@signaldb/runtime';
import { sideFileOf } from '@signaldb/tables';
import { writerConfig } from '../config.ts';
import { openStream, spansOf, timeOfSpans } from '../testing/acceptor.ts';
import { deleteRows, liveFiles, positionsSql } from '../testing/delete-rows.ts';
import { type DuckDbReader, openDuckDbReader } from '../testing/duckdb.ts';
import { type Harness, openHarness, type StartedWriter } from '../testing/harness.ts';
import { eraseFromTable } from './erasure/erase.ts';

let reader: DuckDbReader;
let duckdb: Database;
let harness: Harness;
let started: StartedWriter;
beforeAll(async () => {
  reader = await openDuckDbReader();
  duckdb = openDatabase();
});
afterAll(async () => {
  await reader.close();
  await duckdb.close();
});
/** Three files with two spans each; the last one has an attribute of its own. */
beforeEach(async () => {
  harness = await openHarness({ now: timeOfSpans });
  started = await harness.start({ cutIntervalMs: 100_000, commitIntervalMs: 100_000, compactFilesMin: 10 });
  const stream = openStream(started.client, { logId: 'a', epoch: 1 });
  for (const lsn of [1, 2, 3]) {
    const attributes = lsn < 3 ? [] : [{ key: 'user', value: { stringValue: 'zaphod' } }];
    stream.send(spansOf([lsn], { attributes }));
    stream.through(lsn);
    await stream.acknowledged(lsn, 'memory');
    await started.writer.flush();
  }
});
afterEach(() => harness.close());

const names = async () => {
  const { data } = await liveFiles(harness, 'traces');
  const paths = data.map((file) => file['file-path'].replace('file://', ''));
  return (await reader.query(paths, 'SELECT name FROM FILES ORDER BY name')).flat();
};

it('compaction writes files anew without the rows that other engines have deleted', async () => {
  const { metadata, data } = await liveFiles(harness, 'traces');
  const [first] = await reader.query([data[0]!['file-path'].replace('file://', '')], 'SELECT name FROM FILES LIMIT 1');
  await deleteRows(harness, duckdb, 'traces', {
    content: 'position-deletes',
    rows: positionsSql([data[0]!['file-path'], 0]),
  });
  await deleteRows(harness, duckdb, 'traces', {
    content: 'equality-deletes',
    'equality-ids': [columnByName(currentSchema(metadata), 'name')!.id],
    rows: "SELECT 'span 1 of 2' AS name",
  });
  const all = [1, 2, 3].flatMap((lsn) => [`span 0 of ${lsn}`, `span 1 of ${lsn}`]);
  await started.writer.maintain();
  expect(await names()).toEqual(all.filter((name) => name !== first![0] && name !== 'span 1 of 2').sort());
  const after = await liveFiles(harness, 'traces');
  expect(after.deletes).toEqual([]);
  for (const file of after.data) {
    const key = harness.store.keyOf(file['file-path']);
    expect((await harness.store.stat(sideFileOf(key, 'traceFilter'))).size).toBeGreaterThan(0);
  }
});

it('erases rows by columns that some files lack, and rows that were deleted before', async () => {
  const { data } = await liveFiles(harness, 'traces');
  await deleteRows(harness, duckdb, 'traces', {
    content: 'position-deletes',
    rows: positionsSql(...data.map((file) => [file['file-path'], 0] as const)),
  });
  const erased = await eraseFromTable({
    config: { ...writerConfig.parse({}), encoderThreads: 0, deleteGraceMs: 0 },
    catalog: harness.catalog,
    store: harness.store,
    logger: createLogger({ name: 'test', level: 'silent' }),
    signal: new AbortController().signal,
    now: timeOfSpans,
    tenant: 'default',
    table: 'traces',
    where: `"span.user" = 'zaphod' OR name LIKE '% of 1'`,
    countRows: async () => 0,
  });
  expect(erased).toEqual({ rows: 4, files: 2 });
  expect(await names()).toEqual(['span 0 of 2', 'span 1 of 2']);
  const left = await liveFiles(harness, 'traces');
  expect(left.deletes).toHaveLength(1);
  const folder = join(harness.dir, 'warehouse/default');
  const files = (await readdir(folder, { recursive: true, withFileTypes: true })).filter((entry) => entry.isFile());
  const contents = await Promise.all(files.map((file) => readFile(join(file.parentPath, file.name))));
  expect(contents.some((bytes) => bytes.includes(' of 2'))).toBe(true);
  expect(contents.some((bytes) => bytes.includes(' of 1') || bytes.includes('zaphod'))).toBe(false);
});
