import { hash } from 'node:crypto';
import type { Rule } from '../files/rule-group.ts';
import type { Alerts } from './alerts.ts';
import type { Progress } from './progress.ts';
import { RuleEvaluator } from './rule-evaluator.ts';
import type { RuleState } from './rule-state.ts';
import type { Producer } from './write-batch.ts';

/** Where a rule's second cursor began, its next time, and the alerts that it has found. */
export interface SecondCursor {
  readonly fromMs: number;
  dueMs: number;
  alerts: Alerts;
  isRunning?: boolean;
}

/** A rule with its state. */
export interface ActiveRule extends Omit<RuleState, keyof Progress>, Progress, Producer {
  evaluator: RuleEvaluator;
  /** Whether an earlier evaluator may have written series that `written` lacks. */
  hasUnknownSeries?: boolean;
  /** Whether its last query or write has failed. */
  hasFailed?: boolean;
  cursor?: SecondCursor | undefined;
  /** When the second cursor last went back for late rows. */
  reviewedAtMs?: number;
}

export const queryHashOf = ({ type, name, labels, expr }: Rule): string =>
  hash('sha256', JSON.stringify([type, name, Object.entries(labels).sort(), expr])).slice(0, 16);

/**
 * Takes each rule's earlier state out of `states`. The query decides first, because the ids of rules with the same
 * name and labels depend on their order. What remains has keys that are no rule's id.
 */
export function takeStates<State extends RuleState>(
  rules: readonly Rule[],
  states: Map<string, State>,
): (State | undefined)[] {
  const byQuery = Map.groupBy(states.keys(), (id) => states.get(id)!.queryHash);
  const take = (id = '') => {
    const state = states.get(id);
    states.delete(id);
    return state;
  };
  const twins = rules.map((rule) => take(byQuery.get(queryHashOf(rule))?.shift()));
  const taken = rules.map((rule, i) => twins[i] ?? take(rule.id));
  for (const { id } of rules) {
    const state = take(id);
    if (state) states.set(`${id}-${state.queryHash}`, state);
  }
  return taken;
}

export const activeRuleOf = (rule: Rule): ActiveRule => ({
  phase: 'current',
  name: rule.name,
  queryHash: queryHashOf(rule),
  evaluator: new RuleEvaluator(rule),
  alerts: new Map(),
  written: new Map(),
});
