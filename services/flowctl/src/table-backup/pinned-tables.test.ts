import { setImmediate } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { appendFiles, currentSnapshot, expireSnapshots, newTableRequest } from '@signaldb/iceberg';
import { createTestCatalog, createTestTable, dataFile, tracesSchema } from '@signaldb/iceberg/testing/fixtures';
import { pinSnapshots, tablesAtOneMoment } from './pinned-tables.ts';

const hourMs = 3_600_000;
const yearMs = 365 * 24 * hourMs;
const names = { ns: 'default', table: 'traces' };
const partitionBy = { time_hour: 'hour(hour)' };

it('keeps the files of a table that nobody had written for a year, and renews the tag', async () => {
  let nowMs = yearMs;
  const now = () => nowMs;
  const test = await createTestCatalog(now);
  await test.catalog.createTable('default', newTableRequest({ name: 'traces', schema: tracesSchema, partitionBy }));
  await appendFiles({ ...test, ...names, files: [dataFile('old')], now });
  nowMs += yearMs;
  const plane = { tableLocations: test.pointers.entries };
  const { tables } = await tablesAtOneMoment({ ...test, plane }, 'default');
  const pins = await pinSnapshots({ ...test, now, renewalMs: 1 }, tables);
  await appendFiles({ ...test, ...names, files: [dataFile('new')], now });

  const expire = () => expireSnapshots({ ...test, ...names, olderThanMs: nowMs, nowMs });
  nowMs += hourMs;
  const ageMs = async () =>
    Object.values((await test.catalog.loadTable('default', 'traces')).metadata.refs)[1]!['max-ref-age-ms']!;
  while ((await ageMs()) < yearMs + hourMs) await setImmediate();
  expect((await expire()).expired).toEqual([]);
  await pins[Symbol.asyncDispose]();
  expect((await expire()).expired).toHaveLength(1);
});

it('reads tables as they were at one moment, while all of them change all the time', async () => {
  const test = await createTestCatalog();
  const tables = ['a', 'b', 'c', 'd'];
  for (const name of tables)
    await test.catalog.createTable('default', newTableRequest({ name, schema: tracesSchema, partitionBy }));
  let commits = 0;
  const writeAll = async (): Promise<void> => {
    const files = [dataFile(`file-${commits++}`)];
    for (const table of tables) await appendFiles({ ...test, ns: 'default', table, files });
  };
  await writeAll();
  const plane = { tableLocations: async (tenant: string) => new Map(await test.pointers.entries(tenant)) };
  const store = {
    ...test.store,
    async get(...call: Parameters<typeof test.store.get>) {
      await writeAll();
      return test.store.get(...call);
    },
  };
  const read = await tablesAtOneMoment({ plane, store }, 'default');
  expect(commits).toBe(1 + tables.length);
  expect(read.missing).toEqual([]);
  expect(read.tables.map(({ metadata }) => currentSnapshot(metadata)!.summary['total-data-files'])).toEqual(
    tables.map(() => '1'),
  );
});

it('a tag that is not renewed expires in minutes, or gives way to the next one of its owner', async () => {
  const test = await createTestTable();
  const { metadata } = await appendFiles({ ...test, ...names, files: [dataFile('a')] });
  const pin = (owner: string) =>
    pinSnapshots({ ...test, now: Date.now, owner }, [{ tenant: 'default', name: 'traces', metadata }]);
  async function tagsAfter(minutes: number): Promise<number> {
    const left = await expireSnapshots({ ...test, ...names, olderThanMs: 0, nowMs: Date.now() + minutes * 60_000 });
    return Object.keys(left.metadata.refs).length - 1;
  }
  await using _killed = await pin('here');
  await using _other = await pin('elsewhere');
  await using _next = await pin('here');
  expect([await tagsAfter(3), await tagsAfter(6)]).toEqual([2, 0]);
});
