import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, jest } from '@jest/globals';
import { aborted, backoffMs, orAborted, orAfter, pause, Semaphore, within } from './index.ts';

const never = new Promise<never>(() => {});

it('a time limit gives the result, or else the default or an error', async () => {
  expect(await orAfter(Promise.resolve('soon'), 60_000, 'late')).toBe('soon');
  expect(await orAfter(never, 0, 'late')).toBe('late');
  await expect(orAfter(Promise.reject(new Error('failed')), 60_000)).rejects.toThrow('failed');
  await expect(within(1, 'the commit', () => never)).rejects.toMatchObject({
    name: 'TimeoutError',
    message: 'the commit did not end within 1 ms',
  });
});

it('a signal ends each kind of wait', async () => {
  const stop = new AbortController();
  const waits = Promise.allSettled([pause(60_000, stop.signal), aborted(stop.signal), orAborted(never, stop.signal)]);
  stop.abort('stopped');
  expect(await waits).toMatchObject([{ status: 'fulfilled' }, { status: 'fulfilled' }, { reason: 'stopped' }]);
});

it('a backoff doubles up to its maximum, and jitter halves it at most', () => {
  const pauses = (random: () => number) => [0, 1, 2, 5000].map((n) => backoffMs(n, { firstMs: 10, maxMs: 30, random }));
  expect(pauses(() => 1)).toEqual([10, 20, 30, 30]);
  expect(pauses(() => 0)).toEqual([5, 10, 15, 15]);
});

it('tasks take turns in order, also after a failure, and a full queue rejects them', async () => {
  const semaphore = new Semaphore({ atOnce: 2, queue: { max: 1, error: () => new Error('full') } });
  const gate = Promise.withResolvers<void>();
  const started: number[] = [];
  const tasks = [0, 1, 2, 3].map((i) =>
    semaphore.run(async () => {
      started.push(i);
      if (i < 2) await gate.promise;
    }),
  );
  const outcomes = Promise.allSettled(tasks);
  await nextTurn();
  expect(started).toEqual([0, 1]);
  gate.reject(new Error('failed'));
  const reasons = (await outcomes).map((outcome) => (outcome.status === 'rejected' ? outcome.reason.message : 'done'));
  expect(reasons).toEqual(['failed', 'failed', 'done', 'full']);
  expect(started).toEqual([0, 1, 2]);
});

it('repeated time limits leave one callback on a promise that stays pending', async () => {
  const { promise, resolve } = Promise.withResolvers<string>();
  const then = jest.spyOn(promise, 'then');
  for (let i = 0; i < 5; i++) expect(await orAfter(promise, 0, 'late')).toBe('late');
  expect(then).toHaveBeenCalledTimes(1);
  const waiting = orAfter(promise, 60_000);
  resolve('done');
  expect([await waiting, await orAfter(promise, 60_000)]).toEqual(['done', 'done']);
});
