import { expect, it } from '@jest/globals';
import { readAhead } from './source.ts';

it('reads one item ahead, and reports its failure only in its turn', async () => {
  let begun = 0;
  async function* items(): AsyncGenerator<number> {
    while (++begun < 3) yield begun;
    throw new Error('unavailable');
  }
  const ahead = readAhead(items());
  expect([(await ahead.next()).value, begun]).toEqual([1, 2]);
  expect([(await ahead.next()).value, begun]).toEqual([2, 3]);
  await expect(ahead.next()).rejects.toThrow('unavailable');
});
