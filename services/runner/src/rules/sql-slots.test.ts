import { setImmediate } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { SqlSlots } from './sql-slots.ts';

/** Runs statements of some seconds each on one slot of each level. Returns when each has ended, and the most at once. */
async function simulate(statements: readonly [group: string, seconds: number, cancelledAt?: number][]) {
  let nowMs = 0;
  const timers = new Set<{ atMs: number; action: () => void }>();
  function after(ms: number, action: () => void) {
    const timer = { atMs: nowMs + ms, action };
    timers.add(timer);
    return () => void timers.delete(timer);
  }
  const slots = new SqlSlots(1, { now: () => nowMs, after });
  let [running, most] = [0, 0];
  const ends: (number | string)[] = [];
  for (const [index, [group, seconds, cancelledAt]] of statements.entries()) {
    const stop = new AbortController();
    if (cancelledAt) after(cancelledAt * 1000, () => stop.abort('cancelled'));
    const statement = (signal: AbortSignal) =>
      new Promise<number>((resolve, reject) => {
        most = Math.max(most, ++running);
        after(seconds * 1000, () => resolve(nowMs / 1000));
        signal.addEventListener('abort', () => reject(signal.reason));
      }).finally(() => running--);
    const note = (end: number | string) => (ends[index] = end);
    void slots.run(group, stop.signal, statement).then(note, note);
  }
  for (await setImmediate(); timers.size > 0; await setImmediate()) {
    const [timer] = [...timers].sort((a, b) => a.atMs - b.atMs);
    timers.delete(timer!);
    nowMs = timer!.atMs;
    timer!.action();
  }
  return { ends, most };
}

it('lets a fast statement pass slow ones, which then run one at a time', async () => {
  expect(await simulate([...Array(3).fill(['a', 60]), ['a', 0.5]])).toEqual({ ends: [60, 120, 180, 3.5], most: 2 });
});

it('gives the slots of both levels to the groups in turn', async () => {
  const { ends } = await simulate([...Array(4).fill(['reports', 60]), ['alerts', 0.5], ['medium', 5]]);
  expect(ends).toEqual([60, 120, 185, 245, 2.5, 125]);
});

it('frees the slot of a cancelled statement, and skips one that was cancelled while it waited', async () => {
  const { ends } = await simulate([
    ['a', 60, 20],
    ['a', 60, 10],
    ['b', 60, 0.5],
    ['a', 60],
  ]);
  expect(ends).toEqual(['cancelled', 'cancelled', 'cancelled', 80]);
});
