// Which alerts a receiver has to be told about, and the messages of each kind of receiver.
import { hash } from 'node:crypto';
import type { Labels } from '@signaldb/promql';
import { ownerLabel } from '@signaldb/query-kit/policy';
import { type Alert, type Alerts, resolvedKeptMs, stateOf } from '../evaluate/alerts.ts';
import type { Rule, RuleGroup, StringMap } from '../files/rule-group.ts';
import { pairsOf } from '../templates/alert-template.ts';
import { alertLink, type ConsoleSite } from './links.ts';
import { slackAlertsMax, slackBody } from './slack.ts';

/** Alerts of one rule. */
export interface RuleAlerts {
  readonly rule: Rule;
  readonly alerts: Alerts;
}

/** What all messages about a group have in common at one time. */
export interface Occasion extends ConsoleSite, Pick<RuleGroup, 'intervalMs' | 'queryOffsetMs'> {
  readonly nowMs: number;
  readonly externalLabels: Labels;
  /** The time after which a webhook is reminded of a firing alert. */
  readonly repeatMs: number;
}

/** What a receiver has to be told about one alert. */
export interface DueAlert {
  readonly rule: Rule;
  /** `keyOf` its labels. */
  readonly key: string;
  readonly alert: Alert;
  readonly status: 'firing' | 'resolved';
}

export type ReceiverKind = 'alertmanager' | 'webhook' | 'slack';

/** How a receiver wants its messages. */
export interface MessageFormat {
  readonly kind: ReceiverKind;
  /** The most alerts in a message to a webhook. Default: 1. */
  readonly alertsPerMessage?: number | undefined;
  /** Whether a server other than Slack gets Slack's format. */
  readonly readsMarkdown?: boolean;
}

/** Alertmanager ends an alert by itself unless it is repeated. These are Prometheus' values. */
const resendMs = 60_000;
const validForResends = 4;
const lateMsMin = 15_000;
const alertmanagerBatchMax = 256;
/** Names the tenant of an alert at its receivers. Alerts of the default tenant don't have it. */
export const tenantLabel = 'signaldb_tenant';

interface Addressee {
  readonly kind: ReceiverKind;
  readonly id: string;
}

/** Whether a receiver has accepted that a firing alert fires. An earlier receipt is about a previous alert. */
export function isAccepted({ receipts, unsent, activeAtMs }: Alert, receiverId: string): boolean {
  const receipt = receipts[receiverId];
  return !unsent?.includes(receiverId) && receipt?.isResolved === false && receipt.atMs >= activeAtMs;
}

function dueStatus(alert: Alert, { kind, id }: Addressee, { nowMs, repeatMs }: Occasion) {
  const { resolvedAtMs } = alert;
  const receipt = alert.receipts[id];
  // This holds even if the alert has ended meanwhile. Its end follows.
  if (alert.unsent?.includes(id)) return 'firing';
  if (resolvedAtMs === undefined) {
    if (!receipt || !isAccepted(alert, id)) return 'firing';
    return nowMs - receipt.atMs >= (kind === 'alertmanager' ? resendMs : repeatMs) ? 'firing' : undefined;
  }
  if (kind !== 'alertmanager') return receipt?.isResolved === false ? 'resolved' : undefined;
  const isRecent = nowMs - resolvedAtMs <= resolvedKeptMs;
  if (!receipt) return isRecent ? 'resolved' : undefined;
  const isTime = nowMs - receipt.atMs >= resendMs;
  if (receipt.isResolved) return isRecent && isTime ? 'resolved' : undefined;
  // Alertmanager notifies nobody of an alert that ends within its group_wait, so a late alert has to last a while.
  return !receipt.isLate || isTime ? 'resolved' : undefined;
}

/** What a receiver lacks, according to the receipts in the alerts. */
export function dueAlerts(receiver: Addressee, rules: readonly RuleAlerts[], occasion: Occasion): DueAlert[] {
  const due: DueAlert[] = [];
  for (const { rule, alerts } of rules) {
    for (const [key, current] of alerts) {
      const alert = stateOf(current) === 'pending' ? current.previous : current;
      const status = alert && dueStatus(alert, receiver, occasion);
      if (status) due.push({ rule, key, alert, status });
    }
  }
  return due;
}

/** Notes in the alert that a receiver has accepted a message. */
export function recordDelivery({ alert, status }: DueAlert, receiverId: string, nowMs: number): void {
  const place = alert.unsent?.indexOf(receiverId) ?? -1;
  const isLate =
    place >= 0 && (alert.isReplayed || alert.resolvedAtMs !== undefined || nowMs - alert.firedAtMs! > lateMsMin);
  // The alert may be from a runner whose clock is ahead.
  alert.receipts[receiverId] = {
    atMs: Math.max(nowMs, alert.activeAtMs),
    isResolved: status === 'resolved',
    ...(isLate && { isLate }),
  };
  if (place >= 0) alert.unsent!.splice(place, 1);
}

/** Notes that a receiver isn't told of a firing alert. The alert stays due while it fires, as when its silence ends. */
export function withhold({ alert: { unsent = [] } }: DueAlert, receiverId: string): void {
  if (unsent.includes(receiverId)) unsent.splice(unsent.indexOf(receiverId), 1);
}

/** Divides alerts into messages. Each of `halvings` halves the most alerts in a message, which isolates a rejected one. */
export function messagesOf(
  { kind, alertsPerMessage = 1 }: MessageFormat,
  due: readonly DueAlert[],
  halvings = 0,
): DueAlert[][] {
  const split = (alerts: readonly DueAlert[], most: number): DueAlert[][] => {
    const size = Math.ceil(most / 2 ** Math.min(halvings, 30));
    return Array.from({ length: Math.ceil(alerts.length / size) }, (_, i) => alerts.slice(i * size, (i + 1) * size));
  };
  if (kind === 'alertmanager') return split(due, Math.min(alertmanagerBatchMax, due.length || 1));
  const alertsMax = kind === 'slack' ? Infinity : alertsPerMessage;
  if (alertsMax === 1) return split(due, 1);
  const groups = Map.groupBy(due, ({ rule, status }) => `${status} ${rule.id} ${rule.name}`);
  return [...groups.values()].flatMap((group) => split(group, Math.min(alertsMax, group.length)));
}

const iso = (timeMs: number) => new Date(timeMs).toISOString();

/** An alert's labels at its receivers. No rule can set the tenant's label, so no tenant can end another one's alerts. */
export function sentLabelsOf(
  alert: Alert,
  { externalLabels, tenant }: Pick<Occasion, 'externalLabels' | 'tenant'>,
): StringMap {
  const labels: Record<string, string> = Object.fromEntries([...pairsOf(externalLabels), ...pairsOf(alert.labels)]);
  if (tenant) labels[tenantLabel] = tenant;
  else delete labels[tenantLabel];
  return labels;
}

/** The alert in Alertmanager's API. */
function postable({ rule, alert, status }: DueAlert, occasion: Occasion) {
  const { nowMs, intervalMs } = occasion;
  const startMs = alert.firedAtMs ?? alert.activeAtMs;
  return {
    labels: sentLabelsOf(alert, occasion),
    annotations: alert.annotations,
    startsAt: iso(startMs),
    endsAt: iso(status === 'resolved' ? alert.resolvedAtMs! : nowMs + validForResends * Math.max(intervalMs, resendMs)),
    generatorURL: alertLink(occasion, rule.name, alert),
  };
}

function selectorOf(labels: StringMap): string {
  const pairs = Object.entries(labels).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${pairs.map(([name, value]) => `${name}=${JSON.stringify(value)}`).join(', ')}}`;
}

const commonTo = (maps: readonly StringMap[]): StringMap =>
  Object.fromEntries(Object.entries(maps[0]!).filter(([name, value]) => maps.every((map) => map[name] === value)));

/** As from an Alertmanager that groups by all labels, or by the alert's name if a message may have several alerts. */
function toWebhook(message: readonly DueAlert[], occasion: Occasion, isGrouped: boolean, hasOpenAlerts: () => boolean) {
  const { status } = message[0]!;
  const alerts = message.map((due) => {
    const sent = postable(due, occasion);
    const endsAt = status === 'resolved' ? sent.endsAt : '0001-01-01T00:00:00Z';
    return { status, ...sent, endsAt, fingerprint: hash('sha256', selectorOf(sent.labels)).slice(0, 16) };
  });
  const commonLabels = commonTo(alerts.map(({ labels }) => labels));
  const groupLabels = Object.fromEntries(
    Object.entries(commonLabels).filter(
      ([name]) => !isGrouped || ['alertname', tenantLabel, ownerLabel].includes(name),
    ),
  );
  return {
    version: '4',
    groupKey: `{}:${selectorOf(groupLabels)}`,
    truncatedAlerts: 0,
    status: isGrouped && hasOpenAlerts() ? 'firing' : status,
    receiver: 'signaldb',
    groupLabels,
    commonLabels,
    commonAnnotations: commonTo(alerts.map(({ annotations }) => annotations)),
    externalURL: occasion.externalUrl,
    alerts,
  };
}

/** The JSON body of one of `messagesOf`. `hasOpenAlerts` says whether the receiver has firing alerts of the same name. */
export function bodyOf(
  { kind, alertsPerMessage = 1, readsMarkdown }: MessageFormat,
  message: readonly DueAlert[],
  occasion: Occasion,
  hasOpenAlerts = (): boolean => false,
): unknown {
  if (kind === 'alertmanager') return message.map((due) => postable(due, occasion));
  if (kind === 'webhook') return toWebhook(message, occasion, alertsPerMessage > 1, hasOpenAlerts);
  const { rule, status } = message[0]!;
  const shown = message.slice(0, slackAlertsMax).map((due) => postable(due, occasion));
  return slackBody({ name: rule.name, status, count: message.length }, shown, readsMarkdown);
}

/** Replaces the characters that Prometheus 2 and Alertmanager before 0.27 don't allow in the name of a label. */
export const classicName = (name: string): string => name.replace(/[^a-zA-Z0-9_]/g, '_').replace(/^(?=\d)/, '_');

/** A new name that is taken, or is the tenant's label, gets a suffix that depends only on the original name. */
export function withClassicKeys(map: StringMap): StringMap {
  const entries = Object.entries(map);
  const uses = Map.groupBy(entries, ([name]) => classicName(name));
  const taken = new Set([tenantLabel, ownerLabel, ...Object.keys(map)]);
  return Object.fromEntries(
    entries.map(([name, value]) => {
      let classic = classicName(name);
      if (classic === name) return [name, value];
      const suffix = () => `_${hash('sha256', name).slice(0, 8)}`;
      if (uses.get(classic)!.length > 1) classic += suffix();
      while (taken.has(classic)) classic += suffix();
      taken.add(classic);
      return [classic, value];
    }),
  );
}

/** The alerts in a message to Alertmanager that have other than classic names, with classic ones. */
export function withClassicNames(body: unknown): unknown[] {
  return (body as ReturnType<typeof postable>[])
    .filter(({ labels, annotations }) =>
      Object.keys({ ...labels, ...annotations }).some((name) => classicName(name) !== name),
    )
    .map((alert) => ({
      ...alert,
      labels: withClassicKeys(alert.labels),
      annotations: withClassicKeys(alert.annotations),
    }));
}
