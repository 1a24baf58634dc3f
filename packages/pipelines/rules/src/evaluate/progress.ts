// The state machine of a rule's evaluations, which it makes in order. Times are Unix milliseconds.
//
//             postpone            finish                   finish the latest
//   current ───────────▶ waiting ────────▶ catching-up ─────────────────────▶ current
//
// From any phase, a rule is `too-slow` while its evaluations keep taking longer than the interval.

/** The times of a group's evaluations: `latestMs`, and each interval before it. */
export interface Schedule {
  readonly latestMs: number;
  readonly intervalMs: number;
}

/** How far a rule has come. It starts from a checkpoint or a predecessor, and then only `transition` changes it. */
export interface Progress {
  readonly phase: 'current' | 'waiting' | 'catching-up' | 'too-slow';
  /** The time of the first evaluation that is still to be made. Undefined while the rule keeps up. */
  readonly dueMs?: number | undefined;
  readonly evaluatedAtMs?: number | undefined;
  readonly error?: string | undefined;
  /** The evaluation that is running: its time, when it began, and how many later ones the rule has missed since. */
  readonly running?: { readonly timeMs: number; readonly beganMs: number; readonly missed: number } | undefined;
  /** How many evaluations in a row have taken longer than the interval. */
  readonly slowRuns?: number;
  /** Since when the rule has lacked data, or could not write. */
  readonly waitingSinceMs?: number | undefined;
  readonly waitingFor?: string | undefined;
  /** Since when the rule has missed evaluations because it is slow. */
  readonly lateSinceMs?: number | undefined;
}

export type ProgressEvent =
  /** The rule continues at this time, after a handover or after dropping old evaluations. */
  | { readonly type: 'resume'; readonly dueMs: number }
  /** Old evaluations were dropped, so their time doesn't count as waiting. */
  | { readonly type: 'drop' }
  | { readonly type: 'start'; readonly timeMs: number; readonly beganMs: number }
  /** A new interval has begun. */
  | { readonly type: 'tick'; readonly schedule: Schedule }
  | { readonly type: 'abort' }
  /** The evaluation has to be repeated, or has ended. `isBlocked`: its data is still awaited, or its write has failed. */
  | {
      readonly type: 'postpone' | 'finish';
      readonly schedule: Schedule;
      readonly nowMs: number;
      readonly isBlocked: boolean;
      readonly error?: string | undefined;
      readonly waitingFor?: string | undefined;
    };

/** A rule that takes longer than its interval this often in a row would never catch up. */
const slowRunsMax = 2;

/** Returns the fields that an event changes. It is pure. */
export function transition(state: Progress, event: ProgressEvent): Partial<Progress> {
  if (event.type === 'resume')
    return { phase: state.phase === 'current' ? 'catching-up' : state.phase, dueMs: event.dueMs };
  if (event.type === 'drop') return { waitingSinceMs: undefined };
  if (event.type === 'start') return { running: { timeMs: event.timeMs, beganMs: event.beganMs, missed: 0 } };
  if (!state.running) return {};
  const { timeMs, beganMs } = state.running;
  if (event.type === 'abort') return { phase: 'catching-up', dueMs: timeMs, running: undefined };
  const { latestMs, intervalMs } = event.schedule;
  if (event.type === 'tick') {
    if (latestMs - beganMs < intervalMs) return {};
    const running = { timeMs, beganMs, missed: state.running.missed + 1 };
    const hasOtherError = state.error !== undefined && state.lateSinceMs === undefined;
    return { running, dueMs: timeMs, ...(!hasOtherError && late(state, running.missed, latestMs)) };
  }
  const { nowMs, isBlocked, error, waitingFor } = event;
  const missed = state.running.missed || Math.floor((nowMs - beganMs) / intervalMs);
  const ended = {
    running: undefined,
    waitingFor,
    waitingSinceMs: isBlocked ? (state.waitingSinceMs ?? nowMs) : undefined,
    ...(error === undefined && missed > 0 ? late(state, missed, nowMs) : { error, lateSinceMs: undefined }),
  };
  if (event.type === 'postpone') return { ...ended, phase: 'waiting', dueMs: timeMs };
  const finished = { ...ended, evaluatedAtMs: timeMs, slowRuns: missed > 0 ? (state.slowRuns ?? 0) + 1 : 0 };
  if (finished.slowRuns >= slowRunsMax) return { ...finished, phase: 'too-slow', dueMs: latestMs + intervalMs };
  if (timeMs < latestMs) return { ...finished, phase: 'catching-up', dueMs: timeMs + intervalMs };
  return { ...finished, phase: 'current', dueMs: undefined };
}

/** Applies an event to a rule. */
export function dispatch(rule: Progress, event: ProgressEvent): void {
  Object.assign(rule, transition(rule, event));
}

const late = ({ lateSinceMs }: Progress, missed: number, nowMs: number): Partial<Progress> => ({
  lateSinceMs: lateSinceMs ?? nowMs,
  error: `missed ${missed} ${missed === 1 ? 'evaluation' : 'evaluations'}, because the rule or one that it reads takes longer than the interval; make the query cheaper or raise the interval`,
});
