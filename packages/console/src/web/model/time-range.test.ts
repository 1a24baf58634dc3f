import { afterEach, expect, it } from '@jest/globals';
import { clock, zoneNamed } from './clock.ts';
import { timeParameter } from './pasted.ts';
import { presetRanges, stepped, typedRange, zoomedOut } from './range-choices.ts';
import { finestStep, parseRange, secondsOf } from './time-range.ts';

const [hourMs, dayMs] = [3_600_000, 86_400_000];
const nowMs = 400 * dayMs;

it.each([
  ['now-30s', 'now', nowMs - 30_000, nowMs, 1],
  ['now-1h', 'now', nowMs - hourMs, nowMs, 60],
  ['now-2d', 'now-1d', nowMs - 2 * dayMs, nowMs - dayMs, 1800],
  ['now-1w', 'now', nowMs - 7 * dayMs, nowMs, 10_800],
  ['now-9999d', 'now', 0, nowMs, 5 * 86_400],
  ['1000', '1970-01-01T00:00:02Z', 1000, 2000, 1],
  ['1970-01-01T02:00:00+01:00', String(2 * hourMs), hourMs, 2 * hourMs, 60],
])('reads the range from %s to %s', (from, to, fromMs, toMs, stepSeconds) =>
  expect(parseRange(from, to, nowMs)).toEqual({ fromMs, toMs, stepSeconds }),
);

it.each(['now', 'now-1x', 'now-1', 'last 5', '', '9'.repeat(20), '1969-12-31T00:00:00Z', '2100-01-01T00:00:00Z'])(
  'rejects a range from %j until now',
  (from) => expect(parseRange(from, 'now', 2e12)).toBeUndefined(),
);

it('widens a range to whole seconds', () =>
  expect(secondsOf({ fromMs: 1999, toMs: 3001 })).toEqual({ start: 1, end: 4 }));

it.each([
  [hourMs, 400, 10],
  [7 * dayMs, 400, 1800],
  [7 * dayMs, 100, 7200],
  [7 * dayMs, 10_800, 60],
])('fits the step of %d ms to %d steps', (toMs, steps, step) =>
  expect(finestStep({ fromMs: 0, toMs }, steps)).toBe(step),
);

it.each([
  ['now/d', 'now/d', new Date(2026, 2, 31), new Date(2026, 3, 1)],
  ['now-1M/M', 'now-1M/M', new Date(2026, 1, 1), new Date(2026, 2, 1)],
  ['now/w', 'now/w', new Date(2026, 2, 30), new Date(2026, 3, 6)],
  ['now-1y/y', 'now+1h/h', new Date(2025, 0, 1), new Date(2026, 2, 31, 14)],
])('rounds the range from %s to %s by the calendar', (from, to, start, next) =>
  expect(parseRange(from, to, +new Date(2026, 2, 31, 12, 30))).toMatchObject({ fromMs: +start, toMs: +next - 1 }),
);

afterEach(() => void Object.assign(clock, { zone: '', weekStartDay: 1, fiscalStartMonth: 0 }));

it.each([
  [{ zone: 'UTC' }, 'now/d', '2026-11-01T00:00', 24],
  [{ zone: 'America/New_York' }, 'now/d', '2026-11-01T04:00', 25],
  // It is the second 01:30 of that night.
  [{ zone: 'America/New_York' }, 'now/h', '2026-11-01T06:00', 1],
  [{ zone: 'Asia/Kathmandu' }, 'now/h', '2026-11-01T06:15', 1],
  // That day has no midnight.
  [{ zone: 'America/Santiago' }, 'now-56d/d', '2026-09-06T04:00', 23],
  [{ zone: 'UTC' }, 'now/w', '2026-10-26T00:00', 168],
  [{ zone: 'UTC', weekStartDay: 0 }, 'now/w', '2026-11-01T00:00', 168],
  [{ zone: 'UTC' }, 'now-1Q/Q', '2026-07-01T00:00', 92 * 24],
  [{ zone: 'UTC', fiscalStartMonth: 11 }, 'now/fy', '2025-12-01T00:00', 365 * 24],
])('with %j, rounds %s to %s and %d hours', (settings, text, start, hours) => {
  Object.assign(clock, settings);
  const fromMs = Date.parse(`${start}Z`);
  expect(parseRange(text, text, Date.parse('2026-11-01T06:30Z'))).toMatchObject({
    fromMs,
    toMs: fromMs + hours * hourMs - 1,
  });
});

it('reads a typed time in the chosen zone', () => {
  expect(['utc', 'browser', 'Mars/Olympus'].map(zoneNamed)).toEqual(['UTC', '', '']);
  clock.zone = zoneNamed('Asia/Tokyo');
  expect(timeParameter('1970-01-02 09:00', '')).toBe(String(dayMs));
});

const hoursAgo = (...ends: number[]) => ends.map((hours) => nowMs - hours * hourMs).join(' ');

it.each([
  ['now-2h now', 'now-4h now', hoursAgo(3, 1), 'now-2h now'],
  [hoursAgo(10, 8), hoursAgo(11, 7), hoursAgo(11, 9), hoursAgo(9, 7)],
  [hoursAgo(5, 1), hoursAgo(8, 0), hoursAgo(7, 3), hoursAgo(4, 0)],
  ['0 1000', '0 2000', '0 1000', '500 1500'],
  ['now-1d/d now-1d/d', expect.any(String), 'now-2d/d now-2d/d', 'now/d now/d'],
])('zooms out of %s, and steps to both sides', (written, ...expected) => {
  const [from = '', to = ''] = written.split(' ');
  const shown = { from, to, nowMs, range: parseRange(from, to, nowMs)! };
  expect([zoomedOut(shown), stepped(shown, -1), stepped(shown, 1)].map(({ from, to }) => `${from} ${to}`)).toEqual(
    expected,
  );
});

it('names the presets', () =>
  expect(
    presetRanges()
      .map(({ name }) => name)
      .join(),
  ).toMatch(/Last hour,Last 3 hours,Last 6 hours,.*Today so far,Today,Yesterday,This week,Previous week/));

const localTime = (day: number, hour: number, minute = 0) => String(+new Date(2026, 0, day, hour, minute));

it.each([
  ['now-3h', 'now', 'now-3h', 'now'],
  ['1h 30m', '5 min ago', 'now-1h-30m', 'now-5m'],
  ['3:40', 'Now', localTime(15, 3, 40), 'now'],
  ['23:00', '01:00', localTime(14, 23), localTime(15, 1)],
  ['22:00', '23:00', localTime(14, 22), localTime(14, 23)],
  ['25:00', 'soon', '', ''],
])('reads the typed range from %s to %s', (from, to, ...expected) => {
  const noonMs = Number(localTime(15, 12));
  expect(Object.values(typedRange({ from, to }, noonMs, noonMs))).toEqual(expected);
});
