import { setImmediate } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { type AheadOptions, openAhead } from './open-ahead.ts';

const items = Array.from({ length: 300 }, (_, i) => i);
const local = () => ({ bytes: 1 });

test.each<[string, Partial<AheadOptions<number, number>>, number]>([
  ['a few local items', {}, 4],
  ['many remote ones', { costOf: () => ({ isRemote: true, bytes: 1 }) }, 256],
  ['fewer large ones', { costOf: () => ({ isRemote: true, bytes: 10 << 20 }) }, 6],
  ['none at a slow start', { startsSlowly: true }, 1],
  ['no more than are expected', { expected: () => 1 }, 2],
  ['beyond empty ones', { isEmpty: (item) => item % 10 !== 0 }, 31],
  ['only those that are needed', { isNeeded: (item) => item < 2 }, 2],
])('opens ahead: %s', async (_, options, count) => {
  const opened: number[] = [];
  const open = async (item: number) => opened.push(item) - 1;
  for await (const _ of openAhead(items, { open, costOf: local, ...options })) {
    await setImmediate();
    break;
  }
  await setImmediate();
  expect(opened).toHaveLength(count);
});

test('keeps the order, and throws a failure when its item has its turn', async () => {
  const open = async (item: number) => {
    if (item === 7) throw new Error('damaged');
    if (item % 2 === 0) await setImmediate();
    return item;
  };
  const seen: number[] = [];
  const read = async () => {
    for await (const [, opened] of openAhead(items, { open, costOf: local, isEmpty: (item) => item > 2 }))
      seen.push(opened);
  };
  await expect(read()).rejects.toThrow('damaged');
  expect(seen).toEqual(items.slice(0, 7));
});
