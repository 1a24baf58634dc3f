import { expect, it } from '@jest/globals';
import { sharedResult } from './shared-result.ts';

it('is made once for all who ask at the same time, and again later', async () => {
  let made = 0;
  const result = sharedResult(async () => ++made);
  expect(await Promise.all([result(), result(), result()])).toEqual([1, 1, 1]);
  while ((await result()) === 1);
  expect(made).toBe(2);
});

it('that failed is made again', async () => {
  let tries = 0;
  const result = sharedResult(async () => {
    if (++tries === 1) throw new Error('no');
    return tries;
  });
  await expect(Promise.all([result(), result()])).rejects.toThrow('no');
  let answer: number | undefined;
  while (answer === undefined) answer = await result().catch(() => undefined);
  expect(answer).toBe(2);
});
