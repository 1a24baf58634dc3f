// The alert that SignalDB raises by itself while the rules of a group fail.
import { labelsFrom } from '@signaldb/promql';
import type { Rule, RuleGroup } from '../files/rule-group.ts';
import { keyOf, type Match } from './alerts.ts';

const name = 'SignalDBRuleFailing';
export const failureRuleId = 'failure';

/** Stands for a rule that has alerts but no query. Their links show their history. */
export const ruleOfHistory = (alertName: string): Rule => ({
  id: '',
  type: 'alerting',
  name: alertName,
  language: 'promql',
  expr: `ALERTS{alertname=${JSON.stringify(alertName.toWellFormed())}}`,
  rangeMs: 0,
  forMs: 0,
  keepFiringForMs: 0,
  labels: {},
  annotations: {},
});

/** A failure that ends within a minute, or within three short intervals, notifies nobody. */
export const failureRuleOf = ({ intervalMs }: RuleGroup): Rule => ({
  ...ruleOfHistory(name),
  id: failureRuleId,
  forMs: Math.min(3 * intervalMs, 60_000),
});

/** One match if any rule of the group has failed. */
export function failureMatches(
  { namespace, group }: { readonly namespace: string; readonly group: string },
  failures: readonly { readonly rule: string; readonly error: string }[],
): Map<string, Match> {
  const [first] = failures;
  if (!first) return new Map();
  const labels = labelsFrom(
    Object.entries({ alertname: name, severity: 'critical', rule_namespace: namespace, rule_group: group }),
  );
  const annotations = {
    summary: `SignalDB cannot evaluate ${failures.length} of the rules in the group ${group}. Their alerts keep their last state.`,
    description: `${first.rule}: ${first.error}`,
  };
  return new Map([[keyOf(labels), { labels, annotations, value: failures.length }]]);
}
