import { expect, it } from '@jest/globals';
import { summaryRows } from './report.ts';

it('compares each column of a peer with the same column of SignalDB', () => {
  const times = [
    [2, 1, 1, 4],
    [8, 9, 16, 1],
  ];
  expect(summaryRows(times, 2)).toEqual([
    ['**geometric mean**', '4.0', '3.0', '4.0', '2.0'],
    ["SignalDB's worst ratio to it", '', '', '2.0 ×', '9.0 ×'],
  ]);
  expect(summaryRows(times, 4)).toHaveLength(1);
});
