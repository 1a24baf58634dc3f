import { setImmediate } from 'node:timers/promises';
import { expect, it, jest } from '@jest/globals';
import { commitRows } from '@signaldb/protocol';
import { RepeatedWrites, type WriterOf } from './repeated-writes.ts';

function setUp() {
  const repeats = new RepeatedWrites();
  const writer = { commits: [] as string[], isFailing: false };
  const writerOf: WriterOf = () => ({
    async *doAction({ body }) {
      if (writer.isFailing) throw new Error('the object store is unavailable');
      const { logId, lsn } = commitRows.request.parse(body!);
      writer.commits.push(`${logId} ${lsn}`);
      yield* [];
    },
  });
  const add = (logId: string, hash: number, lsn: number, tenant = 'acme') =>
    repeats.add(tenant, logId, { table: 'logs', cursor: `${lsn}`, logs: [{ logId, hashes: [hash], lsns: [lsn] }] });
  return { repeats, writer, add, settle: () => repeats.settle('acme', 'logs', writerOf, 1000) };
}

it('has the WALs of a repeated write committed once, and again when one of them has moved', async () => {
  const { repeats, writer, add, settle } = setUp();
  add('a', 1, 10);
  add('a', 1, 10);
  add('b', 2, 20);
  add('b', 1, 21, 'other');
  expect([settle(), repeats.cursors('acme', ['logs', 'traces'], 'b').join()]).toEqual([undefined, 'logs,20,traces,']);
  add('b', 1, 22);
  add('c', 1, 30);
  await settle();
  expect([writer.commits.splice(0).sort(), settle()]).toEqual([['a 10', 'b 22', 'c 30'], undefined]);
  add('a', 1, 10);
  await settle();
  expect(writer.commits).toHaveLength(3);
});

it('delays only one query while commits fail', async () => {
  const { writer, add, settle } = setUp();
  add('a', 1, 10);
  add('b', 1, 20);
  writer.isFailing = true;
  await settle();
  writer.isFailing = false;
  expect(settle()).toBeUndefined();
  await setImmediate();
  expect(writer.commits).toHaveLength(2);
  add('c', 1, 30);
  await expect(settle()).resolves.toBeUndefined();
});

it('waits again if the last failure was long ago', async () => {
  const { writer, add, settle } = setUp();
  add('a', 1, 10);
  add('b', 1, 20);
  writer.isFailing = true;
  await settle();
  const laterMs = performance.now() + 60_000;
  const clock = jest.spyOn(performance, 'now').mockReturnValue(laterMs);
  const settling = settle();
  clock.mockRestore();
  await expect(settling).resolves.toBeUndefined();
});
