import { expect, it } from '@jest/globals';
import type { EraseProgress } from '@signaldb/writer';
import { progressPrinter } from './erase-progress.ts';

it('prints the beginning of each step, and otherwise a line every five seconds', () => {
  const steps: [seconds: number, progress: EraseProgress, line?: RegExp][] = [
    [0, { step: 'files', checked: 0, files: 9, rows: 0 }, /^Checking file 1 of 9; 0 rows/],
    [4, { step: 'files', checked: 1, files: 9, rows: 2 }],
    [5, { step: 'files', checked: 8, files: 9, rows: 3 }, /^Checking file 9 of 9; 3 rows/],
    [6, { step: 'commits', rows: 4 }, /commit 4 more/],
    [7, { step: 'files', checked: 0, files: 9, rows: 3 }],
    [12, { step: 'commits', rows: 0 }, /replaced a moment ago/],
    [13, { step: 'deletion', files: 6, leftMs: 3_599_990 }, /6 old files will be deleted in 60 min/],
    [3553, { step: 'deletion', files: 6, leftMs: 59_990 }, /in 60 s .*\n$/],
  ];
  let nowMs = 0;
  const lines: string[] = [];
  const print = progressPrinter(
    (line) => lines.push(line),
    () => nowMs,
  );
  for (const [seconds, progress, line] of steps) {
    nowMs = seconds * 1000;
    print(progress);
    expect(lines.splice(0)).toEqual(line ? [expect.stringMatching(line)] : []);
  }
});
