import { expect, test } from '@jest/globals';
import { parseDurationNs } from '@signaldb/codecs/duration';
import { parseDurationMs, parseTime } from './parse-time.ts';

test.each([
  ['1700000000', 1_700_000_000_000_000_000n],
  ['1700000000.1234567899', 1_700_000_000_123_456_789n],
  ['1.7e9', 1_700_000_000_000_000_000n],
  ['-.5', -500_000_000n],
  ['1e-20', 0n],
  ['1970-01-01T00:00:01.000000001Z', 1_000_000_001n],
  ['1970-01-01T02:00:00+01:30', 1_800_000_000_000n],
  ['1970-01-01T02:00:00 01:30', 1_800_000_000_000n],
  ['1969-12-31T23:00:00-01:00', 0n],
  ['2024-02-29T00:00:00Z', 1_709_164_800_000_000_000n],
])('the time %s', (text, ns) => expect(parseTime(text)).toBe(ns));

test.each([
  ...['2026-02-30T00:00:00Z', '2026-02-29T00:00:00Z', '2026-04-31T00:00:00Z', '2026-13-01T00:00:00Z'],
  ...['2026-01-01T24:00:00Z', '2026-01-01T00:60:00Z', '2026-01-01T00:00:60Z', '2026-01-01T00:00:00+25:00'],
  ...['2026-01-01T00:00:00', '2026-01-01', '', '.', 'now', 'NaN', '1e999', '0x10'],
])('%j is not a time', (text) => expect(parseTime(text)).toBeUndefined());

test.each([
  ['1h30m', 5_400_000_000_000n, 5_400_000],
  ['1m1ms', 60_001_000_000n, 60_001],
  ['30m1h', 5_400_000_000_000n, undefined],
  ['1.5s', 1_500_000_000n, undefined],
  ['300y', 9_460_800_000_000_000_000n, undefined],
  ['5', undefined, undefined],
  ['', undefined, undefined],
])('the duration %j', (text, ns, ms) => expect([parseDurationNs(text), parseDurationMs(text)]).toEqual([ns, ms]));
