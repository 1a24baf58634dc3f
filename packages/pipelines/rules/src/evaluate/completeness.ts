// The state machine that says whether a source of data is complete. It is pure: each event returns the next state.
//
//              interrupt               recover, expectBy
//   complete ────────────▶ interrupted ─────────────────▶ recovering ──▶ complete, at `untilMs` or by `confirm`
//                               ▲───────── interrupt ─────────┘
//
// There are two kinds of source: ingestion as a whole, and the series of a recording rule.

/** The last gap in a source's data, in Unix milliseconds. Undefined if there never was one. */
export type Completeness = { readonly sinceMs: number; readonly untilMs?: number } | undefined;

/** The data of one evaluation. `awaited`: more is on its way. `incomplete`: no more will come, but some may be lost. */
export type DataState = 'complete' | 'awaited' | 'incomplete';

/** The longest backoff of Alloy and Promtail. */
const standardBackoffMsMax = 300_000;
const firstRetryMs = 5000;

export function phaseAt(state: Completeness, timeMs: number): 'complete' | 'interrupted' | 'recovering' {
  if (!state) return 'complete';
  if (state.untilMs === undefined) return 'interrupted';
  return timeMs < state.untilMs ? 'recovering' : 'complete';
}

/** Whether a time lies in the gap. */
export const isInGap = (state: Completeness, timeMs: number): boolean =>
  phaseAt(state, timeMs) !== 'complete' && timeMs >= state!.sinceMs;

/** The source has failed. A failure during a recovery continues the same gap, because senders keep their backoff. */
export function interrupt(state: Completeness, timeMs: number): NonNullable<Completeness> {
  return { sinceMs: phaseAt(state, timeMs) === 'complete' ? timeMs : Math.min(state!.sinceMs, timeMs) };
}

/** Ingestion works again. With exponential backoff and jitter, senders return within 1.5 times the length of the gap. */
export function recover(state: Completeness, timeMs: number, backoffMsMax = standardBackoffMsMax): Completeness {
  if (phaseAt(state, timeMs) !== 'interrupted') return state;
  const { sinceMs } = state!;
  const catchUpMs = Math.min(Math.ceil(1.5 * Math.max(0, timeMs - sinceMs)) + firstRetryMs, backoffMsMax);
  return { sinceMs, untilMs: timeMs + catchUpMs };
}

/** A recovery can only end later than any sender's backoff if the clock has been set back. */
export const limitRecovery = (state: Completeness, nowMs: number, backoffMsMax = standardBackoffMsMax): Completeness =>
  state?.untilMs === undefined ? state : { ...state, untilMs: Math.min(state.untilMs, nowMs + backoffMsMax) };

/** Data is missing from `timeMs` on, and that stops mattering at `untilMs`. */
export const expectBy = (state: Completeness, timeMs: number, untilMs: number): Completeness => ({
  ...interrupt(state, timeMs),
  untilMs,
});

/** The source is known to be complete from `timeMs` on. */
export const confirm = (state: Completeness, timeMs: number): Completeness =>
  phaseAt(state, timeMs) === 'complete' ? state : { sinceMs: state!.sinceMs, untilMs: timeMs };
