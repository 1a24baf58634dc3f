import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from '@jest/globals';
import type { FlightClient } from '@signaldb/flight';
import { Status } from '@signaldb/grpc';
import { callAction, commitMetrics, headVersion } from '@signaldb/protocol';
import { sortedRunOf } from '@signaldb/tables';
import { RecordBatchReader } from 'apache-arrow';
import { askHotFiles, openStream } from '../testing/acceptor.ts';
import { type DuckDbReader, openDuckDbReader } from '../testing/duckdb.ts';
import { type Harness, openHarness } from '../testing/harness.ts';
import { pointSender, valuesIn } from '../testing/points.ts';

let duckdb: DuckDbReader;
beforeAll(async () => {
  duckdb = await openDuckDbReader();
});
afterAll(() => duckdb.close());
let harness: Harness;
beforeEach(async () => {
  harness = await openHarness();
});
afterEach(() => harness.close());

const hourMs = Math.floor(Date.now() / 3_600_000) * 3_600_000;
const byDefault = { commitIntervalMs: undefined, cutIntervalMs: undefined } as never;
const sample = (pod: string, timeMs: number, value: number) => ({
  labels: { __name__: 'm', pod },
  samples: [[hourMs + timeMs, value] as const],
});
const logsAt = (lsn: number, logId = 'a') => ({ [logId]: { epoch: 1, lsn } });
const listHead = (client: FlightClient, logs = {}) => askHotFiles(client, { logs, batches: true, headVersion });
const commit = (client: FlightClient, logId = 'a') => callAction(client, commitMetrics, { logId });
const stored = async (files?: string[]) =>
  duckdb.query(files ?? (await harness.files('default', 'metrics_gauge')), 'SELECT "metric.pod", value FROM FILES');

/** Makes the table's first commit, which doesn't wait. Returns its files. */
async function firstCommit(client: FlightClient): Promise<string[]> {
  const stream = openStream(client, { logId: 'first', epoch: 1 });
  const lsn = pointSender(stream)([{ ...sample('a', 0, 0), labels: { __name__: 'first' } }]);
  await listHead(client, logsAt(lsn, 'first'));
  await commit(client, 'first');
  return harness.files('default', 'metrics_gauge');
}

it('keeps points in memory, makes files for SQL, and commits one sorted run for each hour', async () => {
  const { client } = await harness.start(byDefault, { over: 'grpc' });
  const [firstFile] = await firstCommit(client);
  const stream = openStream(client, { logId: 'a', epoch: 1 });
  const send = pointSender(stream);
  const early = await listHead(client, logsAt(send([sample('b', -2000, 1), sample('a', -2000, 2)])));
  expect(early.files).toEqual([]);
  const lsn = send([sample('b', -1000, 3), sample('a', -3000, 4)]);
  const forSql = await askHotFiles(client, { logs: logsAt(lsn) });
  expect(forSql.batches).toEqual([]);
  expect((await stored(forSql.files.map(({ path }) => path))).length).toBe(4);
  const all = await listHead(client, logsAt(send([sample('a', 0, 5), sample('c', -500, 6)])));
  expect(all.files).toEqual([]);
  expect(await valuesIn(client, early.batches, 'm')).toEqual({ a: [2], b: [1] });
  expect(await valuesIn(client, all.batches, 'm')).toEqual({ a: [4, 2, 5], b: [1, 3], c: [6] });
  expect(await harness.committedLsns('default', 'metrics_gauge')).toEqual({ first: { epoch: 1, lsn: 1 } });

  await commit(client);
  await stream.acknowledged(3);
  const files = (await harness.files('default', 'metrics_gauge')).filter((file) => file !== firstFile).sort();
  expect(files.map((file) => sortedRunOf(file)?.part)).toEqual([0, 0]);
  expect((await stored(files)).join(' ')).toBe('a,4 a,2 b,1 b,3 c,6 a,5');
  const { batches, generations } = await listHead(client, logsAt(3));
  expect(batches).toEqual([]);
  expect(generations.flatMap((one) => one.files).sort()).toEqual(
    [firstFile, ...files].map((file) => `file://${file}`).sort(),
  );
  expect(await valuesIn(client, generations, 'm')).toEqual({ a: [4, 2, 5], b: [1, 3], c: [6] });
  await expect(valuesIn(client, [{ name: 'other' }], 'm')).rejects.toMatchObject({ code: Status.NOT_FOUND });
});

it('ends a stream that uses a number without its definition', async () => {
  const { client } = await harness.start(byDefault);
  const stream = openStream(client, { logId: 'a', epoch: 1 });
  pointSender({ ...stream, send: (rows) => stream.send({ ...rows, definitions: undefined }) })([sample('a', 0, 1)]);
  await expect(stream.ended).rejects.toMatchObject({ code: Status.ABORTED });
});

it.each(['the same', 'another'])('stores a write once that is repeated at %s writer', async (which) => {
  const first = await harness.start(byDefault);
  const second = which === 'another' ? await harness.start(byDefault) : first;
  const sendFirst = pointSender(openStream(first.client, { logId: 'a', epoch: 1 }));
  await listHead(first.client, logsAt(sendFirst([sample('a', 0, 1)], 'once')));
  const send = pointSender(openStream(second.client, { logId: 'b', epoch: 1 }));
  send([sample('b', 0, 2)], 'before');
  send([sample('a', 0, 1)], 'once');
  await listHead(second.client, logsAt(send([sample('c', 0, 3)], 'after'), 'b'));
  await commit(first.client);
  await commit(second.client, 'b');
  expect((await stored()).map(String).sort()).toEqual(['a,1', 'b,2', 'c,3']);
  const { generations } = await listHead(second.client);
  const own = await valuesIn(second.client, generations, 'm');
  expect(own).toEqual({ b: [2], c: [3], ...(which === 'the same' && { a: [1] }) });
});

it('commits soon when another writer has committed one of its writes', async () => {
  const [first, second] = [await harness.start(), await harness.start(byDefault)];
  const original = openStream(first.client, { logId: 'a', epoch: 1 });
  await original.acknowledged(pointSender(original)([sample('a', 0, 1)], 'once'));
  const retry = openStream(second.client, { logId: 'b', epoch: 1 });
  await retry.acknowledged(pointSender(retry)([sample('a', 0, 1)], 'once'));
  expect(await stored()).toEqual([['a', 1]]);
}, 60_000);

it('discards the points of a dropped table in one step, and stores later ones', async () => {
  const { client } = await harness.start(byDefault);
  await firstCommit(client);
  const stream = openStream(client, { logId: 'a', epoch: 1 });
  const send = pointSender(stream);
  const lsns = Array.from({ length: 20 }, (_, i) => send([sample('old', i, 1)]));
  await listHead(client, logsAt(lsns.at(-1)!));
  await harness.catalog.dropTable('default', 'metrics_gauge');
  await commit(client);
  await stream.acknowledged(20);
  expect(stream.refused).toMatchObject([{ firstLsn: 1, lsn: 20 }]);
  await listHead(client, logsAt(send([sample('new', 0, 2)])));
  await commit(client);
  expect(await stored()).toEqual([['new', 2]]);
});

it('sets points aside as whole rows if their table cannot be opened', async () => {
  const { client } = await harness.start();
  const opening = openStream(client, { logId: 'first', epoch: 1 });
  await opening.acknowledged(pointSender(opening)([sample('a', 0, 1)]));
  await harness.catalog.commitTable('default', 'metrics_gauge', {
    requirements: [],
    updates: [{ action: 'set-properties', updates: { 'signaldb.log.a': 'damaged' } }],
  });
  const stream = openStream(client, { logId: 'a', epoch: 1 });
  await stream.acknowledged(pointSender(stream)([sample('b', 0, 2), sample('c', 1, 3)]));
  const rows: unknown[] = [];
  for await (const { key } of harness.store.list('set-aside/'))
    for (const batch of RecordBatchReader.from(await harness.store.get(key)))
      for (const row of batch) rows.push([row.name, row['metric.pod'], row.value, row.time, row.hour, row.flags]);
  expect(rows).toEqual([
    ['m', 'b', 2, BigInt(hourMs) * 1_000_000n, hourMs, 0n],
    ['m', 'c', 3, BigInt(hourMs + 1) * 1_000_000n, hourMs, 0n],
  ]);
});
