// Compaction sorts metrics by series and adds side files. Each row stays in its table once, whatever happens meanwhile.
import { existsSync } from 'node:fs';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeEach, expect, it } from '@jest/globals';
import { openDatabase } from '@signaldb/duckdb';
import { columnByName, currentSchema } from '@signaldb/iceberg';
import { ObjectStoreError } from '@signaldb/object-store';
import { type FileMetaData, readFooter, writeFooter } from '@signaldb/parquet';
import { isSortedFile } from '@signaldb/tables';
import type { WriterConfig } from '../../config.ts';
import { openStream, sealed, timeOfSpans } from '../../testing/acceptor.ts';
import { deleteRows, liveFiles, positionsSql } from '../../testing/delete-rows.ts';
import { openDuckDbReader } from '../../testing/duckdb.ts';
import { type Harness, openHarness } from '../../testing/harness.ts';

const reader = await openDuckDbReader();
const duckdb = openDatabase();
let harness: Harness;
beforeEach(async () => {
  harness = await openHarness({ now: timeOfSpans });
});
afterEach(() => harness.close());
afterAll(() => Promise.all([reader.close(), duckdb.close()]));

const table = 'metrics_gauge';
const pods = ['c', 'a', 'b'];
/** Two hours ago, so that the partition is quiet. */
const timeOf = (lsn: number) =>
  String((BigInt(Math.floor(timeOfSpans() / 3_600_000) - 2) * 3600n + BigInt(lsn)) * 10n ** 9n);

const scrape = (lsn: number) => ({
  resourceMetrics: [
    {
      scopeMetrics: [
        {
          metrics: ['up', 'load'].map((name) => ({
            name,
            gauge: {
              dataPoints: pods.map((pod) => ({
                timeUnixNano: timeOf(lsn),
                asInt: String(lsn),
                attributes: [{ key: 'pod', value: { stringValue: pod } }],
              })),
            },
          })),
        },
      ],
    },
  ],
});
const rowsOf = (...lsns: number[]) =>
  ['load', 'up'].flatMap((name) => pods.toSorted().flatMap((pod) => lsns.map((lsn) => `${name} ${pod} ${lsn}`)));

/** Starts a writer. `write` commits one file for each LSN. */
async function start(config: Partial<WriterConfig> = {}, logId = 'a') {
  const { writer, client } = await harness.start({ cutIntervalMs: 100_000, commitIntervalMs: 100_000, ...config });
  const stream = openStream(client, { logId, epoch: 1 });
  const write = async (
    lsns: readonly number[],
    signal: 'logs' | 'metrics' = 'metrics',
    request: (lsn: number) => object = scrape,
  ) => {
    for (const lsn of lsns) {
      stream.send(...sealed(signal, [lsn], request));
      stream.through(lsn);
      await stream.acknowledged(lsn, 'memory');
      await writer.flush();
    }
  };
  return { writer, write };
}

const files = () => harness.files('default', table);
const rows = async () =>
  (await reader.query(await files(), `SELECT concat_ws(' ', name, "metric.pod", value_int) FROM FILES`)).flat();
const storedSorted = async () =>
  (await readdir(dirname((await files())[0]!))).filter((name) => name.includes('.sorted-')).length;

/** Calls `act` once, before the first sorted file is uploaded. */
function beforeUpload(act: (key: string) => Promise<unknown>, suffix = '.sorted-0.parquet'): void {
  const { put } = harness.store;
  harness.store.put = async (key, ...rest) => {
    if (key.endsWith(suffix)) {
      harness.store.put = put;
      await act(key);
    }
    return put(key, ...rest);
  };
}

it('sorts an hour in a thread, with its series index, and merges late rows into it', async () => {
  const { writer, write } = await start({ encoderThreads: 1 });
  await write([1, 2, 3]);
  await writer.maintain();
  expect(await rows()).toEqual(rowsOf(1, 2, 3));
  await write([4]);
  await writer.maintain();
  expect(await rows()).toEqual(rowsOf(1, 2, 3, 4));
  const sorted = await files();
  expect(sorted.map(isSortedFile)).toEqual([true]);
  expect((await readFile(`${sorted[0]}.series`)).length).toBeGreaterThan(0);
  await writer.maintain();
  expect(await files()).toEqual(sorted);
});

it('indexes a new run by itself, and merges a past hour but not the open one', async () => {
  const { write } = await start({ maintenanceIntervalMs: 50 });
  const current = (lsn: number) => scrape(2 * 3600 + lsn);
  await write([1], 'metrics', current);
  const [first] = await files();
  while (!existsSync(`${first}.series`)) await sleep(10);
  await write([2, 3], 'metrics', current);
  const open = await files();
  await write([4, 5, 6]);
  while ((await files()).length > open.length + 1) await sleep(10);
  expect(open).toHaveLength(3);
  expect(await files()).toEqual(expect.arrayContaining(open));
  expect(await rows()).toHaveLength(36);
});

it('keeps rows that are committed during a sort', async () => {
  const { writer, write } = await start();
  await write([1, 2]);
  beforeUpload(() => write([3]));
  await writer.maintain();
  expect(await rows()).toEqual(rowsOf(1, 2, 3));
});

it('keeps each row once if another writer sorts the same files', async () => {
  const { writer, write } = await start();
  await write([1, 2]);
  const other = await start({}, 'b');
  beforeUpload(() => other.writer.maintain());
  await writer.maintain();
  expect(await rows()).toEqual(rowsOf(1, 2));
  expect(await storedSorted()).toBe(4); // the two replaced files, and the new one with its index
});

it.each(['position', 'equality'] as const)(
  'does not bring back rows that are deleted by %s during a sort',
  async (kind) => {
    const { writer, write } = await start();
    await write([1, 2]);
    const { metadata, data } = await liveFiles(harness, table);
    const first = (await rows())[0];
    const nameId = columnByName(currentSchema(metadata), 'name')!.id;
    beforeUpload(() =>
      deleteRows(
        harness,
        duckdb,
        table,
        kind === 'position'
          ? { content: 'position-deletes', rows: positionsSql([data[0]!['file-path'], 0]) }
          : { content: 'equality-deletes', 'equality-ids': [nameId], rows: "SELECT 'up' AS name" },
      ),
    );
    await writer.maintain();
    // The first writer pauses after a refused commit.
    await (await start({}, 'b')).writer.maintain();
    expect(await rows()).toEqual(
      rowsOf(1, 2).filter((row) => (kind === 'position' ? row !== first : !row.startsWith('up'))),
    );
    expect((await liveFiles(harness, table)).deletes).toEqual([]);
  },
);

it('leaves the table as it is if an upload fails, and sorts it later', async () => {
  const { writer, write } = await start();
  await write([1, 2]);
  const before = await files();
  beforeUpload(() => Promise.reject(new ObjectStoreError('UNAVAILABLE', 'the store is down')), '.series');
  await writer.maintain();
  expect(await files()).toEqual(before);
  expect(await storedSorted()).toBe(before.length);
  await writer.maintain();
  expect(await rows()).toEqual(rowsOf(1, 2));
});

it('sorts the other files of an hour if one is missing', async () => {
  const { writer, write } = await start();
  await write([1]);
  const [missing] = await files();
  await write([2, 3]);
  await rm(missing!);
  await writer.maintain();
  const { data } = await liveFiles(harness, table);
  expect(data.map((file) => file['record-count']).sort((a, b) => a - b)).toEqual([6, 12]);
});

/** Gives a stored file another footer. */
async function changeFooter(path: string, change: (footer: FileMetaData) => FileMetaData): Promise<void> {
  const bytes = await readFile(path);
  await writeFile(path, Buffer.concat([bytes, writeFooter(change(await readFooter(bytes)))]));
}

it('sorts a file with the encodings of version 0.1, and leaves one of another engine', async () => {
  const { writer, write } = await start();
  await write([1]);
  const [foreign] = await files();
  await changeFooter(foreign!, (footer) => ({ ...footer, created_by: 'parquet-mr' }));
  await write([2]);
  const former = (await files()).find((path) => path !== foreign)!;
  const deltaBinaryPacked = 5;
  await changeFooter(former, (footer) => {
    (footer.row_groups[0]!.columns[0]!.meta_data.encodings as number[]).push(deltaBinaryPacked);
    return footer;
  });
  await write([3]);
  await writer.maintain();
  expect((await files()).filter((path) => path !== foreign).map(isSortedFile)).toEqual([true]);
  expect(await files()).toContain(foreign);
  expect((await rows()).sort()).toEqual(rowsOf(1, 2, 3));
});

it('adds the word index to a file of logs that lacks it, and deletes it with the file', async () => {
  const first = await start();
  const logs = (lsn: number) => ({
    resourceLogs: [
      { scopeLogs: [{ logRecords: [{ timeUnixNano: timeOf(lsn), body: { stringValue: 'quarantined' } }] }] },
    ],
  });
  await first.write([1], 'logs', logs);
  const [path] = await harness.files('default', 'logs');
  const built = await readFile(`${path}.words`);
  await rm(`${path}.words`);
  await first.writer.maintain();
  expect(await harness.files('default', 'logs')).toEqual([path]);
  expect(await readFile(`${path}.words`)).toEqual(built);

  const { writer, write } = await start({ snapshotsMin: 1, snapshotsMax: 1, deleteGraceMs: 0 }, 'b');
  await write([2], 'logs', logs);
  await writer.maintain();
  const [joined] = await harness.files('default', 'logs');
  const left = (await readdir(dirname(path!))).map((name) => join(dirname(path!), name));
  expect(left.sort()).toEqual([joined, `${joined}.words`]);
});

it.each([
  [400, '', true],
  [20, '', false],
  // Retention would remove the whole run at once.
  [400, '*/logs=10MB', false],
])('sorts the lines of %i services with the retention "%s" by stream: %s', async (services, retention, isSorted) => {
  const logs = (lsn: number) => ({
    resourceLogs: Array.from({ length: 800 }, (_, pod) => ({
      resource: {
        attributes: Object.entries({
          'service.name': `service-${((pod % services) * 2_654_435_761).toString(36)}`,
          'k8s.pod.name': `pod-${pod}`,
        }).map(([key, stringValue]) => ({ key, value: { stringValue } })),
      },
      scopeLogs: [
        {
          logRecords: Array.from({ length: 51 }, (_, i) => ({
            timeUnixNano: String(BigInt(timeOf(lsn)) + BigInt(i >> 1)),
            body: { stringValue: `${pod} ${51 * lsn + i}` },
          })),
        },
      ],
    })),
  });
  const { writer, write } = await start({ retention });
  await write([1, 2, 3], 'logs', logs);
  await writer.maintain();
  const paths = await harness.files('default', 'logs');
  expect(paths.map(isSortedFile)).toEqual([isSorted]);
  const lines = (await reader.query(paths, 'SELECT body FROM FILES')).flat() as string[];
  expect(new Set(lines).size).toBe(800 * 153);
  const pods = lines.filter((_, row) => row % 153 === 0).map((line) => line.split(' ')[0]);
  const byPod = pods.flatMap((pod) => Array.from({ length: 153 }, (_, i) => `${pod} ${51 + i}`));
  expect(lines.join() === byPod.join()).toBe(isSorted);
  expect(['.words', '.summaries'].map((suffix) => existsSync(paths[0] + suffix))).toEqual([true, true]);
  await writer.maintain();
  expect(await harness.files('default', 'logs')).toEqual(paths);
});
