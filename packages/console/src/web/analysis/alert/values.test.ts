import { expect, it } from '@jest/globals';
import { faultPeriod } from './values.ts';

it.each([
  ['began before its rule', '0009999999', 8, true, [3, 10]],
  ['has dipped for a minute', '0099099999', 5, true, [2, 10]],
  ['has ended, between two others', '9000990009', 4, false, [4, 5]],
])('finds the minutes of a fault that %s', (_, digits, since, isCurrent, expected) => {
  const points = new Map([...digits].map((digit, minute) => [minute * 60, Number(digit)]));
  const thresholds = new Map([...points.keys()].map((time) => [time, 5]));
  const values = { values: 'a', operator: '>', series: [{ labels: {}, points }], thresholds, stepSeconds: 60 };
  const { fromMs, toMs } = faultPeriod({ sinceMs: since * 60_000, isCurrent }, [values], 600_000);
  expect([fromMs / 60_000, toMs / 60_000]).toEqual(expected);
});
