import { setImmediate } from 'node:timers/promises';
import { expect, it, jest } from '@jest/globals';
import type { SpanGroup } from './span-group.ts';
import { TooManyTracesError, TracePlaces } from './trace-places.ts';

const group = (key: string, ...fingerprints: number[]): SpanGroup =>
  ({ key, fingerprints: async () => Uint32Array.from(fingerprints) }) as unknown as SpanGroup;

const bytesOfTwoGroups = 700;

it('has room for the same traces again after a compaction has replaced their files', async () => {
  const places = new TracePlaces({ hasRoomFor: (bytes) => bytes <= bytesOfTwoGroups });
  (await places.use([group('old 1', 1, 2), group('old 2', 3)])).release();
  const [large, small] = [group('new 1', 1, 2), group('new 2', 2)];
  const inUse = await places.use([large, small]);
  expect([...inUse.sharedIn(large)]).toEqual([2]);
  expect(inUse.groupsOf(2)).toEqual([large, small]);
  inUse.release();
});

it('rejects a query of too many traces, and answers a smaller one afterwards', async () => {
  const places = new TracePlaces({ hasRoomFor: (bytes) => bytes <= bytesOfTwoGroups });
  await expect(places.use([group('a', 1, 2, 3), group('b', 4), group('c', 5)])).rejects.toThrow(TooManyTracesError);
  (await places.use([group('b', 4), group('c', 5)])).release();
});

it('gives other tasks a turn while it adds or removes many groups', async () => {
  let now = 0;
  const clock = jest.spyOn(performance, 'now').mockImplementation(() => (now += 5));
  try {
    const places = new TracePlaces();
    const groups = Array.from({ length: 100 }, (_, i) => group(`${i}`, i));
    for (const some of [groups, groups.slice(0, 1)]) {
      const using = places.use(some);
      expect(await Promise.race([using.then(() => 'all groups'), setImmediate('another task')])).toBe('another task');
      (await using).release();
    }
  } finally {
    clock.mockRestore();
  }
});
