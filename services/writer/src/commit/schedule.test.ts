import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { callAction, commitMetrics, commitRows, readerPropertyPrefix } from '@signaldb/protocol';
import { sideFileOf } from '@signaldb/tables';
import { openStream, spansOf } from '../testing/acceptor.ts';
import { type Harness, openHarness } from '../testing/harness.ts';

let harness: Harness;
beforeEach(async () => {
  harness = await openHarness();
});
afterEach(() => harness.close());

it('lets a trickle of spans wait after a few commits, unless a client, the acceptor or a pipeline waits for it', async () => {
  const { client } = await harness.start({ cutIntervalMs: undefined, trickleMs: 100_000_000 });
  const stream = openStream(client, { logId: 'a', epoch: 1 });
  const send = (lsn: number, isAwaited = false) => {
    stream.send({ ...spansOf([lsn]), isAwaited });
    stream.through(lsn);
    return stream.acknowledged(lsn, 'memory');
  };
  const committed = async () => (await harness.committedLsns('default', 'traces')).a!.lsn;
  for (let lsn = 1; lsn <= 5; lsn++) await send(lsn).then(() => stream.acknowledged(lsn));
  await send(6);
  await sleep(200);
  expect(await committed()).toBe(5);

  await send(7, true);
  await stream.acknowledged(7);
  await send(8);
  await callAction(client, commitRows, { logId: 'a', tenant: 'other', table: 'traces', lsn: 8 });
  await callAction(client, commitRows, { logId: 'a', tenant: 'default', table: 'traces', lsn: 7 });
  expect(await committed()).toBe(7);
  await callAction(client, commitMetrics, { logId: 'a' });
  expect(await committed()).toBe(8);
  await send(9);
  const updates = [{ action: 'set-properties' as const, updates: { [`${readerPropertyPrefix}copy.source`]: '1' } }];
  await harness.catalog.commitTable('default', 'traces', { requirements: [], updates });
  await stream.acknowledged(9);
  expect(await committed()).toBe(9);
});

it('ends the wait when another writer has committed the same write', async () => {
  const open = async (logId: string) => {
    const { client } = await harness.start({ cutIntervalMs: undefined, trickleMs: 100_000_000 });
    const stream = openStream(client, { logId, epoch: 1 });
    return (lsn: number, key: string) => {
      stream.send({ ...spansOf([lsn]), acceptedMs: [Date.now()], repeatKeys: [[lsn, key]] });
      stream.through(lsn);
      return stream.acknowledged(lsn);
    };
  };
  const [first, second] = [await open('a'), await open('b')];
  for (let lsn = 1; lsn <= 5; lsn++) await first(lsn, `write-${lsn}`);
  await Promise.all([first(6, 'retried'), second(6, 'retried')]);
  expect(await harness.files('default', 'traces')).toHaveLength(6);
});

it('stores the tiny file of rows that have waited without side files', async () => {
  const { client } = await harness.start({ cutIntervalMs: 100, trickleMs: 100 });
  const stream = openStream(client, { logId: 'a', epoch: 1 });
  stream.send(spansOf([1]));
  stream.through(1);
  await stream.acknowledged(1);
  const files = await harness.files('default', 'traces');
  expect(files.map((file) => existsSync(sideFileOf(file, 'traceFilter')))).toEqual([false]);
});
