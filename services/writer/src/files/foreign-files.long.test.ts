import { randomUUID } from 'node:crypto';
import { readFile, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { type Database, openDatabase } from '@signaldb/duckdb';
import { appendFiles, currentSchema, planFiles } from '@signaldb/iceberg';
import { dataFileMetrics, readFooter } from '@signaldb/parquet';
import { openStream, spansOf, timeOfSpans } from '../testing/acceptor.ts';
import { type DuckDbReader, openDuckDbReader, rowsSql } from '../testing/duckdb.ts';
import { type Harness, openHarness, type StartedWriter } from '../testing/harness.ts';

let duckdb: DuckDbReader;
let database: Database;
beforeAll(async () => {
  duckdb = await openDuckDbReader();
  database = openDatabase({});
});
afterAll(async () => {
  await duckdb.close();
  await database.close();
});
let harness: Harness;
beforeEach(async () => {
  harness = await openHarness({ now: timeOfSpans });
});
afterEach(() => harness.close());

const still = { cutIntervalMs: 100_000, commitIntervalMs: 100_000, compactFilesMin: 3 };

async function commitEach({ client, writer }: StartedWriter, lsns: readonly number[], epoch: number, spans = 2) {
  const stream = openStream(client, { logId: 'a', epoch });
  await stream.opened;
  for (const lsn of lsns) {
    stream.send(spansOf([lsn], { spans }));
    stream.through(lsn);
    await stream.acknowledged(lsn, 'memory');
    await writer.flush();
  }
  stream.finish();
  await stream.ended;
}

/** Appends a file as another engine would: rows of the table's first file, written by a query. */
async function appendForeign(select: string, options: string): Promise<void> {
  const { metadata } = await harness.catalog.loadTable('default', 'traces');
  const [planned] = (await planFiles({ metadata, store: harness.store })).files;
  const source = planned!.file['file-path'].replace('file://', '');
  const path = join(dirname(source), `${randomUUID()}.parquet`);
  const connection = database.connect();
  const { id } = currentSchema(metadata).fields.find(({ name }) => name === 'span.k')!;
  const copy = `COPY (${select.replace('FILE', await rowsSql([source]))}) TO '${path}' (${options.replace('ID_OF_K', String(id))})`;
  await (await connection.query(copy)).close();
  await connection.close();
  const file = {
    'file-path': `file://${path}`,
    'file-size-in-bytes': (await stat(path)).size,
    partition: planned!.file.partition,
    'record-count': dataFileMetrics(await readFooter(await readFile(path)))['record-count'],
  };
  const { catalog, store } = harness;
  await appendFiles({ catalog, store, ns: 'default', table: 'traces', files: [file] });
}

const content = async () =>
  duckdb.query(
    await harness.files('default', 'traces'),
    'select name, "span.k", start_time, duration_ns, to_json(events)::varchar from FILES order by all',
  );

const rename = "* REPLACE ('other ' || name AS name)";

describe('compaction puts files of other engines together with its own', () => {
  it.each([
    ['another codec', `SELECT ${rename} FROM FILE`, 'COMPRESSION gzip'],
    ['pages of version 2', `SELECT ${rename} FROM FILE`, 'PARQUET_VERSION v2, COMPRESSION snappy'],
    ['another order of columns', `SELECT name, * EXCLUDE (name) REPLACE ('other' AS service_name) FROM FILE`, ''],
    ['narrower types', `SELECT ${rename.replace(')', ', duration_ns::INTEGER AS duration_ns)')} FROM FILE`, ''],
    ['fewer columns', `SELECT * EXCLUDE (kind, trace_state, events, "span.k") FROM FILE`, ''],
  ])('%s', async (_name, select, options) => {
    const started = await harness.start(still);
    await commitEach(started, [1, 2], 1);
    await appendForeign(select, options || 'COMPRESSION zstd');
    await commitEach(started, [3], 2);
    const before = await content();
    expect(before).toHaveLength(8);
    await started.writer.maintain();
    expect(await harness.files('default', 'traces')).toHaveLength(1);
    expect(await content()).toEqual(before);
  });

  it('although PyIceberg replaces the dots in names: field ids say which column is which', async () => {
    const started = await harness.start(still);
    await commitEach(started, [1, 2], 1);
    const select = 'SELECT * EXCLUDE ("span.k"), "span.k" AS span_x2Ek FROM FILE';
    await appendForeign(select, 'FIELD_IDS {span_x2Ek: ID_OF_K}');
    await commitEach(started, [3], 2);
    await started.writer.maintain();
    const files = await harness.files('default', 'traces');
    expect(files).toHaveLength(1);
    expect(await duckdb.query(files, 'select count("span.k") from FILES')).toEqual([['8']]);
  });
});

describe('files that can not be put together', () => {
  it.each([
    ['a column of text where numbers are', `SELECT * REPLACE ('x' AS duration_ns) FROM FILE`],
    ['a column that the table lacks', `SELECT ${rename}, 5 AS surplus FROM FILE`],
    ['rows of another hour', `SELECT * REPLACE (hour + INTERVAL 1 HOUR AS hour) FROM FILE`],
  ])('are left alone, and the others go on: %s', async (_name, select) => {
    const started = await harness.start(still);
    await commitEach(started, [1, 2], 1);
    await appendForeign(select, 'COMPRESSION zstd');
    await commitEach(started, [3], 2);
    await started.writer.maintain();
    expect(await harness.files('default', 'traces')).toHaveLength(2);
    const { download } = harness.store.calls;
    await started.writer.maintain();
    expect(harness.store.calls.download).toBe(download);
  });

  it('are left alone where there are too many rows to write them anew', async () => {
    const started = await harness.start({ ...still, compactFilesMin: 2 });
    await commitEach(started, [1], 1, 30_000);
    await appendForeign(`SELECT ${rename} FROM FILE`, 'COMPRESSION zstd, ROW_GROUP_SIZE 100000');
    await commitEach(started, [2], 2, 30_000);
    await started.writer.maintain();
    expect(await harness.files('default', 'traces')).toHaveLength(2);
    expect(await duckdb.query(await harness.files('default', 'traces'), 'select count(*) from FILES')).toEqual([
      ['90000'],
    ]);
  });
});
