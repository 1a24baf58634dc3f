import { expect, it } from '@jest/globals';
import { NoRoomError } from './roll-up-writer.ts';
import { mergeNext } from './update-roll-ups.ts';

it.each([
  [2, ['a', 'b']],
  [1, ['outdated']],
  [0, []],
])('with room for %d segments, writes %j again and reports the lack of room', async (room, expected) => {
  const live = ['a', 'b', 'outdated'].map((name, baseHour) => {
    const digests = name === 'outdated' ? [1, 2] : [1];
    return { hours: [baseHour], segment: { name, kind: 'k', bytes: 10, baseHour, digests, revision: '', builtMs: 0 } };
  });
  const written: string[] = [];
  const merging = mergeNext(
    { day: 0, missing: [], late: [], live, bytesMax: 100 },
    { nowMs: 1, roundMs: 0 },
    async (inputs) => {
      if (inputs.length > room) throw new NoRoomError();
      written.push(...inputs.map(({ segment }) => segment.name));
    },
  );
  await expect(merging).rejects.toThrow(NoRoomError);
  expect(written).toEqual(expected);
});
