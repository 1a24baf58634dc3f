// Groups, rules and alerts in the JSON of Prometheus' API: https://prometheus.io/docs/prometheus/latest/querying/api/#rules
import { formatDecimal } from '@signaldb/promql';
import { type Alert, stateOf } from '../evaluate/alerts.ts';
import type { GroupState, RuleState } from '../evaluate/rule-state.ts';
import type { Rule, RuleGroup } from '../files/rule-group.ts';
import { pairsOf } from '../templates/alert-template.ts';

const timeJson = (timeMs: number | undefined) =>
  timeMs === undefined ? '0001-01-01T00:00:00Z' : new Date(timeMs).toISOString();

const valueJson = (value: number): string =>
  Number.isFinite(value) ? value.toExponential().replace(/(?<=e[-+])\d$/, '0$&') : formatDecimal(value);

const evaluationJson = ({ evaluatedAtMs, durationMs = 0 }: Omit<GroupState, 'rules'>) => ({
  evaluationTime: durationMs / 1000,
  lastEvaluation: timeJson(evaluatedAtMs),
});

export const labelsOf = ({ labels }: Alert): Record<string, string> => Object.fromEntries(pairsOf(labels));

const alertJson = (alert: Alert) => ({
  labels: labelsOf(alert),
  annotations: alert.annotations,
  state: stateOf(alert),
  activeAt: timeJson(alert.activeAtMs),
  ...(alert.keepFiringSinceMs !== undefined && { keepFiringSince: timeJson(alert.keepFiringSinceMs) }),
  value: valueJson(alert.value),
});

/** The pending and firing alerts of a rule. */
export const alertsJson = (state: RuleState | undefined) =>
  [...(state?.alerts.values() ?? [])].filter((alert) => stateOf(alert) !== 'resolved').map(alertJson);

interface RuleView {
  readonly hasAlerts: boolean;
  /** Whether the rule may have alerts that the caller doesn't see. It then never counts as inactive. */
  readonly isFiltered?: boolean;
  readonly isPaused?: boolean | undefined;
}

/** `language`, `range`, `waitingFor`, `isFiltered` and `isPaused` are SignalDB's own fields. */
export function ruleJson(rule: Rule, state: RuleState | undefined, { hasAlerts, isFiltered, isPaused }: RuleView) {
  const isEvaluated = state?.evaluatedAtMs !== undefined;
  const common = {
    type: rule.type,
    name: rule.name,
    query: rule.expr.trim(),
    language: rule.language,
    ...(rule.language === 'traceql' && { range: rule.rangeMs / 1000 }),
    labels: rule.labels,
    health: state?.error ? 'err' : isEvaluated ? 'ok' : 'unknown',
    ...(state?.error && { lastError: state.error }),
    ...(state?.waitingFor && { waitingFor: state.waitingFor }),
    ...evaluationJson(state ?? {}),
  };
  if (rule.type === 'recording') return common;
  const alerts = alertsJson(state);
  const worst = ['firing', 'pending'].find((wanted) => alerts.some((alert) => alert.state === wanted));
  return {
    ...common,
    state: worst ?? (isEvaluated && !isFiltered ? 'inactive' : 'unknown'),
    ...(isFiltered && { isFiltered }),
    ...(isPaused && { isPaused }),
    duration: rule.forMs / 1000,
    keepFiringFor: rule.keepFiringForMs / 1000,
    annotations: rule.annotations,
    alerts: hasAlerts ? alerts : [],
  };
}

/** A group without its file and its rules. */
export const groupJson = ({ name, intervalMs, limit }: RuleGroup, state: GroupState) => ({
  name,
  interval: intervalMs / 1000,
  limit,
  ...evaluationJson(state),
});
