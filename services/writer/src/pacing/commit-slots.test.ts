import { describe, expect, it, jest } from '@jest/globals';
import { CommitSlots } from './commit-slots.ts';

const settled = () => new Promise((resolve) => setImmediate(resolve));

/** Tables whose commits last until the test ends them. */
function tables(slots: CommitSlots) {
  const started: number[] = [];
  const ends = new Map<number, () => void>();
  const commit = async (since: number) => {
    const slot = await slots.take(() => since);
    started.push(since);
    await new Promise<void>((resolve) => ends.set(since, resolve));
    slot.release();
  };
  const end = async (since: number) => {
    ends.get(since)!();
    await settled();
  };
  return { started, commit, end };
}

describe('commits take turns', () => {
  it('by the age of their rows, many tables over few slots', async () => {
    const { started, commit, end } = tables(new CommitSlots({ slots: 2, slotMsMax: 60_000 }));
    const order = [50, 20, 70, 10, 90, 30, 60, 80, 40, 100];
    for (const since of order) void commit(since);
    await settled();
    expect(started).toEqual([50, 20]);
    for (const since of [20, 10, 30, 40, 50, 60, 70, 80]) await end(since);
    expect(started).toEqual([50, 20, 10, 30, 40, 60, 70, 80, 90, 100]);
  });

  it('and tables that have failed take half of the slots at most', async () => {
    const slots = new CommitSlots({ slots: 2, slotMsMax: 60_000 });
    const { started, commit } = tables(slots);
    const failed = [await slots.take(() => 1), await slots.take(() => 2)];
    const wait = Promise.withResolvers<void>();
    const again = failed.map((slot) => slot.pause(() => wait.promise));
    wait.resolve();
    await Promise.race(again);
    for (const since of [10, 11]) void commit(since);
    await settled();
    // The tables that have failed have older rows, but only one of them commits at a time.
    expect(started).toEqual([10]);
    failed[0]!.release();
    await Promise.all(again);
    expect(started).toEqual([10]);
    failed[1]!.release();
    await settled();
    expect(started).toEqual([10, 11]);
  });

  it('and one that hangs loses its slot, but not its work', async () => {
    jest.useFakeTimers({ doNotFake: ['setImmediate'] });
    try {
      const { started, commit, end } = tables(new CommitSlots({ slots: 1, slotMsMax: 1000 }));
      for (const since of [1, 2, 3]) void commit(since);
      await settled();
      expect(started).toEqual([1]);
      jest.advanceTimersByTime(1000);
      await settled();
      expect(started).toEqual([1, 2]);
      await end(1); // its slot was freed already
      expect(started).toEqual([1, 2]);
      await end(2);
      expect(started).toEqual([1, 2, 3]);
    } finally {
      jest.useRealTimers();
    }
  });
});
