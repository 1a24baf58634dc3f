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
  expect([...(await inUse.sharedIn(large))]).toEqual([2]);
  expect(inUse.groupsOf(2)).toEqual([large, small]);
  inUse.release();
});

it('gives the same places before and after it has indexed many traces', async () => {
  // Each group has its last trace in common with the next one.
  const fingerprint = (trace: number) => Math.imul(trace, 0x9e3779b1) >>> 0;
  const tracesOf = (i: number) => Array.from({ length: 5501 }, (_, trace) => fingerprint(5500 * i + trace));
  const groups = Array.from({ length: 20 }, (_, i) => group(`${i}`, ...tracesOf(i)));
  const places = new TracePlaces();
  (await places.use(groups.slice(0, 1))).release();
  const inUse = await places.use(groups);
  for (let i = 1; i < 19; i++) {
    expect(await inUse.sharedIn(groups[i]!)).toEqual(new Set([fingerprint(5500 * i), fingerprint(5500 * (i + 1))]));
    expect(inUse.groupsOf(fingerprint(5500 * i))).toEqual(groups.slice(i - 1, i + 1));
    const neighbours = async (among: typeof groups) => new Set(await inUse.neighboursOf(groups[i]!, new Set(among)));
    expect(await neighbours(groups)).toEqual(new Set(groups.slice(i - 1, i + 2)));
    expect(await neighbours(groups.slice(i))).toEqual(new Set(groups.slice(i, i + 2)));
  }
  inUse.release();
  places.clear();
  expect(places.bytes).toBe(new TracePlaces().bytes);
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
