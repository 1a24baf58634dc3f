import type { RuleGroup } from '../files/rule-group.ts';
import { stateOf } from './alerts.ts';
import { failureRuleOf } from './failure-alert.ts';
import { RuleEvaluator } from './rule-evaluator.ts';
import type { GroupState } from './rule-state.ts';

/** A rule, and why its last evaluation has failed. */
export interface Evaluated {
  readonly evaluator: RuleEvaluator;
  readonly error?: string | undefined;
}

/** Whether a rule reads the metric of a recording rule that has failed, directly or through other recording rules. */
export function readsFailedRecording(reader: RuleEvaluator, rules: readonly Evaluated[]): boolean {
  const recordings = rules.filter(({ evaluator }) => evaluator.rule.type === 'recording');
  if (!recordings.some(({ error }) => error)) return false;
  const byMetric = Map.groupBy(recordings, ({ evaluator }) => evaluator.rule.name);
  // The loop also visits the metrics that it adds, each once.
  const metrics = new Set(reader.inputs);
  for (const metric of metrics) {
    for (const { evaluator, error } of byMetric.get(metric) ?? []) {
      if (error) return true;
      for (const input of evaluator.inputs) metrics.add(input);
    }
  }
  return false;
}

/**
 * The recording rules of a group that another runner evaluates, with the errors in its checkpoint. Those count once
 * `SignalDBRuleFailing` fires: a checkpoint is read late, and series outlast a shorter failure.
 */
export function recordingsOf(group: RuleGroup, { rules }: GroupState): Evaluated[] {
  const failures = rules.get(failureRuleOf(group).id)?.alerts.values() ?? [];
  const isFailing = [...failures].some((alert) => stateOf(alert) === 'firing');
  return group.rules
    .filter(({ type }) => type === 'recording')
    .map((rule) => ({ evaluator: new RuleEvaluator(rule), error: isFailing ? rules.get(rule.id)?.error : undefined }));
}
