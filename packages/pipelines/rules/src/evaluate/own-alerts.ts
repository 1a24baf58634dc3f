// The alerts that SignalDB raises by itself while the rules of a group fail, or those of a tenant wait.
import { labelsFrom } from '@signaldb/promql';
import { ownerLabel } from '@signaldb/query-kit/policy';
import type { Rule, RuleGroup } from '../files/rule-group.ts';
import type { Watermark } from '../watermark/signal-watermark.ts';
import type { ActiveRule } from './active-rule.ts';
import { keyOf, type Match } from './alerts.ts';

/** Stands for a rule that has alerts but no query. */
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
export const failureMsMin = ({ intervalMs }: RuleGroup): number => Math.min(3 * intervalMs, 60_000);

/** The rules that each group has in addition to its own. */
export const ownRulesOf = (group: RuleGroup): Rule[] => [
  { ...ruleOfHistory('SignalDBRuleFailing'), id: 'failure', forMs: failureMsMin(group) },
  { ...ruleOfHistory('SignalDBRulesWaiting'), id: 'waiting' },
];

export const isOwnRule = ({ evaluator }: ActiveRule): boolean => ['failure', 'waiting'].includes(evaluator.rule.id);

/** An alert with this name proves that rules run, so it isn't held while its rule waits or fails. */
export const isHeartbeat = ({ type, name }: Rule): boolean => type === 'alerting' && name === 'Watchdog';

/** The error of a rule that has waited for long begins with this. */
export const waitingText = 'the rule is waiting for its data';
/** The error of a rule whose owner was removed begins with this. */
export const ownerlessText = 'the rule is stopped, because the authentication file lacks its owner';
/** A rule that is only slow counts as failing after this time. */
const lateMsMax = 60_000;
/** A wait is a problem after this time. After an outage of SignalDB, senders first get time for a retry. */
export const quietWaitMsMax = 120_000;
const retryMsMax = 65_000;
const namesMax = 10;

/** Whether senders have been silent for so long that somebody should look. */
export const isLongStall = ({ stall }: Watermark, nowMs: number): boolean =>
  !!stall?.names.length && nowMs - stall.silentSinceMs > quietWaitMsMax && nowMs - stall.resumedMs > retryMsMax;

/** The alert about a stalled signal. It has no owner, because it names the senders of all teams. */
export function waitingMatch(signal: string, { names, silentSinceMs }: NonNullable<Watermark['stall']>): Match {
  const more = names.length > namesMax ? ' and others' : '';
  const annotations = {
    summary: `The rules on ${signal} are waiting for silent senders. Their alerts keep their last state.`,
    description: `Silent since ${new Date(silentSinceMs).toISOString()}: ${names.toSorted().slice(0, namesMax).join(', ')}${more}. Check them, the ingress and the routers.`,
  };
  return {
    labels: ['alertname', 'SignalDBRulesWaiting', 'severity', 'critical', 'signal', signal],
    annotations,
    value: names.length,
  };
}

/** One match if any rule of the group fails. */
export function failureMatches(
  rules: readonly ActiveRule[],
  { namespace, group, timeMs }: { readonly namespace: string; readonly group: RuleGroup; readonly timeMs: number },
): Map<string, Match> {
  const affected = rules.filter(
    ({ error, lateSinceMs = -Infinity }) =>
      error?.startsWith(waitingText) === false && timeMs - lateSinceMs >= lateMsMax,
  );
  const [first] = affected;
  if (!first) return new Map();
  // Nobody is on call for a team that was removed, so operators get that alert.
  const team = group.owner && !first.error?.startsWith(ownerlessText) && { [ownerLabel]: group.owner };
  const labels = labelsFrom(
    Object.entries({
      alertname: 'SignalDBRuleFailing',
      severity: 'critical',
      rule_namespace: namespace,
      rule_group: group.name,
      ...team,
    }),
  );
  const annotations = {
    summary: `SignalDB cannot evaluate ${affected.length} of the rules in the group ${group.name}. Their alerts keep their last state.`,
    description: `${first.evaluator.rule.name}: ${first.error}`,
  };
  return new Map([[keyOf(labels), { labels, annotations, value: affected.length }]]);
}
