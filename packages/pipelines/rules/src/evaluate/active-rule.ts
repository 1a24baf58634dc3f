import { hash } from 'node:crypto';
import type { Rule } from '../files/rule-group.ts';
import { RuleEvaluator } from './rule-evaluator.ts';
import type { RuleState } from './rule-state.ts';
import type { Producer } from './write-batch.ts';

/** A rule with its state. */
export interface ActiveRule extends RuleState, Producer {
  evaluator: RuleEvaluator;
  /** Whether an earlier evaluator may have written series that `written` lacks. */
  hasUnknownSeries?: boolean;
  /** The time of the evaluation that is running, when it began, and how many later ones the rule has missed since. */
  running?: { readonly timeMs: number; readonly beganMs: number; missed: number } | undefined;
  /** How many evaluations in a row have taken longer than the interval. */
  slowRuns?: number;
  /** Since when the rule has been waiting for data. */
  waitingSinceMs?: number | undefined;
  /** Since when the rule has missed evaluations because it is slow. */
  lateSinceMs?: number | undefined;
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
  name: rule.name,
  queryHash: queryHashOf(rule),
  evaluator: new RuleEvaluator(rule),
  alerts: new Map(),
  written: new Map(),
});
