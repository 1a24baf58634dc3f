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
 * Gives a rule that is new in its group the alerts of its predecessor: the last evaluated rule with the same name,
 * labels and query. Without one, it gets those of all removed rules with the same name and labels. Returns whether
 * there was any.
 */
export function inherit(active: ActiveRule, neighbours: Neighbours): boolean {
  const { id, name } = active.evaluator.rule;
  const timeOf = ({ state }: Pick<Neighbour, 'state'>) => state.evaluatedAtMs ?? 0;
  const others = neighbours(name)
    .filter((other) => other.state !== active && timeOf(other) >= timeOf({ state: active }))
    .sort((a, b) => timeOf(a) - timeOf(b));
  const twin = others.findLast(({ state }) => state.queryHash === active.queryHash);
  const predecessors = twin ? [twin] : others.filter((other) => other.id === id && !other.rule);
  const last = predecessors.at(-1);
  if (!last) return false;
  Object.assign(active, { evaluatedAtMs: last.state.evaluatedAtMs, dueMs: last.state.dueMs });
  // A predecessor that still runs delivers its own alerts, so the two can't share receipts.
  active.alerts = last.rule
    ? structuredClone(last.state.alerts)
    : new Map(
        predecessors.flatMap(({ state }) => Array.from(state.alerts, ([key, one]) => [key, copyOf(one)] as const)),
      );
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
