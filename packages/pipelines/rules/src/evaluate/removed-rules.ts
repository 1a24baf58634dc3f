// A rule that leaves its group may be on its way to another one, or return in a moment. Its alerts wait for a grace
// period, in which nothing is sent. Only then is the rule gone for good.
import type { ActiveRule } from './active-rule.ts';
import { type Alert, awaitsDelivery, ended, stateOf } from './alerts.ts';
import type { Neighbour, Neighbours } from './neighbours.ts';
import { nameOf } from './neighbours.ts';

export interface RemovedRule {
  readonly active: ActiveRule;
  readonly graceEndsAtMs: number;
  /** Whether its alerts have ended. They remain until they are delivered. */
  isGone?: boolean;
}

const copyOf = (alert: Alert): Alert => ({
  ...alert,
  unsent: alert.unsent && [...alert.unsent],
  previous: alert.previous && copyOf(alert.previous),
});

/**
 * Gives a rule that is new in its group the alerts of its predecessor: the last evaluated rule with the same name and
 * labels that was removed, or that has the same query. Returns whether there is one.
 */
export function inherit(active: ActiveRule, neighbours: Neighbours): boolean {
  const { id, name, expr } = active.evaluator.rule;
  const timeOf = ({ state }: Pick<Neighbour, 'state'>) => state.evaluatedAtMs ?? 0;
  const [last] = neighbours(name)
    .filter((other) => other.id === id && other.state !== active && (other.rule?.expr ?? expr) === expr)
    .sort((a, b) => timeOf(b) - timeOf(a));
  if (!last || timeOf(last) < timeOf({ state: active })) return false;
  const { alerts, evaluatedAtMs, watermarkMs } = last.state;
  active.evaluatedAtMs = evaluatedAtMs;
  active.watermarkMs = watermarkMs;
  // A predecessor that still runs delivers its own alerts, so the two can't share receipts.
  active.alerts = last.rule ? structuredClone(alerts) : new Map(Array.from(alerts, ([key, one]) => [key, copyOf(one)]));
  return true;
}

/** Whether another rule is responsible for an alert. Of two removed rules, the later one is. */
function hasSuccessor(active: ActiveRule, key: string, alert: Alert, neighbours: Neighbours): boolean {
  return neighbours(nameOf(active)).some(({ state }) => {
    const other = state.alerts.get(key);
    if (!other || (state.removedAtMs ?? Infinity) <= active.removedAtMs!) return false;
    const reported = other.previous ?? other;
    return (
      stateOf(reported) !== 'pending' && (reported.resolvedAtMs ?? Infinity) > (alert.previous ?? alert).activeAtMs
    );
  });
}

/** Ends the alerts of a rule whose grace period is over. It forgets those that are delivered or have a successor. */
export function expire(
  removed: RemovedRule,
  { nowMs, neighbours, receiverIds }: { nowMs: number; neighbours: Neighbours; receiverIds: readonly string[] },
): void {
  const { active } = removed;
  const remaining = new Map<string, Alert>();
  for (const [key, alert] of active.alerts) {
    const end = hasSuccessor(active, key, alert, neighbours) ? undefined : ended(alert, nowMs);
    if (end && awaitsDelivery(end, receiverIds, nowMs)) remaining.set(key, end);
  }
  active.alerts = remaining;
  removed.isGone = true;
}
