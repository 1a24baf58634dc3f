// What a rule knows about the other rules of its tenant, wherever they run.
import { labelValue, type Matcher, parseSelector, selectorsIn } from '@signaldb/promql';
import type { Rule } from '../files/rule-group.ts';
import { RuleEvaluator } from './rule-evaluator.ts';
import { allRulesOf, type GroupState, type RuleState } from './rule-state.ts';
import type { Producer } from './write-batch.ts';

export interface Neighbour {
  readonly id: string;
  /** Undefined if it was removed from its group. */
  readonly rule: Rule | undefined;
  /** Its series are known only on its own runner. */
  readonly state: RuleState & Partial<Producer>;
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

const knownSources = new WeakMap<Rule, Pick<RuleEvaluator, 'inputs' | 'signals'>>();

/** The metrics that a rule names, and the signals that it reads. */
export function sourcesOf(rule: Rule): Pick<RuleEvaluator, 'inputs' | 'signals'> {
  if (!knownSources.has(rule)) {
    const { inputs, signals } = new RuleEvaluator(rule);
    knownSources.set(rule, { inputs, signals });
  }
  return knownSources.get(rule)!;
}

/** A rule, and the recording rules that it reads, directly or through others. */
export function chainOf(rule: Rule, neighbours: Neighbours): Rule[] {
  // The loop also visits the rules that it adds, each once.
  const chain = new Set([rule]);
  for (const reader of chain)
    for (const { rule: other } of sourcesOf(reader).inputs.flatMap((metric) => neighbours(metric)))
      if (other?.type === 'recording' && maySelect(reader, other)) chain.add(other);
  return [...chain];
}

/** Whether a rule reads a recording rule with some property. A cycle doesn't count, because it would wait for itself. */
export function hasInput(
  { rule, inputs }: RuleEvaluator,
  neighbours: Neighbours,
  test: (state: Neighbour['state']) => boolean,
): boolean {
  const isCycle = (other: Rule) =>
    rule.type === 'recording' && chainOf(other, neighbours).some((one) => sourcesOf(one).inputs.includes(rule.name));
  const isRead = (other: Rule | undefined) =>
    !other || (other.type === 'recording' && maySelect(rule, other) && !isCycle(other));
  return inputs.some((metric) => neighbours(metric).some((other) => test(other.state) && isRead(other.rule)));
}

const knownSelectors = new WeakMap<Rule, readonly (readonly Matcher[])[]>();

function selectorsOf(rule: Rule): readonly (readonly Matcher[])[] {
  if (!knownSelectors.has(rule))
    knownSelectors.set(
      rule,
      selectorsIn(rule.expr).map((text) => parseSelector(text)),
    );
  return knownSelectors.get(rule)!;
}

/** False if the fixed labels of a recording rule contradict each selector of the reader, as those of another SLO do. */
function maySelect(reader: Rule, recording: Rule): boolean {
  const fixed = new Map(Object.entries({ ...recording.labels, __name__: recording.name }));
  const allows = (matcher: Matcher) => !fixed.has(matcher.name) || matcher.matches(fixed.get(matcher.name)!);
  return selectorsOf(reader).some((matchers) => matchers.every(allows));
}

/** False if a recording rule's last series are known, and the reader selects none, as with those of another cluster. */
export function maySelectSeries(reader: Rule, { written }: Partial<Producer>): boolean {
  if (!written?.size) return true;
  return selectorsOf(reader).some((matchers) =>
    [...written.values()].some((labels) =>
      matchers.every((matcher) => matcher.matches(labelValue(labels, matcher.name))),
    ),
  );
}
