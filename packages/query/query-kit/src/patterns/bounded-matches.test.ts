import { expect, test } from '@jest/globals';
import { SlowPatternError, timeLimitFor } from './bounded-matches.ts';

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
