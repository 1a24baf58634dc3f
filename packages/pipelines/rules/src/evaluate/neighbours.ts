// What a rule knows about the other rules of its tenant, wherever they run.
import { labelValue, type Matcher, parseSelector, selectorsIn } from '@signaldb/promql';
import type { Rule } from '../files/rule-group.ts';
import { phaseAt } from './completeness.ts';
import { RuleEvaluator } from './rule-evaluator.ts';
import { allRulesOf, type GroupState, type RuleState } from './rule-state.ts';

export interface Neighbour {
  readonly id: string;
  /** Undefined if it was removed from its group. */
  readonly rule: Rule | undefined;
  readonly state: RuleState;
}

/** Finds the rules that have this name of a metric or an alert. */
export type Neighbours = (name: string) => readonly Neighbour[];

/** Checkpoints of release 0.3 have a rule's name only in its alerts. */
export const nameOf = ({ name, alerts }: RuleState): string =>
  name ?? labelValue(alerts.values().next().value?.labels ?? [], 'alertname');

export function neighboursIn(
  groups: Iterable<{ readonly rules: readonly Rule[]; readonly state: GroupState }>,
): Neighbours {
  const all = [...groups].flatMap(({ rules, state: groupState }) => {
    const byId = new Map(rules.map((rule) => [rule.id, rule]));
    return allRulesOf(groupState).map(([id, state]): Neighbour => ({ id, rule: byId.get(id), state }));
  });
  const byName = Map.groupBy(all, ({ rule, state }) => rule?.name ?? nameOf(state));
  return (name) => byName.get(name) ?? [];
}

const knownInputs = new WeakMap<Rule, readonly string[]>();

function inputsOf(rule: Rule | undefined): readonly string[] {
  if (rule?.type !== 'recording') return [];
  if (!knownInputs.has(rule)) knownInputs.set(rule, new RuleEvaluator(rule).inputs);
  return knownInputs.get(rule)!;
}

/** Whether a recording rule reads a metric, directly or through other recording rules. */
function dependsOn(rule: Rule | undefined, metric: string, neighbours: Neighbours): boolean {
  // The loop also visits the metrics that it adds, each once.
  const metrics = new Set(inputsOf(rule));
  for (const one of metrics)
    for (const other of neighbours(one)) for (const input of inputsOf(other.rule)) metrics.add(input);
  return metrics.has(metric);
}

/**
 * Whether the recorded series that a rule reads are complete at a time. A recording rule passes a gap in its inputs on
 * to its own readers, except around a cycle, where the gap would never end.
 */
export function hasCompleteInputs({ rule, inputs }: RuleEvaluator, timeMs: number, neighbours: Neighbours): boolean {
  const isCycle = (other: Neighbour) => rule.type === 'recording' && dependsOn(other.rule, rule.name, neighbours);
  return inputs.every((metric) =>
    neighbours(metric).every(
      (other) => phaseAt(other.state.output, timeMs) === 'complete' || isCycle(other) || !maySelect(rule, other.rule),
    ),
  );
}

const knownSelectors = new WeakMap<Rule, readonly (readonly Matcher[])[]>();

/** False if the fixed labels of a recording rule contradict each selector of the reader, as those of another SLO do. */
function maySelect(reader: Rule, recording: Rule | undefined): boolean {
  if (!recording) return true;
  if (!knownSelectors.has(reader))
    knownSelectors.set(
      reader,
      selectorsIn(reader.expr).map((text) => parseSelector(text)),
    );
  const fixed = new Map(Object.entries({ ...recording.labels, __name__: recording.name }));
  const allows = (matcher: Matcher) => !fixed.has(matcher.name) || matcher.matches(fixed.get(matcher.name)!);
  return knownSelectors.get(reader)!.some((matchers) => matchers.every(allows));
}
