// A rule's second cursor, like the early and late triggers of stream processing. It fires alerts, but writes nothing
// and resolves nothing.
//
// While the rule waits, it runs ahead: the rows that have arrived may already prove a condition, as the last line of a
// crashed program does. When a sender returns after the rule has gone on, it goes back over that sender's backlog.
import { growsWithData, matchesMissingData, readsLastSamples } from '../files/missing-data.ts';
import { observeEveryMs, type Watermark } from '../watermark/signal-watermark.ts';
import type { ActiveRule, SecondCursor } from './active-rule.ts';
import { type Alert, nextAlerts } from './alerts.ts';
import { type Bounds, checkResultSize, type EvaluatedGroup, matchesOf } from './evaluation.ts';
import { chainOf } from './neighbours.ts';
import { isHeartbeat } from './own-alerts.ts';
import { nextTimeMs } from './own-series.ts';
import { type RuleStorage, UnavailableError } from './storage.ts';

interface Context extends Bounds {
  readonly owner: EvaluatedGroup;
  readonly storage: RuleStorage;
}

const reviewEveryMs = 20_000;

/** Fires the alerts that a rule's own evaluations would find late or never. Never rejects. */
export async function runSecondCursor(active: ActiveRule, context: Context, nowMs: number): Promise<void> {
  const { rule, signals } = active.evaluator;
  const { dueMs = Infinity, reviewedAtMs = 0, phase } = active;
  const { group } = context.owner;
  const isUnreviewed = ({ late }: Watermark): boolean =>
    late !== undefined && late.untilMs + observeEveryMs > reviewedAtMs && nowMs - reviewedAtMs >= reviewEveryMs;
  // A rule that is new or has changed hands doesn't look back.
  active.reviewedAtMs ??= nowMs;
  const watermark = signals
    .flatMap((signal) => context.watermarks?.of(signal) ?? [])
    .find((one) => (phase === 'waiting' ? one.stall : phase === 'current' && reviewedAtMs > 0 && isUnreviewed(one)));
  if (!watermark || rule.type !== 'alerting' || isHeartbeat(rule) || active.cursor?.isRunning) return;
  if (chainOf(rule, context.neighbours ?? (() => [])).length > 1) return;
  if (phase === 'waiting') {
    if (matchesMissingData(rule) || !growsWithData(rule)) return;
    if (active.cursor?.fromMs !== dueMs) active.cursor = { fromMs: dueMs, dueMs, alerts: active.alerts };
    // PromQL repeats the last sample of a silent sender, which must not count for `for`.
    const isProof = (timeMs: number): boolean => rule.language !== 'promql' || (rule.forMs === 0 && timeMs === dueMs);
    return advance(active, active.cursor, context, isProof);
  }
  if (matchesMissingData(rule) && !readsLastSamples(rule)) return;
  const fromMs = nextTimeMs(group, watermark.late!.sinceMs);
  active.reviewedAtMs = nowMs;
  active.cursor = { fromMs, dueMs: fromMs, alerts: new Map() };
  return advance(active, active.cursor, context, (timeMs) => timeMs < active.evaluatedAtMs!);
}

/** Whether a receiver has heard of an alert, or will, for this time or a later one. */
function covers(alert: Alert | undefined, timeMs: number): boolean {
  const { firedAtMs, resolvedAtMs = Infinity } = alert?.previous ?? alert ?? {};
  return firedAtMs !== undefined && resolvedAtMs >= timeMs;
}

async function advance(
  active: ActiveRule,
  cursor: SecondCursor,
  context: Context,
  mayRunAt: (timeMs: number) => boolean,
): Promise<void> {
  const { owner, storage } = context;
  const { rule } = active.evaluator;
  const { receiverIds = [] } = owner.options;
  const { intervalMs, queryOffsetMs } = owner.group;
  cursor.isRunning = true;
  try {
    for (; cursor.dueMs <= owner.schedule.latestMs; cursor.dueMs += intervalMs) {
      const timeMs = cursor.dueMs;
      if (!mayRunAt(timeMs)) return;
      const { language, expr, rangeMs } = rule;
      const samples = await storage.query({
        language,
        expr,
        rangeMs,
        timeMs: timeMs - queryOffsetMs,
        rowsUntilMs: timeMs,
      });
      checkResultSize(rule, samples.length, owner);
      const matches = await matchesOf(active, samples, { ...owner.options, timeMs }, storage);
      cursor.alerts = nextAlerts(cursor.alerts, { ...rule, timeMs, matches, isReplayed: true, receiverIds });
      const fired = [...cursor.alerts].filter(
        ([key, one]) => one.firedAtMs === timeMs && !covers(active.alerts.get(key), timeMs),
      );
      if (fired.length === 0) continue;
      active.alerts = new Map([...active.alerts, ...fired]);
      context.onResults?.();
    }
  } catch (error) {
    // The rule's own evaluations report errors. Like them, the cursor repeats a query that no querier has answered.
    if (!(error instanceof UnavailableError || context.signal?.aborted)) cursor.dueMs += intervalMs;
  } finally {
    cursor.isRunning = false;
  }
}
