import { afterEach, expect, it } from '@jest/globals';
import { clock } from '../../../model/clock.ts';
import { parseRange } from '../../../model/time-range.ts';
import { instantMsOf, panelRange, stepsOf } from './panel-range.ts';

afterEach(() => void Object.assign(clock, { zone: '' }));

// Berlin's clocks were put forward the day before.
const nowMs = Date.parse('2026-03-30T10:30Z');
const minuteOf = (ms: number) => new Date(ms).toISOString().slice(5, 16);

function rangeFor(timeFrom: string, timeShift: string, { from = 'now-1h', hidesTime = false } = {}): string[] {
  clock.zone = 'Europe/Berlin';
  const shown = { from, to: 'now', nowMs, range: parseRange(from, 'now', nowMs)! };
  const { range, note } = panelRange({ timeFrom, timeShift, hidesTime }, () => ({ values: ['2h'] }), shown);
  return [minuteOf(range.fromMs), minuteOf(range.toMs), note];
}

it.each([
  ['', '', '03-30T09:30', '03-30T10:30', ''],
  ['$length', '', '03-30T08:30', '03-30T10:30', 'Last 2 hours'],
  ['now/d', '', '03-29T22:00', '03-30T10:30', 'Today so far'],
  ['now/d', '1d/d', '03-28T23:00', '03-29T21:59', 'Yesterday'],
  ['now/d', '0d/d', '03-29T22:00', '03-30T21:59', 'Today'],
  ['now/d', '2d', '03-27T23:00', '03-28T11:30', 'Today so far, 2 days earlier'],
  ['now/M', '1M/M', '01-31T23:00', '02-28T22:59', 'Previous month'],
  ['', '1d/d', '03-28T23:00', '03-29T21:59', '1 day earlier, whole days'],
  ['', '1h30m', '03-30T08:00', '03-30T09:00', '1h30m earlier'],
  ['+1h', '', '03-30T10:30', '03-30T11:30', 'now to now+1h'],
  ['today', '', '03-30T09:30', '03-30T10:30', 'Invalid relative time "today"'],
  ['', '1x', '03-30T09:30', '03-30T10:30', 'Invalid time shift "1x"'],
])('gives the relative time %j and the shift %j their range', (from, shift, ...expected) =>
  expect(rangeFor(from, shift)).toEqual(expected),
);

it('only shifts a fixed range', () =>
  expect(rangeFor('5m', '1h', { from: '2026-03-30T08:00Z' })).toEqual([
    '03-30T07:00',
    '03-30T09:30',
    '1 hour earlier',
  ]));

it('hides the note', () => expect(rangeFor('5m', '', { hidesTime: true })).toEqual(['03-30T10:25', '03-30T10:30', '']));

it.each([
  ['promql', '03-27T18:30', '03-29T18:30'],
  ['logql', '03-28T18:30', '03-30T18:30'],
] as const)('puts the daily steps of %s at midnight', (language, ...expected) => {
  clock.zone = 'Asia/Kolkata';
  const { start, end } = stepsOf({ ...parseRange('now-2d/d', 'now', nowMs)!, stepMs: 86_400_000, language });
  expect([minuteOf(start * 1000), minuteOf(end * 1000)]).toEqual(expected);
});

it.each([
  ['now/d', 'up', '03-30T10:30'],
  ['now/d', 'rate(x[5m])', '03-30T10:30'],
  ['now/d', 'increase(x[86400s])', '03-30T23:59'],
  ['now/d', 'increase(x[7d])', '03-30T10:30'],
  ['now-1d/d', 'up', '03-29T23:59'],
  ['now+1d/d', 'up', '03-31T23:59'],
])('on the day %s, evaluates %s at %s', (day, text, expected) => {
  clock.zone = 'UTC';
  expect(minuteOf(instantMsOf({ ...parseRange(day, day, nowMs)!, text }, nowMs))).toBe(expected);
});

it('puts hourly steps at whole hours of UTC', () => {
  clock.zone = 'Asia/Kolkata';
  expect(stepsOf({ ...parseRange('now-7d', 'now', nowMs)!, stepMs: 3_600_000, language: 'promql' }).end % 3600).toBe(0);
});
