import { expect, it } from '@jest/globals';
import { SenderSizes } from './sender-sizes.ts';

it.each([
  [499, 250],
  [500, 100],
])('with %i of 1,000 series in use, a sender of %i is large', (live, expected) => {
  expect(new SenderSizes({ live, seriesMax: 1000, nowMs: () => 0 }).largeSeries).toBe(expected);
});

it.each([
  [60, 119_999, 30],
  [60, 120_000, 20],
  [60, -120_000, 20],
  [900, 0, 100],
])('of %i series, after as many samples of others %i ms later, a sender has %i', (live, laterMs, expected) => {
  let nowMs = 0;
  const sizes = new SenderSizes({ live, seriesMax: 1000, nowMs: () => nowMs });
  sizes.add(100, 'a');
  nowMs = laterMs;
  sizes.add(100);
  expect([sizes.seriesOf('a'), sizes.seriesOf('b')]).toEqual([expected, 0]);
});
