import { copyFile, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { Database } from '@signaldb/duckdb';
import { appendFiles, currentSchema } from '@signaldb/iceberg';
import { withoutChecksums } from '@signaldb/iceberg/testing/without-checksums';
import { readFooter } from '@signaldb/parquet';
import { openTraceFilter } from '@signaldb/side-files/trace-index';
import { openStream, spansOf, timeOfSpans } from '../../testing/acceptor.ts';
import { type DuckDbReader, openDuckDbReader } from '../../testing/duckdb.ts';
import { type Harness, openHarness, type StartedWriter } from '../../testing/harness.ts';

let duckdb: DuckDbReader;
beforeAll(async () => {
  duckdb = await openDuckDbReader();
});
afterAll(() => duckdb.close());
let harness: Harness;
beforeEach(async () => {
  harness = await openHarness({ now: timeOfSpans });
});
afterEach(() => harness.close());

const still = { cutIntervalMs: 100_000, commitIntervalMs: 100_000, hotFileGraceMs: 0 };

/** Commits each LSN separately. The attribute of odd ones has another type. */
async function commitEach({ client, writer }: StartedWriter, from: number, to: number, epoch = 1): Promise<void> {
  const stream = openStream(client, { logId: 'a', epoch });
  await stream.opened;
  for (let lsn = from; lsn <= to; lsn++) {
    stream.send(spansOf([lsn], { attribute: lsn % 2 ? { intValue: String(lsn) } : { stringValue: `v${lsn}` } }));
    stream.through(lsn);
    await stream.acknowledged(lsn, 'memory');
    await writer.flush();
  }
  stream.finish();
  await stream.ended;
}

const content = async () =>
  duckdb.query(
    await harness.files('default', 'traces'),
    'select name, "span.k", to_json(span_overflow)::varchar, start_time, to_json(events)::varchar from FILES order by name',
  );
const dataFiles = async () => {
  const all = await readdir(join(harness.dir, 'warehouse'), { recursive: true });
  return all.filter((path) => path.includes('/data/') && path.endsWith('.parquet'));
};

describe('compaction', () => {
  it('puts small files together without changing what the table holds, its marks, or what stands beside', async () => {
    const started = await harness.start({ ...still, compactFilesMin: 4 });
    await commitEach(started, 1, 6);
    const before = await content();
    expect(await harness.files('default', 'traces')).toHaveLength(6);
    await started.writer.maintain();
    const [file, ...others] = await harness.files('default', 'traces');
    expect(others).toEqual([]);
    expect(await content()).toEqual(before);
    expect((await readFooter(await readFile(file!))).row_groups).toHaveLength(1);
    expect(openTraceFilter(await readFile(`${file}.trace-filter`)).entries).toBe(12);
    expect(await harness.committedLsns('default', 'traces')).toEqual({ a: { epoch: 1, lsn: 6 } });
    await commitEach(started, 7, 8, 2);
    expect(await content()).toHaveLength(16);
  });

  it('goes on before its next interval if a visit has left files to compact', async () => {
    const { client, writer } = await harness.start({ ...still, compactFilesMin: 2, maintenanceIntervalMs: 100_000 });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    const lastHour = Math.floor(timeOfSpans() / 3_600_000);
    for (let lsn = 1; lsn <= 20; lsn++) {
      // Each day has one hour, so there is nothing to merge.
      stream.send(spansOf([lsn], { hour: lastHour - 24 * (lsn % 10) }));
      stream.through(lsn);
      await stream.acknowledged(lsn, 'memory');
      await writer.flush();
    }
    await writer.maintain();
    const count = async () => (await harness.files('default', 'traces')).length;
    for (let tries = 0; tries < 200 && (await count()) > 10; tries++) await pause(100);
    expect(await count()).toBe(10);
    expect(await content()).toHaveLength(40);
  });

  it('releases the memory of its database after a round', async () => {
    const started = await harness.start({ ...still, compactFilesMin: 2 });
    await commitEach(started, 1, 2);
    const connect = jest.spyOn(Database.prototype, 'connect');
    await started.writer.maintain();
    const used = [...connect.mock.contexts] as Database[];
    connect.mockRestore();
    expect(used.length).toBeGreaterThan(0);
    for (const database of used) expect(() => database.connect()).toThrow('the database is closed');
  });

  it('copies row groups where too many rows would have to be sorted', async () => {
    const started = await harness.start({ ...still, compactFilesMin: 2 });
    const stream = openStream(started.client, { logId: 'a', epoch: 1 });
    for (const lsn of [1, 2]) {
      stream.send(spansOf([lsn], { spans: 31_000 }));
      stream.through(lsn);
      await stream.acknowledged(lsn, 'memory');
      await started.writer.flush();
    }
    await started.writer.maintain();
    const [file, ...others] = await harness.files('default', 'traces');
    expect(others).toEqual([]);
    expect((await readFooter(await readFile(file!))).row_groups.map((group) => group.num_rows)).toEqual([
      31_000, 31_000,
    ]);
    expect(openTraceFilter(await readFile(`${file}.trace-filter`)).entries).toBe(62_000);
  });

  it('limits row groups by their decoded bytes, however well the values compress', async () => {
    const started = await harness.start({ ...still, compactFilesMin: 2 });
    const stream = openStream(started.client, { logId: 'a', epoch: 1 });
    for (let lsn = 1; lsn <= 8; lsn++) {
      stream.send(spansOf([lsn], { spans: 100, attribute: { stringValue: `${lsn}`.repeat(100_000) } }));
      stream.through(lsn);
      await stream.acknowledged(lsn, 'memory');
      await started.writer.flush();
    }
    await started.writer.maintain();
    const [file, ...others] = await harness.files('default', 'traces');
    expect(others).toEqual([]);
    const { num_rows: rows, row_groups: groups } = await readFooter(await readFile(file!));
    expect(rows).toBe(800);
    expect(Math.max(...groups.map((group) => group.num_rows)) * 100_000).toBeLessThanOrEqual(16 << 20);
    expect(openTraceFilter(await readFile(`${file}.trace-filter`)).entries).toBe(800);
  });

  it('leaves few files, and files that another writer has replaced, alone', async () => {
    const one = await harness.start({ ...still, compactFilesMin: 4 });
    await commitEach(one, 1, 3);
    await one.writer.maintain();
    expect(await harness.files('default', 'traces')).toHaveLength(3);
    const two = await harness.start({ ...still, compactFilesMin: 2 });
    await commitEach(two, 4, 4, 2);
    await Promise.all([one.writer.maintain(), two.writer.maintain()]);
    expect(await content()).toHaveLength(8);
  });
});

describe('expiry', () => {
  it('drops old snapshots and deletes what nothing needs, side files too', async () => {
    const started = await harness.start({
      ...still,
      compactFilesMin: 4,
      snapshotAgeMsMax: 0,
      snapshotsMin: 1,
      deleteGraceMs: 0,
    });
    await commitEach(started, 1, 6);
    expect(await dataFiles()).toHaveLength(6);
    const before = await content();
    await new Promise((resolve) => setTimeout(resolve, 5));
    await started.writer.maintain();
    const { metadata } = await harness.catalog.loadTable('default', 'traces');
    expect(metadata.snapshots).toHaveLength(1);
    expect(await dataFiles()).toHaveLength(1);
    expect(await content()).toEqual(before);
    const left = (await readdir(join(harness.dir, 'warehouse'), { recursive: true })).filter((path) =>
      path.includes('trace-'),
    );
    expect(left).toHaveLength(1);
  });

  it('keeps what a reader holds, also if another engine commits in the meantime', async () => {
    const { catalog, store } = harness;
    const started = await harness.start({ ...still, compactFilesMin: 100, snapshotAgeMsMax: 0, snapshotsMin: 1 });
    await commitEach(started, 1, 3);
    await catalog.commitTable('default', 'traces', {
      requirements: [],
      updates: [{ action: 'set-properties', updates: { 'signaldb.reader.p.s': '2' } }],
    });
    const commit = catalog.commitTable.bind(catalog);
    const spy = jest.spyOn(catalog, 'commitTable').mockImplementation(async (ns, table, request) => {
      if (request.updates.some(({ action }) => action === 'remove-snapshots')) {
        spy.mockRestore();
        await appendFiles({ catalog, store, ns, table, files: [] });
      }
      return commit(ns, table, request);
    });
    await pause(5);
    await started.writer.maintain();
    const { metadata } = await catalog.loadTable('default', 'traces');
    expect(metadata.snapshots.map((snapshot) => snapshot['sequence-number'])).toEqual([2, 3, 4]);
  });

  it('survives a store that is unavailable', async () => {
    const started = await harness.start({
      ...still,
      compactFilesMin: 2,
      snapshotAgeMsMax: 0,
      snapshotsMin: 1,
      deleteGraceMs: 0,
    });
    await commitEach(started, 1, 3);
    harness.store.fail('refuse');
    await started.writer.maintain();
    harness.store.heal();
    await started.writer.maintain();
    expect(await harness.files('default', 'traces')).toHaveLength(1);
    expect(await content()).toHaveLength(6);
  });
});

describe('a table of version 0.1.0 whose names clash', () => {
  /** Gives `span.tags_element` the name that version 0.1.0 chose, in all files, and registers the table again. */
  async function makeClash(): Promise<void> {
    const root = join(harness.dir, 'warehouse');
    for (const name of await readdir(root, { recursive: true })) {
      if (!/\.(json|parquet|avro)$/.test(name)) continue;
      const text = withoutChecksums(await readFile(join(root, name), 'latin1'));
      await writeFile(join(root, name), text.replaceAll('span.tags_element', 'span.tags.element'), 'latin1');
    }
    const { catalog } = harness;
    const location = (await catalog.loadTable('default', 'traces'))['metadata-location']!;
    const copy = location.replace(/[^/]+$/, '00099-copy.metadata.json');
    await copyFile(location.replace('file://', ''), copy.replace('file://', ''));
    await catalog.dropTable('default', 'traces');
    await catalog.registerTable('default', 'traces', copy);
  }

  it('is mended, written to and compacted', async () => {
    const attributes = (key: string, value: string) => [
      { key: 'tags', value: { arrayValue: { values: [{ stringValue: 'a' }] } } },
      { key, value: { stringValue: value } },
    ];
    const old = await harness.start({ ...still, compactFilesMin: 100 });
    const stream = openStream(old.client, { logId: 'a', epoch: 1 });
    for (const lsn of [1, 2]) {
      stream.send(spansOf([lsn], { attributes: attributes('tags_element', `old ${lsn}`) }));
      stream.through(lsn);
      await stream.acknowledged(lsn, 'memory');
      await old.writer.flush();
    }
    stream.finish();
    await stream.ended;
    await makeClash();

    const started = await harness.start({ ...still, compactFilesMin: 100 });
    const next = openStream(started.client, { logId: 'a', epoch: 2 });
    await next.opened;
    next.send(spansOf([3], { attributes: attributes('tags.element', 'new') }));
    next.through(3);
    await next.acknowledged(3, 'memory');
    await started.writer.flush();
    await started.writer.maintain();
    const files = await harness.files('default', 'traces');
    // The two old files were combined because of their names, although they are few. This happens only once.
    expect(files).toHaveLength(2);
    await started.writer.maintain();
    expect((await harness.files('default', 'traces')).sort()).toEqual(files.sort());
    const { metadata } = await harness.catalog.loadTable('default', 'traces');
    const column = currentSchema(metadata).fields.find(({ name }) => name.startsWith('span.tags.element'))!;
    expect(column.name).toBe(`span.tags.element_${column.id}`);
    const rows = await duckdb.query(
      files,
      `select distinct "${column.name}", to_json(span_overflow)::varchar from FILES order by all`,
    );
    expect(rows).toEqual([
      ['old 1', null],
      ['old 2', null],
      [null, '[{"key":"tags.element","value":"{\\"stringValue\\":\\"new\\"}"}]'],
    ]);
  });
});
