import { expect, it } from '@jest/globals';
import { durationText, parseTypedDurationMs } from './duration.ts';

it.each([
  ['1.1s', 1100],
  ['500 µs', 0.5],
  ['250 Nanos', 0.00025],
  ['1h  30 MIN', 5_400_000],
  ['2 weeks', 1_209_600_000],
  ['100y', 3_153_600_000_000],
  ['1.1y', 34_689_600_000],
  ['', undefined],
  ['5', undefined],
  ['1M', undefined],
  ['1 5s', undefined],
  ['1m s', undefined],
  ['5 fortnights', undefined],
])('reads "%s" as %s ms', (text, ms) => {
  expect(parseTypedDurationMs(text)).toBe(ms);
});

it.each(['1500ms', '90s', '90m', '36h', '14d'])('writes %s as it is read', (text) => {
  expect(durationText(parseTypedDurationMs(text)!)).toBe(text);
});
