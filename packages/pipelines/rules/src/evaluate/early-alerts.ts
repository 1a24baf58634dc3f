// While a rule waits for senders, the rows that have arrived may already prove its condition, as the last line of a
// crashed program does. A second cursor runs ahead of the watermark and fires such alerts, like an early trigger in
// stream processing. It writes nothing and resolves nothing.
import { growsWithData, matchesMissingData } from '../files/missing-data.ts';
import { observeEveryMs } from '../watermark/signal-watermark.ts';
import type { ActiveRule } from './active-rule.ts';
import { nextAlerts, stateOf } from './alerts.ts';
import { type Bounds, checkResultSize, type EvaluatedGroup, lookbackMs, matchesOf } from './evaluation.ts';
import { chainOf, type Neighbours } from './neighbours.ts';
import { isHeartbeat } from './own-alerts.ts';
import type { RuleQuery, RuleStorage } from './storage.ts';

/** A shorter lookback would miss the last scrape of most targets. */
const freshMsMin = 15_000;

/** How a rule is queried at a time after its watermark. `skip` or `wait` if the result would prove nothing. */
function earlyQuery(
  { evaluator, dueMs }: ActiveRule,
  timeMs: number,
  offsetMs: number,
  { watermarks }: Bounds,
): RuleQuery | 'skip' | 'wait' {
  const { language, expr, rangeMs, forMs } = evaluator.rule;
  const watermark = evaluator.signals.map((signal) => watermarks?.of(signal)).find((one) => one?.stall);
  if (!watermark) return 'wait';
  const query = { language, expr, rangeMs, timeMs: timeMs - offsetMs, rowsUntilMs: timeMs };
  // PromQL repeats the last sample of a silent sender, which must not count for `for`.
  if (growsWithData(evaluator.rule) && (language !== 'promql' || (forMs === 0 && timeMs === dueMs))) return query;
  if (timeMs > (watermark.minorityMs ?? 0)) return 'wait';
  // Only samples from after the beginning of the silence count.
  const freshMs = Math.floor(query.timeMs - watermark.timeMs - observeEveryMs);
  return freshMs < freshMsMin ? 'skip' : { ...query, lookbackMs: Math.min(freshMs, lookbackMs) };
}

/** Fires the alerts of a waiting rule that its missing data can't disprove. Never rejects. */
export async function fireEarly(
  active: ActiveRule,
  owner: EvaluatedGroup,
  storage: RuleStorage,
  bounds: Bounds & { readonly neighbours: Neighbours },
): Promise<void> {
  const { rule } = active.evaluator;
  const { dueMs } = active;
  if (active.phase !== 'waiting' || rule.type !== 'alerting' || isHeartbeat(rule) || active.early?.isRunning) return;
  if (matchesMissingData(rule) || chainOf(rule, bounds.neighbours).length > 1) return;
  if (!active.early || active.early.dueMs < dueMs!) active.early = { dueMs: dueMs!, alerts: active.alerts };
  const { early } = active;
  early.isRunning = true;
  try {
    for (; early.dueMs <= owner.schedule.latestMs; early.dueMs += owner.group.intervalMs) {
      const timeMs = early.dueMs;
      const query = earlyQuery(active, timeMs, owner.group.queryOffsetMs, bounds);
      if (query === 'wait') return;
      if (query === 'skip') continue;
      const samples = await storage.query(query);
      checkResultSize(rule, samples.length, owner);
      const matches = await matchesOf(active, samples, { ...owner.options, timeMs }, storage);
      if (active.running || active.dueMs !== dueMs) return;
      const receiverIds = owner.options.receiverIds ?? [];
      early.alerts = nextAlerts(early.alerts, {
        ...rule,
        timeMs,
        matches,
        isIncomplete: true,
        isReplayed: true,
        receiverIds,
      });
      const isFiring = (key: string): boolean => stateOf(active.alerts.get(key) ?? {}) === 'firing';
      const fired = [...early.alerts].filter(([key, { firedAtMs }]) => firedAtMs === timeMs && !isFiring(key));
      if (fired.length === 0) continue;
      active.alerts = new Map([...active.alerts, ...fired]);
      bounds.onResults?.();
    }
  } catch {
    // The rule's own evaluation of this time reports the error.
    early.dueMs += owner.group.intervalMs;
  } finally {
    early.isRunning = false;
  }
}
