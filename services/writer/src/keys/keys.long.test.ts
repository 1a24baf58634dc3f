import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it } from '@jest/globals';
import { type Connection, type Database, openDatabase } from '@signaldb/duckdb';
import { recordBatchOf } from '@signaldb/flight';
import { appendFiles, createManifestReader, currentSnapshot, planFiles, removeFiles } from '@signaldb/iceberg';
import { createLogger } from '@signaldb/runtime';
import { userTableProperty, versionColumns } from '@signaldb/tables';
import { encodeSetAside, setAsideKey } from '@signaldb/tables/set-aside';
import { Bool, Field, Int64, Schema, Utf8, vectorFromArray } from 'apache-arrow';
import { writerConfig } from '../config.ts';
import { eraseFromTable } from '../maintenance/erasure/erase.ts';
import { withVersions } from '../receive/row-versions.ts';
import { type LogRows, openStream } from '../testing/acceptor.ts';
import { deleteRows, liveFiles, positionsSql } from '../testing/delete-rows.ts';
import { type Harness, type HarnessOptions, openHarness } from '../testing/harness.ts';
import { KeyIndex } from './key-index.ts';
import { KeyIndexes } from './key-indexes.ts';

const schema = new Schema([
  new Field('id', new Int64(), false),
  new Field('name', new Utf8(), true),
  new Field(versionColumns.deleted, new Bool(), false),
]);

let harness: Harness;
let duck: Database;
let connection: Connection;
let table: string;
let uuid: string;
let count = 0;
beforeAll(async () => {
  harness = await openHarness();
  duck = openDatabase();
  connection = duck.connect();
  await harness.catalog.createNamespace('default');
});
afterAll(async () => {
  await duck.close();
  await harness.close();
});
beforeEach(() => createTable([]));

/** Makes the table of the test, partitioned by some columns. */
async function createTable(partitionedBy: readonly { readonly id: number; readonly name: string }[]): Promise<void> {
  table = `users_${++count}`;
  const { metadata } = await harness.catalog.createTable('default', {
    name: table,
    'partition-spec': {
      'spec-id': 0,
      fields: partitionedBy.map(({ id, name }, i) => ({
        'source-id': id,
        'field-id': 1000 + i,
        name,
        transform: 'identity',
      })),
    },
    schema: {
      type: 'struct',
      'schema-id': 0,
      'identifier-field-ids': [1],
      fields: [
        { id: 1, name: 'id', required: true, type: 'long' },
        { id: 2, name: 'name', required: false, type: 'string' },
      ],
    },
    properties: { [userTableProperty]: 'primary_key' },
  });
  uuid = metadata['table-uuid'];
}

/** Rows of one LSN, as `id: name`; without a name, the key is deleted. */
function rows(lsn: number, acceptedMs: number, changes: readonly (readonly [number, string | null])[]): LogRows {
  const columns = [
    vectorFromArray(
      changes.map(([id]) => BigInt(id)),
      new Int64(),
    ),
    vectorFromArray(
      changes.map(([, name]) => name),
      new Utf8(),
    ),
    vectorFromArray(
      changes.map(([, name]) => name === null),
      new Bool(),
    ),
  ];
  const batch = recordBatchOf(
    schema,
    columns.map((column) => column.data[0]!),
    changes.length,
  );
  const runs = [[lsn, changes.length]] as const;
  return { table, tableUuid: uuid, batch, firstLsn: lsn, lastLsn: lsn, runs, acceptedMs: [acceptedMs] };
}

/** The rows that any engine reads: files, without the rows that position deletes name. */
async function stored(): Promise<Record<number, string>> {
  const { metadata } = await harness.catalog.loadTable('default', table);
  const { files, unsupported } = await planFiles({
    metadata,
    store: harness.store,
    supports: { positionDeletes: true },
  });
  expect(unsupported).toEqual([]);
  const found: [number, string][] = [];
  for (const { file, deletes } of files) {
    const path = (uri: string) => `'${uri.replace('file://', '')}'`;
    const gone = deletes.map(
      (one) => `SELECT pos FROM read_parquet(${path(one['file-path'])}) WHERE file_path = '${file['file-path']}'`,
    );
    const where = gone.length === 0 ? 'true' : `file_row_number NOT IN (${gone.join(' UNION ALL ')})`;
    const sql = `SELECT id, name FROM read_parquet(${path(file['file-path'])}, file_row_number = true) WHERE ${where}`;
    for (const batch of await (await connection.query(sql)).batches())
      for (const row of batch) found.push([Number(row.id), row.name]);
  }
  expect(new Set(found.map(([id]) => id)).size).toBe(found.length);
  return Object.fromEntries(found);
}

it('keeps the newest row of each key', async () => {
  const { client } = await harness.start();
  const log = openStream(client, { logId: `a-${table}`, epoch: 1 });
  log.send(rows(1, 10, [[1, 'a'], [2, 'b'], [1, 'c'], [3, 'd']])); // biome-ignore format: a table
  log.through(1);
  await log.acknowledged(1);
  expect(await stored()).toEqual({ 1: 'c', 2: 'b', 3: 'd' });
  log.send(rows(2, 10, [[2, 'e'], [3, null]]), rows(3, 11, [[2, 'f'], [4, 'g']])); // biome-ignore format: a table
  log.through(3);
  await log.acknowledged(3);
  expect(await stored()).toEqual({ 1: 'c', 2: 'f', 4: 'g' });
  log.send(rows(4, 12, [[3, 'h'], [4, null], [4, 'i'], [5, null]])); // biome-ignore format: a table
  log.through(4);
  await log.acknowledged(4);
  expect(await stored()).toEqual({ 1: 'c', 2: 'f', 3: 'h', 4: 'i' });
  const { metadata } = await harness.catalog.loadTable('default', table);
  const { summary } = currentSnapshot(metadata)!;
  expect(Number(summary['total-records']) - Number(summary['total-position-deletes'])).toBe(4);
  log.finish();
});

it('leaves out a write that another writer has committed, and keeps the versions of the rows beside it', async () => {
  const slow = { commitIntervalMs: 100_000, cutIntervalMs: 100_000 };
  const keyed = (write: LogRows, key: string): LogRows => ({ ...write, repeatKeys: [[write.firstLsn, key]] });
  const commit = async (name: string, ...writes: LogRows[]) => {
    const { client, writer } = await harness.start(slow);
    const log = openStream(client, { logId: `${name}-${table}`, epoch: 1 });
    log.send(...writes);
    log.through(writes.length);
    await log.acknowledged(writes.length, 'memory');
    await writer.flush();
    await log.acknowledged(writes.length);
    log.finish();
  };
  await commit('a', keyed(rows(1, 10, [[1, 'first']]), 'repeated'), rows(2, 20, [[1, 'second'], [2, 'gone'], [3, 'new']])); // biome-ignore format: a table
  await commit('b', rows(1, 15, [[3, 'old']]), keyed(rows(2, 30, [[1, 'first']]), 'repeated'), rows(3, 40, [[2, null], [4, 'added']])); // biome-ignore format: a table
  expect(await stored()).toEqual({ 1: 'second', 3: 'new', 4: 'added' });
});

it('orders rows of several logs by when they were accepted, whichever comes first', async () => {
  const { client } = await harness.start();
  const [a, b] = ['a', 'b'].map((name) => openStream(client, { logId: `${name}-${table}`, epoch: 1 }));
  a!.send(rows(100, 50, [[1, 'new'], [2, null], [3, 'old']])); // biome-ignore format: a table
  a!.through(100);
  await a!.acknowledged(100);
  b!.send(rows(7, 40, [[1, 'late'], [2, 'late'], [4, 'late']]), rows(8, 60, [[3, 'newer']])); // biome-ignore format: a table
  b!.through(8);
  await b!.acknowledged(8);
  expect(await stored()).toEqual({ 1: 'new', 3: 'newer', 4: 'late' });
});

it('is right after other engines have changed the table, after a restart and after compaction', async () => {
  const model = new Map<number, string>();
  let writer = await harness.start({ compactFilesMin: 4 });
  let log = openStream(writer.client, { logId: `a-${table}`, epoch: 1 });
  let lsn = 0;
  const commit = async (changes: readonly (readonly [number, string | null])[]) => {
    lsn++;
    log.send(rows(lsn, lsn, changes));
    log.through(lsn);
    await log.acknowledged(lsn);
    for (const [id, name] of changes) {
      if (name === null) model.delete(id);
      else model.set(id, name);
    }
  };
  for (let round = 0; round < 40; round++) {
    await commit(
      Array.from({ length: 20 }, (_, i) => [(round * 7 + i * 3) % 50, i % 5 === 4 ? null : `${round}.${i}`] as const),
    );
    if (round % 10 === 5) await writer.writer.maintain();
    if (round === 20) {
      await writer.writer.close();
      writer = await harness.start({ compactFilesMin: 4 });
      log = openStream(writer.client, { logId: `a-${table}`, epoch: 2 });
    }
    if (round % 5 === 4) expect(await stored()).toEqual(Object.fromEntries(model));
  }
  await writer.writer.maintain();
  expect(await stored()).toEqual(Object.fromEntries(model));
  const { metadata } = await harness.catalog.loadTable('default', table);
  const summary = currentSnapshot(metadata)!.summary;
  expect(Number(summary['total-data-files'])).toBeLessThan(12);
  expect(Number(summary['total-delete-files'])).toBeLessThan(20);
});

it('deletes copies of rows that another engine has changed while they were compacted, and not the changed rows', async () => {
  const { client } = await harness.start();
  const log = openStream(client, { logId: `a-${table}`, epoch: 1 });
  log.send(rows(1, 10, [[1, 'a'], [2, 'b'], [3, 'c']])); // biome-ignore format: a table
  log.through(1);
  await log.acknowledged(1);
  const { store, catalog, dir } = harness;
  const reader = createManifestReader({ store });
  const hotFiles = { scratchPath: () => join(dir, `scratch-${++count}`) };
  const index = new KeyIndex(
    { store, reader, hotFiles, stopping: new AbortController().signal },
    duck.connect(),
    'test',
  );
  const { metadata: before } = await catalog.loadTable('default', table);
  const { files } = await index.describe(before);
  const replacement = await index.beginReplacement(before, files);

  const [original] = files;
  const uri = (name: string) => original!['file-path'].replace(/[^/]*$/, name);
  await store.put(store.keyOf(uri('copy.parquet')), await store.get(store.keyOf(original!['file-path'])));
  const path = uri('gone.parquet').replace('file://', '');
  await connection.run(
    `COPY (SELECT '${original!['file-path']}' AS file_path, pos FROM (SELECT file_row_number AS pos, id FROM read_parquet('${original!['file-path'].replace('file://', '')}', file_row_number = true)) WHERE id = 2) TO '${path}' (FORMAT parquet)`,
  );
  const changed = { ...original!, 'file-path': uri('changed.parquet'), 'record-count': 1 };
  await connection.run(
    `COPY (SELECT 2::BIGINT AS id, 'changed' AS name) TO '${changed['file-path'].replace('file://', '')}' (FORMAT parquet, FIELD_IDS {id: 1, name: 2})`,
  );
  const gone = { 'file-path': uri('gone.parquet'), 'file-size-in-bytes': 1, 'record-count': 1, partition: [] };
  const deletes = async () => ({ add: [gone], remove: new Set<string>() });
  const { metadata } = await appendFiles({ catalog, store, ns: 'default', table, files: [changed], deletes });

  const copy = { ...original!, 'file-path': uri('copy.parquet') };
  const { add, remove } = await index.deletesFor(metadata, [copy], replacement);
  expect(remove).toEqual(new Set([uri('gone.parquet')]));
  expect(add).toMatchObject([{ 'record-count': 1, 'referenced-data-file': uri('copy.parquet') }]);
  await index.endReplacement(replacement);
  await index.close();
});

it('compacts a table from which another engine has deleted rows by their key', async () => {
  const { client, writer } = await harness.start();
  const log = openStream(client, { logId: `a-${table}`, epoch: 1 });
  const commit = async (lsn: number, changes: readonly (readonly [number, string | null])[]) => {
    log.send(rows(lsn, lsn, changes));
    log.through(lsn);
    await log.acknowledged(lsn);
  };
  await commit(1, [[1, 'a'], [2, 'b']]); // biome-ignore format: a table
  await commit(2, [[3, 'c']]); // biome-ignore format: a table
  await deleteRows(harness, duck, table, {
    content: 'equality-deletes',
    'equality-ids': [1],
    rows: 'SELECT unnest([1, 3])::BIGINT AS id',
  });
  await commit(3, [[3, 'later'], [4, 'd']]); // biome-ignore format: a table
  await writer.maintain();
  expect(await stored()).toEqual({ 2: 'b', 3: 'later', 4: 'd' });
  expect((await liveFiles(harness, table)).deletes.map(({ content }) => content)).not.toContain('equality-deletes');
});

it('compacts a table from which another engine has deleted rows by columns beside the key', async () => {
  const { client, writer } = await harness.start();
  const log = openStream(client, { logId: `a-${table}`, epoch: 1 });
  const commit = async (lsn: number, changes: readonly (readonly [number, string | null])[]) => {
    log.send(rows(lsn, lsn, changes));
    log.through(lsn);
    await log.acknowledged(lsn);
  };
  await commit(1, [[1, 'x'], [2, 'b'], [5, 'x']]); // biome-ignore format: a table
  await commit(2, [[3, 'x'], [5, 'y']]); // biome-ignore format: a table
  await deleteRows(harness, duck, table, {
    content: 'equality-deletes',
    'equality-ids': [2],
    rows: "SELECT 'x' AS name",
  });
  await commit(3, [[3, 'later'], [4, 'x']]); // biome-ignore format: a table
  await writer.maintain();
  expect(await stored()).toEqual({ 2: 'b', 3: 'later', 4: 'x', 5: 'y' });
  expect((await liveFiles(harness, table)).deletes.map(({ content }) => content)).not.toContain('equality-deletes');
});

it('takes rows after another engine has deleted some in a file that isn’t Parquet', async () => {
  const { client, writer } = await harness.start({ compactFilesMin: 2 });
  const log = openStream(client, { logId: `a-${table}`, epoch: 1 });
  const commit = async (lsn: number, changes: readonly (readonly [number, string | null])[]) => {
    log.send(rows(lsn, lsn, changes));
    log.through(lsn);
    await log.acknowledged(lsn);
  };
  await commit(1, [[1, 'a'], [2, 'b']]); // biome-ignore format: a table
  const [first] = (await liveFiles(harness, table)).data;
  const place = positionsSql([first!['file-path'], 0]);
  await deleteRows(harness, duck, table, { content: 'position-deletes', 'file-format': 'AVRO', rows: place });
  await commit(2, [[2, 'later'], [3, 'c']]); // biome-ignore format: a table
  await writer.maintain();
  const { data, deletes } = await liveFiles(harness, table);
  // The first file stays, because copies of its rows would include the deleted one.
  expect(data.map((file) => file['record-count'])).toEqual([2, 2]);
  expect(deletes.map((file) => file['file-format']).sort()).toEqual(['AVRO', 'PARQUET']);
});

it('leaves it to compaction to find rows that were deleted by columns beside the key', async () => {
  const { client } = await harness.start();
  const log = openStream(client, { logId: `a-${table}`, epoch: 1 });
  log.send(rows(1, 1, [[1, 'x'], [2, 'b']])); // biome-ignore format: a table
  log.through(1);
  await log.acknowledged(1);
  const { store, dir } = harness;
  const reader = createManifestReader({ store });
  const hotFiles = { scratchPath: () => join(dir, `scratch-${++count}`) };
  let downloads = 0;
  const counting: typeof store = {
    ...store,
    download: (...args) => {
      downloads++;
      return store.download(...args);
    },
  };
  const deps = { store: counting, reader, hotFiles, stopping: new AbortController().signal };
  const index = new KeyIndex(deps, duck.connect(), 'counted');
  await index.prepare((await liveFiles(harness, table)).metadata);
  await deleteRows(harness, duck, table, {
    content: 'equality-deletes',
    'equality-ids': [2],
    rows: "SELECT 'x' AS name",
  });
  const { metadata, data } = await liveFiles(harness, table);
  downloads = 0;
  expect(await index.deletesFor(metadata, [])).toMatchObject({ add: [], remove: new Set(), areApplied: false });
  expect(downloads).toBe(0);
  expect((await index.describe(metadata)).replaced).toEqual(new Map([[data[0]!['file-path'], 1]]));

  const replacement = await index.beginReplacement(metadata, data.slice());
  await deleteRows(harness, duck, table, {
    content: 'equality-deletes',
    'equality-ids': [2],
    rows: "SELECT 'b' AS name",
  });
  const later = (await liveFiles(harness, table)).metadata;
  expect(await index.deletesFor(later, [], replacement)).toMatchObject({ areApplied: true });
  await index.close();
});

it('remembers deletions while rows are set aside, which may be older', () =>
  withClock(async (clock) => {
    const other = `b-${table}`;
    const lsns = { firstLsn: 1, lastLsn: 1 };
    const late = rows(1, 0, [[1, 'late'], [3, 'late']]); // biome-ignore format: a table
    const runs = [{ lsn: 1, rows: 2, acceptedMs: clock.nowMs + 1, repeatKeys: [] }];
    const { batch } = withVersions(other, { batch: late.batch, runs, ...lsns });
    const about = {
      tenant: 'default',
      table,
      tableUuid: uuid,
      logId: other,
      ...lsns,
      rows: 2,
      reason: 'a test',
      isUncertain: false,
    };
    await harness.store.put(setAsideKey(about), await encodeSetAside(about, [batch], [[1, 2]]));

    const { client, writer } = await harness.start();
    const log = openStream(client, { logId: `a-${table}`, epoch: 1 });
    log.send(rows(1, clock.nowMs, [[1, 'a'], [2, 'b']])); // biome-ignore format: a table
    log.through(1);
    await log.acknowledged(1);
    log.send(rows(2, clock.nowMs + 2, [[1, null]]));
    log.through(2);
    await log.acknowledged(2);
    clock.nowMs += 600_000;
    // The table is at rest. It is compacted first, and then gets the rows.
    for (const _ of [1, 2]) await writer.maintain();
    expect(await stored()).toEqual({ 2: 'b', 3: 'late' });
  }));

it('remembers deletions while another log of the cluster may bring older rows', () => {
  const logs = ['a', 'b'].map((name) => ({
    logId: `${name}-log`,
    acceptorId: name,
    writerId: '',
    epoch: 1,
    drained: false,
    behind: null,
    writerHasRows: false,
  }));
  const test = async (clock: { nowMs: number }) => {
    const { client, writer } = await harness.start();
    const [first, second] = logs.map(({ logId }) => openStream(client, { logId, epoch: 1 }));
    const startMs = clock.nowMs;
    for (const [lsn, name] of [
      [1, 'a'],
      [2, null],
    ] as const) {
      // biome-ignore format: a table
      first!.send(rows(lsn, startMs + 10 * lsn, [[1, name], [lsn + 1, 'other']])); // biome-ignore format: a table
      first!.through(lsn);
      await first!.acknowledged(lsn);
    }
    clock.nowMs += 600_000;
    for (const _ of [1, 2]) await writer.maintain();
    second!.send(rows(1, startMs + 15, [[1, 'late'], [4, 'late']])); // biome-ignore format: a table
    second!.through(1);
    await second!.acknowledged(1);
    expect(await stored()).toEqual({ 2: 'other', 3: 'other', 4: 'late' });
  };
  return withClock(test, { logs });
});

it('keeps rows that another engine has added after their key was deleted, also when the deletion is compacted', async () => {
  const { client, writer } = await harness.start({ compactFilesMin: 2 });
  const nowMs = Date.now();
  // With several logs, deletions are kept for a while.
  for (const [i, name] of ['a', 'b'].entries()) {
    const log = openStream(client, { logId: `${name}-${table}`, epoch: 1 });
    for (const lsn of [1, 2, 3]) {
      log.send(rows(lsn, nowMs + lsn, [[1, null], [10 * i + lsn + 1, 'other']])); // biome-ignore format: a table
      log.through(lsn);
      await log.acknowledged(lsn);
    }
  }
  const { store, catalog } = harness;
  const uri = (await liveFiles(harness, table)).data[0]!['file-path'].replace(/[^/]*$/, 'added.parquet');
  await connection.run(
    `COPY (SELECT 1::BIGINT AS id, 'again' AS name) TO '${uri.replace('file://', '')}' (FORMAT parquet, FIELD_IDS {id: 1, name: 2})`,
  );
  const added = { 'file-path': uri, 'file-size-in-bytes': 1000, 'record-count': 1, partition: [] };
  const { metadata } = await appendFiles({ catalog, store, ns: 'default', table, files: [added] });
  const before = await stored();
  expect(before[1]).toBe('again');
  await writer.maintain();
  expect((await liveFiles(harness, table)).metadata['current-snapshot-id']).not.toBe(metadata['current-snapshot-id']);
  expect(await stored()).toEqual(before);
});

it('has one row for each key also when rows go to other partitions', async () => {
  await createTable([{ id: 2, name: 'name' }]);
  const { client, writer } = await harness.start({ compactFilesMin: 4 });
  const log = openStream(client, { logId: `a-${table}`, epoch: 1 });
  const model = new Map<number, string>();
  for (let lsn = 1; lsn <= 40; lsn++) {
    const changes = [0, 1, 2].map(
      (i) => [(lsn * 5 + i) % 7, (lsn + i) % 4 === 0 ? null : `p${(lsn * 3 + i) % 5}`] as const,
    );
    log.send(rows(lsn, lsn, changes));
    log.through(lsn);
    await log.acknowledged(lsn);
    for (const [id, name] of changes) {
      if (name === null) model.delete(id);
      else model.set(id, name);
    }
    if (lsn % 10 === 0) await writer.maintain();
    if (lsn % 4 === 0) expect(await stored()).toEqual(Object.fromEntries(model));
  }
  expect(await stored()).toEqual(Object.fromEntries(model));
});

it('deletes no rows without a version, as those of a signal to whose table somebody gives a key', async () => {
  const { client, writer } = await harness.start({ compactFilesMin: 2 });
  const log = openStream(client, { logId: `a-${table}`, epoch: 1 });
  for (const lsn of [1, 2]) {
    const { batch, ...about } = rows(lsn, lsn, [[1, 'a'], [1, 'b']]); // biome-ignore format: a table
    log.send({ ...about, batch: batch.select(['id', 'name']) });
    log.through(lsn);
    await log.acknowledged(lsn);
  }
  await writer.maintain();
  const { summary } = currentSnapshot((await harness.catalog.loadTable('default', table)).metadata)!;
  expect([summary['total-records'], summary['total-position-deletes']]).toEqual(['4', '0']);
});

it('has no deleted rows left when nobody writes to a table for a while', async () => {
  const { client, writer } = await harness.start({ maintenanceIntervalMs: 50 });
  const log = openStream(client, { logId: `a-${table}`, epoch: 1 });
  for (const lsn of [1, 2, 3]) {
    log.send(rows(lsn, lsn, [[1, `${lsn}`], [lsn + 1, 'other']])); // biome-ignore format: a table
    log.through(lsn);
    await log.acknowledged(lsn);
  }
  while ((await liveFiles(harness, table)).deletes.length > 0) await writer.maintain();
  expect(await stored()).toEqual({ 1: '3', 2: 'other', 3: 'other', 4: 'other' });
});

/** Runs a test whose writers, catalog and store have a clock of their own. */
async function withClock(
  test: (clock: { nowMs: number }) => Promise<void>,
  options: HarnessOptions = {},
): Promise<void> {
  const shared = harness;
  const clock = { nowMs: Date.UTC(2026, 0, 1) };
  harness = await openHarness({ ...options, now: () => clock.nowMs });
  try {
    await harness.catalog.createNamespace('default');
    await createTable([]);
    await test(clock);
  } finally {
    await harness.close();
    harness = shared;
  }
}

it('has no deleted rows left in any partition after one round of maintenance', () =>
  withClock(async (clock) => {
    await createTable([{ id: 2, name: 'name' }]);
    const { client, writer } = await harness.start();
    const log = openStream(client, { logId: `a-${table}`, epoch: 1 });
    for (const lsn of [1, 2]) {
      log.send(rows(lsn, clock.nowMs + lsn, [[1, 'a'], [2, 'b'], [3, 'c']])); // biome-ignore format: a table
      log.through(lsn);
      await log.acknowledged(lsn);
    }
    clock.nowMs += 600_000;
    await writer.maintain();
    expect((await liveFiles(harness, table)).deletes).toEqual([]);
    expect(await stored()).toEqual({ 1: 'a', 2: 'b', 3: 'c' });
  }));

it('forgets deletions after some days although nobody writes to the table', () =>
  withClock(async (clock) => {
    const { client, writer } = await harness.start();
    for (const name of ['a', 'b']) {
      const log = openStream(client, { logId: `${name}-${table}`, epoch: 1 });
      for (const lsn of [1, 2]) {
        const value = lsn === 1 ? 'gone' : null;
        log.send(rows(lsn, clock.nowMs + lsn, [[1, value], [lsn + 1, 'other']])); // biome-ignore format: a table
        log.through(lsn);
        await log.acknowledged(lsn);
      }
    }
    const deletesAfter = async (ms: number) => {
      clock.nowMs += ms;
      await writer.maintain();
      return (await liveFiles(harness, table)).deletes.length;
    };
    await deletesAfter(600_000);
    expect(await deletesAfter(600_000)).toBeGreaterThan(0);
    await deletesAfter(3 * 86_400_000);
    expect(await deletesAfter(600_000)).toBe(0);
    expect(await stored()).toEqual({ 2: 'other', 3: 'other' });
  }));

it('knows the deleted rows of files that come back when the table is rolled back', async () => {
  const { client } = await harness.start();
  const log = openStream(client, { logId: `a-${table}`, epoch: 1 });
  for (const [lsn, changes] of [
    [[1, 'a']],
    [[2, 'b']],
    [
      [1, 'c'],
      [2, 'd'],
    ],
  ].entries()) {
    log.send(rows(lsn + 1, lsn + 1, changes as [number, string][]));
    log.through(lsn + 1);
    await log.acknowledged(lsn + 1);
  }
  const { store, catalog, dir } = harness;
  const reader = createManifestReader({ store });
  const hotFiles = { scratchPath: () => join(dir, `scratch-${++count}`) };
  const deps = { store, reader, hotFiles, stopping: new AbortController().signal };
  const index = new KeyIndex(deps, duck.connect(), 'rolled back');
  const { metadata, data } = await liveFiles(harness, table);
  const before = await index.describe(metadata);
  expect(before.replaced.size).toBe(2);
  const target = { catalog, store, ns: 'default', table, remove: data.slice(0, 1) };
  await index.describe((await removeFiles(target)).metadata);
  expect((await index.describe(metadata)).replaced).toEqual(before.replaced);
  await index.close();
});

it('reads all keys before a commit begins, also if that has failed once', async () => {
  const { client } = await harness.start();
  const log = openStream(client, { logId: `a-${table}`, epoch: 1 });
  for (const lsn of [1, 2]) {
    log.send(rows(lsn, lsn, [[lsn, 'a']]));
    log.through(lsn);
    await log.acknowledged(lsn);
  }
  const { store, catalog, dir } = harness;
  const keys = new KeyIndexes({
    store,
    reader: createManifestReader({ store }),
    hotFiles: { scratchPath: () => join(dir, `scratch-${++count}`) },
    stopping: new AbortController().signal,
    memoryBytesMax: 128 << 20,
    tempDirectory: join(dir, 'keys'),
  });
  const { metadata } = await catalog.loadTable('default', table);
  store.fail('refuse', { operations: ['download'], times: 1 });
  await expect(keys.prepare(metadata)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  await keys.prepare(metadata);
  const { download } = store.calls;
  expect(await keys.deletesOf(metadata, [])!(metadata)).toMatchObject({ add: [] });
  expect(store.calls.download).toBe(download);
  await keys.close();
});

it('erases rows from every file, also those that were replaced or deleted since', async () => {
  const { client } = await harness.start();
  const log = openStream(client, { logId: `a-${table}`, epoch: 1 });
  log.send(rows(1, 10, [[1, 'zaphod'], [2, 'zaphod'], [3, 'zaphod'], [4, 'max']])); // biome-ignore format: a table
  log.through(1);
  await log.acknowledged(1);
  log.send(rows(2, 11, [[2, 'eva'], [3, null]])); // biome-ignore format: a table
  log.through(2);
  await log.acknowledged(2);
  const erased = await eraseFromTable({
    config: { ...writerConfig.parse({}), encoderThreads: 0, deleteGraceMs: 0, commitIntervalMs: 1 },
    catalog: harness.catalog,
    store: harness.store,
    logger: createLogger({ name: 'test', level: 'silent' }),
    signal: new AbortController().signal,
    now: Date.now,
    tenant: 'default',
    table,
    where: "name = 'zaphod'",
    countRows: async () => 0,
  });
  expect(erased).toEqual({ rows: 3, files: 1 });
  expect(await stored()).toEqual({ 2: 'eva', 4: 'max' });
  const { store, catalog } = harness;
  const { metadata } = await catalog.loadTable('default', table);
  const folder = join(harness.dir, 'warehouse', store.keyOf(metadata.location));
  const files = (await readdir(folder, { recursive: true, withFileTypes: true })).filter((entry) => entry.isFile());
  const contents = await Promise.all(files.map((file) => readFile(join(file.parentPath, file.name))));
  expect(['zaphod', 'eva'].map((name) => contents.some((bytes) => bytes.includes(name)))).toEqual([false, true]);
});
