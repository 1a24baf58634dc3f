import { setImmediate } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { aborted } from '@signaldb/runtime/async';
import { QueryScheduler } from './query-scheduler.ts';

it('runs a fast query at once beside many slow ones, of which only a few run', async () => {
  let nowMs = 0;
  const timers = new Set<{ atMs: number; action: () => void }>();
  const scheduler = new QueryScheduler(1, {
    now: () => nowMs,
    after(ms, action) {
      const timer = { atMs: nowMs + ms, action };
      timers.add(timer);
      return () => void timers.delete(timer);
    },
  });
  const stop = new AbortController();
  const fast = () => scheduler.run('fast', stop.signal, async () => nowMs);
  let running = 0;
  async function slowQuery(signal: AbortSignal): Promise<void> {
    running++;
    await aborted(signal);
    running--;
    signal.throwIfAborted();
  }
  async function tick(): Promise<void> {
    for (const timer of [...timers]) if (timer.atMs <= nowMs && timers.delete(timer)) timer.action();
    await setImmediate();
  }
  await fast();
  const slow = Promise.allSettled(Array.from({ length: 8 }, (_, i) => scheduler.run(`${i}`, stop.signal, slowQuery)));
  for (; nowMs < 100_000; nowMs += 1000) {
    await tick();
    expect(await fast()).toBe(nowMs);
    expect(running).toBeLessThanOrEqual(3);
  }
  expect(running).toBe(1);
  // A stall of the querier doesn't put the fast query behind the slow ones.
  const stallEndsAtMs = nowMs + 15_000;
  let isDone = false;
  void scheduler
    .run('fast', stop.signal, async (signal) => (nowMs < stallEndsAtMs ? slowQuery(signal) : undefined))
    .then(() => {
      isDone = true;
    });
  await setImmediate();
  for (; nowMs < stallEndsAtMs + 11_000; nowMs += 1000) await tick();
  expect(isDone).toBe(true);
  stop.abort();
  expect((await slow).map(({ status }) => status)).toEqual(Array(8).fill('rejected'));
});

it.each([
  [249, false, 16],
  [249, true, 1],
  [250, false, 1],
  [undefined, false, 1],
])('of queries that have worked for %s ms, and failed since: %s, runs %i at once', async (workedMs, fails, most) => {
  const scheduler = new QueryScheduler(1, { now: () => 0, after: () => () => {} });
  async function mostAtOnce(error?: Error): Promise<number> {
    let [running, seen] = [0, 0];
    async function query(): Promise<void> {
      seen = Math.max(seen, ++running);
      await setImmediate();
      running--;
      if (error) throw error;
    }
    const run = (_: unknown, i: number) => scheduler.run(`${i}`, new AbortController().signal, query, () => workedMs);
    await Promise.allSettled(Array.from({ length: 40 }, run));
    return seen;
  }
  expect(await mostAtOnce()).toBe(1);
  if (fails) await mostAtOnce(new Error('too many series'));
  expect(await mostAtOnce()).toBe(most);
});
