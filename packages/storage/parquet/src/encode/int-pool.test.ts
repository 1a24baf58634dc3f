import { expect, it } from '@jest/globals';
import { dropUnusedInts, giveInts, takeInts } from './int-pool.ts';

it('keeps the arrays of a size for as long as it is asked for', () => {
  const [small, large] = [takeInts(300), takeInts(70_000)];
  giveInts(small);
  giveInts(large);
  dropUnusedInts();
  giveInts(takeInts(400));
  dropUnusedInts();
  expect([takeInts(300).buffer === small.buffer, takeInts(70_000).buffer === large.buffer]).toEqual([true, false]);
});
