import { expect, test } from '@jest/globals';
import { closeGap, isInGap, openGap } from './output-gap.ts';

const gap = { sinceMs: 2, untilMs: 4 };

test.each([
  ['no gap', undefined, []],
  ['a closed gap', gap, [2, 3]],
  ['an open gap', openGap(undefined, 4), [4, 5]],
  ['a gap that is prolonged', openGap(gap, 3, 5), [2, 3, 4]],
  ['a gap that begins earlier', openGap(gap, 1, 3), [1, 2]],
  ['a gap after another', openGap(gap, 4), [4, 5]],
  ['a gap that is closed early', closeGap(gap, 3), [2]],
  ['a gap that is closed again', closeGap(gap, 5), [2, 3]],
])('%s', (_, own, times) => {
  expect([1, 2, 3, 4, 5].filter((timeMs) => isInGap(own, timeMs))).toEqual(times);
});
