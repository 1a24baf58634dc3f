import { expect, it } from '@jest/globals';
import { amountText, parseAmount, type Unit } from './units.ts';

it.each<[string, Unit | undefined, number]>([
  [' 14318 ', undefined, 14318],
  ['1_000_000', undefined, 1e6],
  ['5e10', 'bytes', 5e10],
  ['100B', 'bytes', 100],
  ['512MiB', 'bytes', 536_870_912],
  ['512 mib', 'bytes', 536_870_912],
  ['512Mi', 'bytes', 536_870_912],
  ['1.5GiB', 'bytes', 1_610_612_736],
  ['2GB', 'bytes', 2e9],
  ['2G', 'bytes', 2e9],
  ['64k', 'bytes', 64_000],
  ['1TiB', 'bytes', 1_099_511_627_776],
  ['200', 'milliseconds', 200],
  ['200ms', 'milliseconds', 200],
  ['1.1s', 'milliseconds', 1100],
  ['5 seconds', 'milliseconds', 5000],
  ['5m', 'milliseconds', 300_000],
  ['1h 30m', 'milliseconds', 5_400_000],
  ['1h0m0s', 'milliseconds', 3_600_000],
  ['7d', 'milliseconds', 604_800_000],
  ['2m', 'seconds', 120],
])('reads "%s" in %s as %d', (text, unit, amount) => {
  expect(parseAmount(text, unit)).toBe(amount);
  if (unit) expect(parseAmount(amountText(amount, unit), unit)).toBe(amount);
});

it.each<[string, Unit | undefined]>([
  ['', 'bytes'],
  ['5s', undefined],
  ['5s', 'bytes'],
  ['512m', 'bytes'],
  ['1,5GB', 'bytes'],
  ['1,500', 'bytes'],
  ['5.000', 'milliseconds'],
  ['MiB', 'bytes'],
  ['5MiB', 'milliseconds'],
  ['1M', 'milliseconds'],
  ['1h30', 'milliseconds'],
  ['-5s', 'milliseconds'],
])('does not read "%s" in %s', (text, unit) => {
  expect(parseAmount(text, unit)).toBeUndefined();
});
