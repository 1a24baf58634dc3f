// Which evaluation a rule makes next. It makes them in order, so one that has to wait holds back the later ones.
import type { ActiveRule } from './active-rule.ts';
import { type Alert, stateOf } from './alerts.ts';

/** The times of a group's evaluations: `latestMs`, and each interval before it. */
export interface Schedule {
  readonly latestMs: number;
  readonly intervalMs: number;
}

/** Older evaluations are dropped. It covers an outage of 15 minutes, and the wait for senders. */
const backlogMsMax = 20 * 60_000;
/** If more than this is dropped, pending alerts start over. */
const droppedMsMax = 3_600_000;
/** A rule that takes longer than its interval this often in a row would never catch up. */
const slowRunsMax = 2;

/** The time of a rule's next evaluation. It is after `latestMs` if the rule is up to date. */
function nextDueMs({ dueMs, evaluatedAtMs }: ActiveRule, { latestMs, intervalMs }: Schedule): number {
  const fromMs = dueMs ?? (evaluatedAtMs === undefined ? latestMs : evaluatedAtMs + 1);
  // If the clock was set back by much, waiting for it would leave the rule unevaluated.
  if (fromMs > latestMs + 2 * intervalMs) return latestMs;
  return latestMs - Math.floor(Math.min(latestMs - fromMs, backlogMsMax) / intervalMs) * intervalMs;
}

/** Begins a rule's backlog at `timeMs`. Dropped evaluations don't count for pending alerts, as in Prometheus. */
function resumeAt(active: ActiveRule, timeMs: number, { intervalMs }: Schedule): void {
  const droppedMs = timeMs - (active.dueMs ?? (active.evaluatedAtMs ?? timeMs) + intervalMs);
  active.dueMs = timeMs;
  // It is negative if the clock has been set back.
  if (Math.abs(droppedMs) < intervalMs) return;
  const alerts = new Map<string, Alert>();
  for (const [key, alert] of active.alerts) {
    const activeAtMs = droppedMs < 0 ? Math.min(alert.activeAtMs, timeMs) : alert.activeAtMs + droppedMs;
    const shifted = droppedMs > droppedMsMax ? alert.previous : { ...alert, activeAtMs };
    const kept = stateOf(alert) === 'pending' ? shifted : alert;
    if (kept) alerts.set(key, kept);
  }
  active.alerts = alerts;
}

/**
 * Yields the rules that are due at each time, oldest first. The caller evaluates them before it asks for more. A rule
 * that doesn't advance isn't yielded again.
 */
export function* dueRules(
  rules: readonly ActiveRule[],
  scheduleOf: () => Schedule,
): Generator<{ dueMs: number; due: ActiveRule[] }> {
  for (let lastMs = -Infinity; ; ) {
    const schedule = scheduleOf();
    const idle = rules.filter(({ running }) => !running);
    const byTime = Map.groupBy(idle, (active) => nextDueMs(active, schedule));
    const timesMs = [...byTime.keys()].filter((timeMs) => timeMs > lastMs && timeMs <= schedule.latestMs);
    if (timesMs.length === 0) return;
    const dueMs = Math.min(...timesMs);
    const due = byTime.get(dueMs)!;
    const isOnTime = dueMs === schedule.latestMs && due.every((active) => active.dueMs === undefined);
    if (!isOnTime)
      for (const timeMs of timesMs) for (const active of byTime.get(timeMs)!) resumeAt(active, timeMs, schedule);
    yield { dueMs, due };
    lastMs = dueMs;
  }
}

/** Schedules a rule's next evaluation. Returns true if the rule was already late and is too slow to catch up. */
export function advance(active: ActiveRule, { latestMs, intervalMs }: Schedule, nowMs: number): boolean {
  const running = active.running!;
  const { timeMs, beganMs } = running;
  running.missed ||= Math.floor((nowMs - beganMs) / intervalMs);
  active.slowRuns = running.missed > 0 ? (active.slowRuns ?? 0) + 1 : 0;
  if (active.slowRuns >= slowRunsMax) active.dueMs = latestMs + intervalMs;
  else active.dueMs = timeMs < latestMs ? timeMs + intervalMs : undefined;
  return active.slowRuns >= slowRunsMax && beganMs - timeMs >= intervalMs;
}

/** Notes that a new interval has begun, if the rule is still running. */
export function noteMissed(active: ActiveRule, { latestMs, intervalMs }: Schedule): void {
  const { running } = active;
  if (!running || latestMs - running.beganMs < intervalMs) return;
  running.missed++;
  active.dueMs = running.timeMs;
  if (!active.error || active.lateSinceMs !== undefined) {
    active.lateSinceMs ??= latestMs;
    active.error = missedText(running.missed);
  }
}

/** The error of a rule that is too slow. */
export const missedText = (count: number): string =>
  `missed ${count} ${count === 1 ? 'evaluation' : 'evaluations'}, because the rule or one that it reads takes longer than the interval; make the query cheaper or raise the interval`;
