import { expect, it } from '@jest/globals';
import { baselineOf, compareWork, type Work } from './baseline.ts';

const logs: Work = { calls: 500, bytes: 100e6, functions: { decode: 400, hash: 50 } };

it.each<[string, Partial<Work>, string[]]>([
  ['accepts a little more', { calls: 509, bytes: 104e6, functions: { decode: 409 } }, []],
  ['accepts less', { calls: 300, bytes: 60e6 }, []],
  ['rejects more bytes', { bytes: 106e6 }, ['logs: 106,000,000 (+6.00 %) bytes']],
  ['rejects a step that does nothing', { calls: 0 }, ['logs: 0 (-100.00 %) calls']],
  [
    'rejects more calls, and names the functions',
    { calls: 515, functions: { decode: 405, hash: 50, copy: 58, rare: 2 } },
    ['logs: 515 (+3.00 %) calls', '  at least +8 calls: copy', '  +5 calls: decode'],
  ],
])('%s', (_, change, lines) => {
  expect(compareWork({ logs: { ...logs, ...change } }, baselineOf({ logs }))).toEqual(lines);
});

it('lets a small step grow by a megabyte', () => {
  const grownTo = (bytes: number) => compareWork({ logs: { ...logs, bytes } }, { logs: { ...logs, bytes: 5e6 } });
  expect([grownTo(5.9e6), grownTo(6.1e6)]).toEqual([[], ['logs: 6,100,000 (+22.00 %) bytes']]);
});

it('rejects other steps than those of the baseline', () => {
  expect(compareWork({ lines: logs }, { logs })).toEqual(['logs: was not counted', 'lines: has no baseline']);
});
