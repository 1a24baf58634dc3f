import { expect, test } from '@jest/globals';
import { type SignalState, SignalWatermark } from './signal-watermark.ts';
import { TenantWatermarks } from './tenant-watermarks.ts';

const [t0, minute] = [1e12, 60_000];

/** The only sender has delivered for an hour, and its deadline is `t0`. */
const stateWith = (fields: Partial<SignalState> = {}, historyMs = 60 * minute): SignalState => ({
  senders: [{ id: 1, firstMs: t0 - historyMs, newestMs: t0 - 1000, lagMs: 1000, rows: 1, spanMs: 1, isSteady: true }],
  holes: [],
  resumedMs: 0,
  ...fields,
});
const stall = (fields = {}) => ({ sinceMs: t0, backlogs: { 1: { fromMs: t0 - 1000, rows: 0 } }, ...fields });

function after(ms: number, state: SignalState, signal = 'metrics') {
  const watermark = new SignalWatermark(signal, 5 * minute, state);
  watermark.advance(t0 + ms);
  return watermark.at(t0 + ms);
}

function resumedAfter(ms: number, signals: Record<string, SignalState>): TenantWatermarks {
  const watermarks = new TenantWatermarks(120 * minute, { atMs: t0, signals });
  watermarks.observe([{ startedMs: 0, keptSinceMs: 0, arrivals: [] }], t0 + ms);
  return watermarks;
}

const holes = [{ sinceMs: 0, untilMs: t0 }];

test.each<[string, number, (ms: number) => unknown]>([
  ['a stall begins', 2001, (ms) => after(ms, stateWith()).stall],
  ['a hole is forgotten', 20 * minute, (ms) => after(ms, stateWith({ holes })).holes.length === 0],
  ['a hole is no longer stored', minute, (ms) => !resumedAfter(ms, { logs: stateWith({ holes, senders: [] }) }).stored],
  ['a rejected sender counts as silent', 92_001, (ms) => after(ms, stateWith({ shedMs: t0 })).stall],
  [
    'logs that have paused are awaited again',
    1440 * minute,
    (ms) => after(ms, stateWith({ pausedMs: t0 }), 'logs').stall,
  ],
  [
    'logs that have paused wait with metrics',
    5001,
    (ms) =>
      resumedAfter(ms, {
        metrics: stateWith({ stall: stall() }),
        logs: stateWith({ pausedMs: t0, stall: stall() }),
      }).of('logs').stall,
  ],
  ['a runner forgets former senders', 60 * minute + 1, (ms) => !resumedAfter(ms, { metrics: stateWith() }).stored],
  ['a clock that goes back resets the state', 5001, (ms) => !resumedAfter(-ms, { metrics: stateWith() }).stored],
])('%s after %i ms', (_, firstMs, holds) => {
  expect([firstMs - 1, firstMs].map((ms) => Boolean(holds(ms)))).toEqual([false, true]);
});

test.each([
  ['metrics', 10_000, false, 100_000, 1],
  ['metrics', minute, false, 5 * minute, 1],
  ['logs', 10_000, false, 30_000, 0],
  ['logs', 30 * minute - 1, false, 114_000, 0],
  ['logs', 30 * minute, false, 5 * minute, 0],
  ['logs', 30 * minute - 1, true, 5 * minute, 1],
])(
  '%s that have flowed for %i ms, cut off: %s, are awaited for %i ms and leave %i holes',
  (signal, historyMs, isCutOff, waitMs, count) => {
    const state = stateWith({ stall: stall(), cutOffMs: isCutOff ? t0 : t0 - 1 }, historyMs);
    expect(after(waitMs - 1, state, signal).timeMs).toBe(t0);
    const ended = after(waitMs, state, signal);
    expect([ended.timeMs, ended.holes.length]).toEqual([t0 + waitMs, count]);
  },
);

const awaited = { backlogs: { 1: { fromMs: t0 - 1000, rows: 0, hasReturned: true } } };

test.each([
  ['a new sender', 2000, {}, 0, 8000],
  ['a new sender', minute, {}, 0, 15_000],
  ['a known sender', minute, awaited, 0, 30_000],
  ['the first sender since an outage', minute, {}, t0, 95_000],
  ['the first sender since an outage', 4 * minute, {}, t0, minute],
])('if %s delivers after %i ms, the wait for the others is bounded', (_, silentMs, fields, cutOffMs, waitMs) => {
  const state = stateWith({ cutOffMs, stall: stall({ ...fields, firstArrivalMs: t0 + silentMs }) });
  expect([waitMs - 1, waitMs].map((ms) => after(silentMs + ms, state).timeMs)).toEqual([t0, t0 + silentMs + waitMs]);
});

test.each([true, false])(
  'logs that ended while metrics arrived (%s) are forgotten before they can raise an alert',
  (isReachable) => {
    const watermark = new SignalWatermark('logs', 5 * minute, stateWith({ stall: stall() }));
    watermark.isReachable = isReachable;
    watermark.advance(t0 + 114_000);
    expect(watermark.state.stall === undefined).toBe(isReachable);
  },
);
