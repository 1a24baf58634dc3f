import { expect, test } from '@jest/globals';
import { createYieldPoint } from './yield-point.ts';

test.each([
  [0, 1],
  [20, 10],
  [1000, 15],
])('after other tasks have taken %i ms, the work continues for %i ms', async (othersMs, sliceMs) => {
  let nowMs = 0;
  const yieldPoint = createYieldPoint({ now: () => nowMs });
  nowMs++;
  const waiting = yieldPoint();
  nowMs += othersMs;
  await waiting;
  const resumedMs = nowMs;
  while (!yieldPoint()) nowMs++;
  expect(nowMs - resumedMs).toBe(sliceMs);
});
