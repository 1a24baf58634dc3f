import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { recordBatchOf } from '@signaldb/flight';
import { type Catalog, planFiles, storeColumns } from '@signaldb/iceberg';
import { encodeSetAside, setAsideKey } from '@signaldb/tables/set-aside';
import { type DataType, Field, Int64, Schema, Utf8, vectorFromArray } from 'apache-arrow';
import { askHotFiles, openStream } from '../testing/acceptor.ts';
import { type Harness, openHarness } from '../testing/harness.ts';

let harness: Harness;
let tableUuid: string;
beforeEach(async () => {
  harness = await openHarness({ hasCopies: true });
  await harness.catalog.createNamespace('default');
  const request = { name: 'own', schema: storeColumns(schemaOf(new Int64())).schema };
  tableUuid = (await harness.catalog.createTable('default', request)).metadata['table-uuid'];
});
afterEach(() => harness.close());

const schemaOf = (type: DataType) => new Schema([new Field('n', type, true)]);
const numbers = (...values: readonly number[]) =>
  recordBatchOf(schemaOf(new Int64()), [vectorFromArray(values.map(BigInt), new Int64()).data[0]!], values.length);
const texts = () => recordBatchOf(schemaOf(new Utf8()), [vectorFromArray(['x'], new Utf8()).data[0]!], 1);

/** Sets the row with this LSN aside, or rows up to another one. */
async function setAside(
  lsn: number,
  batch = numbers(lsn),
  lastLsn = lsn,
  target = { table: 'own', tableUuid },
): Promise<void> {
  const lsns = { logId: 'a', firstLsn: lsn, lastLsn };
  const about = { tenant: 'default', ...target, ...lsns, rows: 1, reason: 'damaged', isUncertain: false };
  await harness.store.put(setAsideKey(about), await encodeSetAside(about, [batch], [[lsn, 1]]));
}

async function filesLeft(): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of harness.store.list('set-aside/')) keys.push(key);
  return keys;
}

async function ownTable() {
  const { metadata } = await harness.catalog.loadTable('default', 'own');
  const { files } = await planFiles({ metadata, store: harness.store });
  return {
    rows: files.reduce((sum, { file }) => sum + file['record-count'], 0),
    snapshots: metadata.snapshots.length,
    remembered: Object.entries(metadata.properties).flatMap(([key, value]) => (/set-aside/.test(key) ? [value] : [])),
  };
}

/** Sends the rows with these LSNs and waits until they are committed. */
async function send(client: Parameters<typeof openStream>[0], epoch: number, ...lsns: number[]): Promise<void> {
  const stream = openStream(client, { logId: 'a', epoch });
  for (const lsn of lsns)
    stream.send({ table: 'own', tableUuid, batch: numbers(lsn), firstLsn: lsn, lastLsn: lsn, runs: [[lsn, 1]] });
  stream.through(lsns.at(-1)!);
  await stream.acknowledged(lsns.at(-1)!);
}

it('many files take few commits, and the table forgets them when its watermark has passed them', async () => {
  const { client, writer } = await harness.start();
  for (let lsn = 1; lsn <= 120; lsn++) await setAside(2 * lsn);
  await writer.maintain();
  expect(await filesLeft()).toEqual([]);
  const restored = await ownTable();
  expect(restored).toMatchObject({ rows: 120, snapshots: 2, remembered: [expect.any(String)] });
  expect(restored.remembered[0]!.length).toBeLessThan(120 * 5);
  await writer.maintain();
  expect(await ownTable()).toEqual(restored); // The rows may still be sent again.
  await send(client, 1, 2, 240, 241); // The first two come again.
  await writer.maintain();
  expect(await ownTable()).toMatchObject({ rows: 121, remembered: [] });
});

it('a file that was committed but not deleted is not added again, even after the watermark has passed it', async () => {
  const { client, writer } = await harness.start();
  for (const lsn of [3, 5]) await setAside(lsn);
  await writer.maintain();
  await send(client, 1, 7);
  await setAside(5); // as if the writer had been killed before it deleted the file
  const other = await harness.start();
  await other.writer.maintain();
  expect(await filesLeft()).toEqual([]);
  expect(await ownTable()).toMatchObject({ rows: 3 });
  await other.writer.maintain();
  expect(await ownTable()).toMatchObject({ rows: 3, remembered: [] });
});

it('rows that an earlier build has restored are not added again', async () => {
  const noted = { 'signaldb.log.set-aside-a-3-3': '{"lsn":3,"epoch":0}' };
  const updates = [{ action: 'set-properties' as const, updates: noted }];
  await harness.catalog.commitTable('default', 'own', { requirements: [], updates });
  const { client, writer } = await harness.start();
  await setAside(3); // as if the writer had been killed before it deleted the file
  await writer.maintain();
  expect(await filesLeft()).toEqual([]);
  expect(await ownTable()).toMatchObject({ rows: 0 });
  await send(client, 1, 3, 4); // The first one comes again.
  expect(await ownTable()).toMatchObject({ rows: 1 });
});

it('a file with rows that another one lacks is added too', async () => {
  const { writer } = await harness.start();
  await setAside(1, numbers(1, 3), 3);
  await writer.maintain();
  await setAside(2);
  await writer.maintain();
  expect(await filesLeft()).toEqual([]);
  expect(await ownTable()).toMatchObject({ rows: 3 });
});

it('files that the table can not take do not keep the others from it', async () => {
  const { writer } = await harness.start();
  for (let lsn = 1; lsn <= 9; lsn++) await setAside(lsn, lsn % 4 === 0 ? texts() : undefined);
  await writer.maintain();
  expect(await filesLeft()).toEqual([4, 8].map((lsn) => `set-aside/default/own/a-${lsn}-${lsn}.arrow`));
  expect(await ownTable()).toMatchObject({ rows: 7 });
});

it('many files that one table can not take do not keep the others waiting', async () => {
  const { writer } = await harness.start();
  const request = { name: 'other', schema: storeColumns(schemaOf(new Int64())).schema };
  const { metadata } = await harness.catalog.createTable('default', request);
  const other = { table: 'other', tableUuid: metadata['table-uuid'] };
  for (let lsn = 1; lsn <= 102; lsn++) await setAside(lsn, texts(), lsn, other);
  await setAside(103);
  await writer.maintain();
  expect(await ownTable()).toMatchObject({ rows: 1 });
  expect(await filesLeft()).toHaveLength(102);
});

it('several writers add the rows once', async () => {
  const writers = [await harness.start(), await harness.start(), await harness.start()];
  for (let lsn = 1; lsn <= 20; lsn++) await setAside(lsn);
  await Promise.all(writers.map(({ writer }) => writer.maintain()));
  expect(await ownTable()).toMatchObject({ rows: 20 });
});

/** A catalog whose commits wait until they are allowed. */
function slowCatalog() {
  const reached = Promise.withResolvers<void>();
  const allowed = Promise.withResolvers<void>();
  const slow: Catalog = {
    ...harness.catalog,
    commitTable: async (...commit) => {
      reached.resolve();
      await allowed.promise;
      return harness.catalog.commitTable(...commit);
    },
  };
  return { slow, reached, allowed };
}

it('a round of maintenance that is asked for also does what has come up since a running one began', async () => {
  const { slow, reached, allowed } = slowCatalog();
  const { writer } = await harness.start({}, { catalog: slow });
  await setAside(1);
  const running = writer.maintain();
  await reached.promise;
  await setAside(2);
  const next = writer.maintain();
  allowed.resolve();
  await next;
  expect(await ownTable()).toMatchObject({ rows: 2 });
  await running;
});

it('rows that are sent again while another writer restores them are stored once', async () => {
  await setAside(1);
  const { slow, reached, allowed } = slowCatalog();
  const restoring = (await harness.start({}, { catalog: slow })).writer.maintain();
  await reached.promise;
  const { client, writer } = await harness.start({ commitIntervalMs: 100_000 });
  const stream = openStream(client, { logId: 'a', epoch: 2 });
  stream.send({ table: 'own', tableUuid, batch: numbers(1), firstLsn: 1, lastLsn: 1, runs: [[1, 1]] });
  stream.through(1);
  await stream.acknowledged(1, 'memory');
  const { files } = await askHotFiles(client, { tables: ['own'], logs: { a: { epoch: 2, lsn: 1 } } });
  expect(files).toHaveLength(1); // The writer knows now what the table has.
  allowed.resolve();
  await restoring;
  await writer.flush();
  await stream.acknowledged(1);
  expect(await ownTable()).toMatchObject({ rows: 1 });
});

it.each([
  ['still set aside', false],
  ['restored by another writer', true],
])('a stream that begins without a listing does not store rows that are %s', async (_, isRestored) => {
  const { client, writer } = await harness.start();
  await writer.maintain(); // Nothing is set aside yet.
  await setAside(1);
  harness.store.fail('hang', { operations: ['list', 'get'], hangMs: 60_000 });
  const stream = openStream(client, { logId: 'a', epoch: 1 });
  stream.send({ table: 'own', tableUuid, batch: numbers(1), firstLsn: 1, lastLsn: 1, runs: [[1, 1]] });
  stream.through(1);
  const listed = await askHotFiles(client, { tables: ['own'], logs: { a: { epoch: 1, lsn: 1 } } });
  expect(listed).toMatchObject({ missing: [], files: [{ rows: 1 }] });
  harness.store.fail('hang', { times: 0 }); // Only the listing still hangs.
  if (isRestored) await (await harness.start()).writer.maintain();
  harness.store.heal();
  await expect(stream.acknowledged(1)).rejects.toThrow('set aside before the object store failed');
  await send(client, 2, 1, 2);
  await writer.maintain();
  expect(await ownTable()).toMatchObject({ rows: 2 });
});
