import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { ThreadQueue } from './thread-queue.ts';

const never = new AbortController().signal;
const thread = (name: string) => ({ name, terminate: jest.fn() });
type Thread = ReturnType<typeof thread>;

let starts: PromiseWithResolvers<Thread>[];
let queue: ThreadQueue<Thread>;
let first: Thread;
beforeEach(async () => {
  jest.useFakeTimers();
  starts = [];
  queue = new ThreadQueue(() => {
    starts.push(Promise.withResolvers());
    return starts.at(-1)!.promise;
  });
  starts[0]!.resolve(thread('first'));
  first = await queue.take(never);
});
afterEach(() => void jest.useRealTimers());

it('runs a burst of short queries on one thread', async () => {
  const burst = Array.from({ length: 8 }, async () => queue.give(await queue.take(never)));
  queue.give(first);
  await Promise.all(burst);
  await jest.runAllTimersAsync();
  expect(starts).toHaveLength(1);
});

it('has one further thread ready when a query comes during a slow one', async () => {
  await jest.runAllTimersAsync();
  expect(starts).toHaveLength(2);
  starts[1]!.resolve(thread('second'));
  await jest.runAllTimersAsync();
  const second = await queue.take(never);
  queue.give(second);
  await jest.runAllTimersAsync();
  expect([second.name, starts.length]).toEqual(['second', 2]);
});

it('starts a thread at once for a query that finds the others busy for long, and none before', async () => {
  await jest.advanceTimersByTimeAsync(200);
  expect(starts).toHaveLength(1);
  void queue.take(never);
  await jest.advanceTimersByTimeAsync(1);
  expect(starts).toHaveLength(2);
});

it('starts one thread at a time behind a long query, and lends whichever is free first', async () => {
  const waiting = Array.from({ length: 3 }, () => queue.take(never));
  await jest.runAllTimersAsync();
  expect(starts).toHaveLength(2);
  queue.give(first);
  expect(await waiting[0]).toBe(first);
  starts[1]!.resolve(thread('second'));
  await jest.runAllTimersAsync();
  starts[2]!.resolve(thread('third'));
  for (const lent of await Promise.all(waiting)) queue.give(lent);
  await jest.runAllTimersAsync();
  expect([starts.length, first.terminate.mock.calls.length]).toEqual([3, 1]);
});

it('goes on after a cancelled query and a failed start', async () => {
  const abort = new AbortController();
  const outcomes = Promise.allSettled([abort.signal, never, never].map((signal) => queue.take(signal)));
  abort.abort('cancelled');
  await jest.runAllTimersAsync();
  starts[1]!.reject('no memory');
  await jest.runAllTimersAsync();
  starts[2]!.resolve(thread('second'));
  expect(await outcomes).toMatchObject([
    { reason: 'cancelled' },
    { reason: 'no memory' },
    { value: { name: 'second' } },
  ]);
});
