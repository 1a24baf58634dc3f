import { expect, it } from '@jest/globals';
import { durationText, Progress } from './progress.ts';

it.each([
  [0, '0s'],
  [59_001, '1m'],
  [3_725_000, '1h 2m'],
  [30 * 86_400_000, '30d'],
])('shows %d ms as %s', (ms, text) => {
  expect(durationText(ms)).toBe(text);
});

it('estimates the time left from what this run has done, and prints it every few seconds', () => {
  const lines: string[] = [];
  let nowMs = 0;
  const progress = new Progress({ write: (line) => lines.push(line) }, () => nowMs);
  for (const [atMs, doneMs, rows] of [
    [0, 50_000, 5000],
    [10_000, 60_000, 7000],
    [11_000, 70_000, 8000],
  ] as const) {
    nowMs = atMs;
    progress.update({ startMs: 0, endMs: 100_000 }, doneMs, rows, 'lines');
  }
  expect(lines).toEqual(['60% 1970-01-01T00:01:00Z  7,000 lines  200/s  40s left\n']);
});
