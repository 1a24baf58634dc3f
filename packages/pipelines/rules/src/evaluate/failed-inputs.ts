import type { RuleEvaluator } from './rule-evaluator.ts';

/** A rule, and why its last evaluation has failed. */
interface Evaluated {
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
