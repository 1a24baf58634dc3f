import type { Rule } from '../files/rule-group.ts';
import { RuleEvaluator } from './rule-evaluator.ts';
import type { RuleState } from './rule-state.ts';
import type { Producer } from './write-batch.ts';

/** A rule with its state. */
export interface ActiveRule extends RuleState, Producer {
  evaluator: RuleEvaluator;
  /** Whether an earlier evaluator may have written series that `written` lacks. */
  hasUnknownSeries?: boolean;
  /** The time of the evaluation that is running, and how many later ones it has made the rule miss. */
  running?: { readonly timeMs: number; missed: number } | undefined;
  /** Since when the rule has missed evaluations because it is slow. */
  lateSinceMs?: number | undefined;
}

export const activeRuleOf = (rule: Rule): ActiveRule => ({
  name: rule.name,
  evaluator: new RuleEvaluator(rule),
  alerts: new Map(),
  written: new Map(),
});
