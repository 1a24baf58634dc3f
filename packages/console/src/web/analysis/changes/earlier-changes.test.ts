import { expect, it } from '@jest/globals';
import { earlierStarts } from './earlier-changes.ts';

const hoursAgo = (hours: number) => (100 - hours) * 3_600_000;

it.each<[string, number, number[], boolean, number[]]>([
  ['all is well', 0.25, [], false, []],
  ['requests fail', 0.25, [], true, [2]],
  ['an alert is new', 0.25, [0], false, [2]],
  ['another one is six hours old', 0.25, [0, 6], false, [2, 9]],
  ['alerts are days old, or later than the range', 0.25, [50, -1], false, []],
  ['the range is long enough', 6, [6], true, []],
])('compares with earlier hours if %s', (_, hours, alerts, isFailing, expected) => {
  const range = { fromMs: hoursAgo(hours), toMs: hoursAgo(0) };
  expect(earlierStarts(range, alerts.map(hoursAgo), isFailing)).toEqual(expected.map(hoursAgo));
});
