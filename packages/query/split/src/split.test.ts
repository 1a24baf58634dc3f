import { expect, it } from '@jest/globals';
import { stepRanges } from './split.ts';

it.each([
  [[], '10-105'],
  [[52n], '10-50 60-105'],
  [[51n, 52n, 78n], '10-50 60-80 90-105'],
  [[1n], '10-10 20-105'],
  [[97n, 104n], '10-105'],
])('gives each step from 10 to 105 to one part, with the borders %p', (borders, ranges) => {
  expect(
    stepRanges(10n, 105n, 10n, borders)
      .map((range) => range.join('-'))
      .join(' '),
  ).toBe(ranges);
});
