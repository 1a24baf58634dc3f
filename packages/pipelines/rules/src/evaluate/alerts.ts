// The state machine of alerts: pending, firing, resolved. It is pure: an evaluation returns new alerts.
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
  /** Whether it was the first about the alert, and came well after the alert had fired. */
  readonly isLate?: boolean;
}

/** Times are Unix times in milliseconds. All versions of an alert share `receipts` and `unsent`, which deliveries change. */
export interface Alert {
  readonly labels: Labels;
  readonly annotations: StringMap;
  readonly value: number;
  /** Whether it has fired in an evaluation that was made up. */
  readonly isReplayed?: boolean;
  readonly activeAtMs: number;
  readonly firedAtMs?: number | undefined;
  readonly resolvedAtMs?: number | undefined;
  /** The first evaluation without a match, while `keep_firing_for` runs. */
  readonly keepFiringSinceMs?: number | undefined;
  /** The receipt of each receiver, keyed by the receiver's id. */
  readonly receipts: Record<string, Receipt>;
  /** The receivers that haven't yet accepted that it has fired. */
  readonly unsent?: string[] | undefined;
  /** While it is pending: the resolved alert with the same labels, which may still have to be delivered. */
  readonly previous?: Alert | undefined;
}

/** The alerts of one rule, by `keyOf` their labels. */
export type Alerts = ReadonlyMap<string, Alert>;

export const keyOf = (labels: Labels): string => JSON.stringify(labels);

export function stateOf({ firedAtMs, resolvedAtMs }: Pick<Alert, 'firedAtMs' | 'resolvedAtMs'>) {
  if (resolvedAtMs !== undefined) return 'resolved';
  return firedAtMs === undefined ? 'pending' : 'firing';
}

/** Alertmanager gets a resolved alert repeatedly for this long, as from Prometheus. */
export const resolvedKeptMs = 15 * 60_000;
/** A resolved alert waits this long for a receiver, unless its rule has too many alerts. */
const undeliveredKeptMs = 24 * 3_600_000;
const undeliveredMax = 20_000;

/** Whether one of the receivers hasn't been told that the alert has fired, or that it has ended. */
export const isUndelivered = ({ receipts, unsent }: Alert, receiverIds: readonly string[]): boolean =>
  receiverIds.some((id) => unsent?.includes(id) || receipts[id]?.isResolved === false);

/** Whether a resolved alert is still waiting for a receiver. */
export const awaitsDelivery = (alert: Alert, receiverIds: readonly string[], nowMs: number): boolean =>
  isUndelivered(alert, receiverIds) && nowMs - alert.resolvedAtMs! <= undeliveredKeptMs;

/** One evaluation of a rule. */
export interface Step extends Pick<Rule, 'forMs' | 'keepFiringForMs'> {
  readonly timeMs: number;
  readonly matches: ReadonlyMap<string, Match>;
  /** Whether a failure may have lost some of the query's data. */
  readonly isIncomplete?: boolean;
  /** Whether the evaluation is made up after its time. */
  readonly isReplayed?: boolean;
  readonly receiverIds?: readonly string[];
  /** The alerts when the query began. One that has fired since may stem from rows that the query hasn't seen, so it stays. */
  readonly beforeQuery?: Alerts;
}

function afterMatch(known: Alert | undefined, match: Match, step: Step): Alert {
  const { timeMs, forMs, isReplayed, receiverIds = [] } = step;
  const alert: Alert =
    known && stateOf(known) !== 'resolved'
      ? { ...known, ...match, keepFiringSinceMs: undefined }
      : { ...match, activeAtMs: timeMs, receipts: known?.receipts ?? {}, previous: known };
  if (stateOf(alert) === 'firing' || timeMs - alert.activeAtMs < forMs) return alert;
  return {
    ...alert,
    firedAtMs: timeMs,
    unsent: [...receiverIds],
    previous: undefined,
    ...(isReplayed && { isReplayed }),
  };
}

/** What remains of an alert that ends at once. */
export function ended(alert: Alert, timeMs: number): Alert | undefined {
  if (stateOf(alert) === 'pending') return alert.previous;
  return { ...alert, resolvedAtMs: alert.resolvedAtMs ?? timeMs };
}

function afterMiss(alert: Alert, { timeMs, keepFiringForMs, isIncomplete, isReplayed }: Step): Alert | undefined {
  // It has fired ahead of the watermark.
  if (isReplayed && timeMs < (alert.firedAtMs ?? 0)) return alert;
  if (isIncomplete && stateOf(alert) === 'firing') return alert;
  if (stateOf(alert) !== 'firing' || keepFiringForMs === 0) return ended(alert, timeMs);
  const kept = { ...alert, keepFiringSinceMs: alert.keepFiringSinceMs ?? timeMs };
  return timeMs - kept.keepFiringSinceMs < keepFiringForMs ? kept : ended(kept, timeMs);
}

/** The alerts of a rule after one evaluation. Only an evaluation of complete data resolves an alert. */
export function nextAlerts(alerts: Alerts, step: Step): Alerts {
  const { timeMs, matches, receiverIds = [], beforeQuery = alerts } = step;
  const next = new Map<string, Alert>();
  let excess = alerts.size - undeliveredMax;
  for (const [key, alert] of alerts) {
    const match = matches.get(key);
    const isOld = !match && timeMs - (alert.resolvedAtMs ?? timeMs) > resolvedKeptMs;
    if (isOld && (excess-- > 0 || !awaitsDelivery(alert, receiverIds, timeMs))) continue;
    const isNewer = !match && beforeQuery.get(key)?.firedAtMs !== alert.firedAtMs;
    const after = match ? afterMatch(alert, match, step) : isNewer ? alert : afterMiss(alert, step);
    if (after) next.set(key, after);
  }
  for (const [key, match] of matches) if (!alerts.has(key)) next.set(key, afterMatch(undefined, match, step));
  return next;
}
