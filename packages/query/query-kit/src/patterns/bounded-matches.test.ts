import { expect, test } from '@jest/globals';
import { boundedMatches, SlowPatternError, timeLimitFor } from './bounded-matches.ts';

function search(textLength: number, count: number, cpuShare: number): void {
  let nowMs = 0;
  const check = timeLimitFor('a'.repeat(textLength), { nowMs: () => nowMs, cpuMs: () => nowMs * cpuShare });
  for (; nowMs < count; nowMs++) check();
}

test('searches in one text may take longer if it is long, or if the thread waits for a processor', () => {
  expect(() => search(1000, 2000, 1)).toThrow(SlowPatternError);
  expect(() => search(1_000_000, 2000, 1)).not.toThrow();
  expect(() => search(1000, 2000, 0.01)).not.toThrow();
});

test('only a sample of fast matches is timed, and slow ones among them are noticed', () => {
  let [nowMs, reads] = [0, 0];
  const read = () => ++reads && nowMs;
  const matches = boundedMatches((value) => (nowMs += value === 'slow' ? 10 : 0), { nowMs: read, cpuMs: () => nowMs });
  for (let i = 0; i < 1600; i++) matches('fast');
  expect(reads).toBe(200);
  expect(() => {
    for (let i = 0; nowMs < 5000; i++) matches(i % 3 === 0 ? 'slow' : 'fast');
  }).toThrow(SlowPatternError);
});
