// The state machine of alerts: pending, firing, resolved. It has no clock and no I/O.
// https://prometheus.io/docs/prometheus/latest/configuration/alerting_rules/
import type { Labels } from '@signaldb/promql';
import type { Rule, StringMap } from '../files/rule-group.ts';

/** A series or row for which a rule's condition holds. */
export interface Match {
  /** They identify the alert, and include `alertname`. */
  readonly labels: Labels;
  readonly annotations: StringMap;
  readonly value: number;
}

/** The last notification about an alert that a receiver has accepted. */
export interface Receipt {
  readonly atMs: number;
  readonly isResolved: boolean;
}

/** Times are Unix times in milliseconds. */
export interface Alert {
  readonly labels: Labels;
  annotations: StringMap;
  value: number;
  activeAtMs: number;
  firedAtMs?: number | undefined;
  resolvedAtMs?: number | undefined;
  /** The first evaluation without a match, while `keep_firing_for` runs. */
  keepFiringSinceMs?: number | undefined;
  /** By the id of the receiver. */
  readonly receipts: Record<string, Receipt>;
}

/** The alerts of one rule, by `keyOf` their labels. */
export type Alerts = Map<string, Alert>;

export const keyOf = (labels: Labels): string => JSON.stringify(labels);

export function stateOf({ firedAtMs, resolvedAtMs }: Pick<Alert, 'firedAtMs' | 'resolvedAtMs'>) {
  if (resolvedAtMs !== undefined) return 'resolved';
  return firedAtMs === undefined ? 'pending' : 'firing';
}

/** A resolved alert is kept for this long, so that a receiver that was unavailable still learns of its end. */
const resolvedKeptMs = 15 * 60_000;

/** Whether a receiver has been told that the alert fires, and not yet that it has ended. */
export const hasOpenReceipts = ({ receipts }: Alert): boolean =>
  Object.values(receipts).some(({ isResolved }) => !isResolved);

/** A copy that `advance` can change by itself. Receipts are shared. */
export const copyOfAlerts = (alerts: Alerts): Alerts =>
  new Map(Array.from(alerts, ([key, alert]) => [key, { ...alert }]));

/** One evaluation of a rule. */
export interface Step extends Pick<Rule, 'forMs' | 'keepFiringForMs'> {
  readonly timeMs: number;
  readonly matches: ReadonlyMap<string, Match>;
  /** Whether data may be missing because of a failure. An alert without a match then stays as it is. */
  readonly isDataInDoubt?: boolean;
}

/** Changes the alerts of a rule by the result of one evaluation. */
export function advance(alerts: Alerts, { timeMs, matches, forMs, keepFiringForMs, isDataInDoubt }: Step): void {
  for (const [key, match] of matches) {
    const known = alerts.get(key);
    if (known && stateOf(known) !== 'resolved')
      Object.assign(known, { value: match.value, annotations: match.annotations, keepFiringSinceMs: undefined });
    // A successor shares the receipts, because the end of the previous alert may be undelivered or still on its way.
    else alerts.set(key, { ...match, activeAtMs: timeMs, receipts: known?.receipts ?? {} });
  }
  for (const [key, alert] of alerts) {
    const state = stateOf(alert);
    if (matches.has(key)) {
      // A firing alert is pending again if `for` was raised.
      alert.firedAtMs = timeMs - alert.activeAtMs >= forMs ? (alert.firedAtMs ?? timeMs) : undefined;
    } else if (state === 'resolved') {
      if (timeMs - alert.resolvedAtMs! > resolvedKeptMs) alerts.delete(key);
    } else if (isDataInDoubt) continue;
    else if (state === 'pending' && !hasOpenReceipts(alert)) alerts.delete(key);
    else {
      if (keepFiringForMs > 0 && state === 'firing') alert.keepFiringSinceMs ??= timeMs;
      if (timeMs - (alert.keepFiringSinceMs ?? -Infinity) >= keepFiringForMs) alert.resolvedAtMs = timeMs;
    }
  }
}
