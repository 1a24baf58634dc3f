// Which alerts a receiver has to be told about, and the messages of each kind of receiver.
import { hash } from 'node:crypto';
import type { Labels } from '@signaldb/promql';
import { type Alert, stateOf } from '../evaluate/alerts.ts';
import type { Rule, RuleGroup, StringMap } from '../files/rule-group.ts';
import { pairsOf } from '../templates/alert-template.ts';
import { type ConsoleSite, queryLink } from './links.ts';

/** Alerts of one rule. */
export interface RuleAlerts {
  readonly rule: Rule;
  readonly alerts: readonly Alert[];
}

/** What all messages about a group have in common at one time. */
export interface Occasion extends ConsoleSite, Pick<RuleGroup, 'intervalMs' | 'queryOffsetMs'> {
  readonly nowMs: number;
  readonly externalLabels: Labels;
  /** The time after which a webhook is reminded of a firing alert. */
  readonly repeatMs: number;
}

/** The JSON body of a request, and the alerts that it reports. */
export interface Notification {
  readonly body: unknown;
  readonly alerts: readonly Alert[];
}

export type ReceiverKind = 'alertmanager' | 'webhook' | 'slack';

/** Alertmanager ends an alert by itself unless it is repeated. These are Prometheus' values. */
const resendMs = 60_000;
const validForResends = 4;
const alertmanagerBatchMax = 256;
const slackAlertsMax = 20;
const slackCharsMax = 1500;

function isDue(alert: Alert, receiver: { kind: ReceiverKind; id: string }, { nowMs, repeatMs }: Occasion): boolean {
  const state = stateOf(alert);
  const receipt = alert.receipts[receiver.id];
  if (state === 'pending') return false;
  if (receiver.kind === 'alertmanager')
    return receipt?.isResolved !== (state === 'resolved') || nowMs - receipt.atMs > resendMs;
  if (state === 'resolved') return receipt?.isResolved === false;
  // An earlier receipt is about a previous alert. Its end may have arrived although the request has failed.
  return !receipt || receipt.isResolved || receipt.atMs < alert.activeAtMs || nowMs - receipt.atMs >= repeatMs;
}

const iso = (timeMs: number) => new Date(timeMs).toISOString();

/** The alert in Alertmanager's API. No rule can set the tenant's label, so no tenant can end another one's alerts. */
function postable(rule: Rule, alert: Alert, occasion: Occasion) {
  const { nowMs, intervalMs, queryOffsetMs, externalLabels, tenant } = occasion;
  const startMs = alert.firedAtMs ?? alert.activeAtMs;
  const labels: Record<string, string> = Object.fromEntries([...pairsOf(externalLabels), ...pairsOf(alert.labels)]);
  if (tenant) labels.signaldb_tenant = tenant;
  else delete labels.signaldb_tenant;
  return {
    labels,
    annotations: alert.annotations,
    startsAt: iso(startMs),
    endsAt: iso(alert.resolvedAtMs ?? nowMs + validForResends * Math.max(intervalMs, resendMs)),
    generatorURL: queryLink(occasion, rule, startMs - queryOffsetMs),
  };
}

function toAlertmanager(due: readonly RuleAlerts[], occasion: Occasion): Notification[] {
  const all = due.flatMap(({ rule, alerts }) => alerts.map((alert) => ({ rule, alert })));
  return Array.from({ length: Math.ceil(all.length / alertmanagerBatchMax) }, (_, i) => {
    const part = all.slice(i * alertmanagerBatchMax, (i + 1) * alertmanagerBatchMax);
    return {
      body: part.map(({ rule, alert }) => postable(rule, alert, occasion)),
      alerts: part.map(({ alert }) => alert),
    };
  });
}

/** One message for each alert, as from an Alertmanager that groups by all labels. */
function toWebhook(rule: Rule, alert: Alert, occasion: Occasion): Notification {
  const status = stateOf(alert);
  const sent = postable(rule, alert, occasion);
  const pairs = Object.entries(sent.labels).sort(([a], [b]) => (a < b ? -1 : 1));
  const selector = `{${pairs.map(([name, value]) => `${name}=${JSON.stringify(value)}`).join(', ')}}`;
  const endsAt = status === 'resolved' ? sent.endsAt : '0001-01-01T00:00:00Z';
  const body = {
    version: '4',
    groupKey: `{}:${selector}`,
    truncatedAlerts: 0,
    status,
    receiver: 'signaldb',
    groupLabels: sent.labels,
    commonLabels: sent.labels,
    commonAnnotations: sent.annotations,
    externalURL: occasion.externalUrl,
    alerts: [{ status, ...sent, endsAt, fingerprint: hash('sha256', selector).slice(0, 16) }],
  };
  return { body, alerts: [alert] };
}

/** With these three characters escaped and formatting off, no value can become a mention, or a link that hides its address. */
const slackText = (text: string): string =>
  text.slice(0, slackCharsMax).toWellFormed().replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

function toSlack({ rule, alerts }: RuleAlerts, occasion: Occasion): Notification[] {
  return Array.from(Map.groupBy(alerts, stateOf), ([state, group]) => {
    const attachments = group.slice(0, slackAlertsMax).map((alert) => {
      const { labels, annotations, generatorURL } = postable(rule, alert, occasion);
      const { summary, description, ...others } = annotations;
      const lines = (map: StringMap) => Object.entries(map).map(([name, value]) => `${name}: ${value}`);
      const title = slackText(summary || rule.name);
      const text = slackText([description ?? [], lines(others), lines(labels).join(', ')].flat().join('\n'));
      const color = state === 'firing' ? 'danger' : 'good';
      return { color, fallback: title, title, title_link: generatorURL, text, mrkdwn_in: [] };
    });
    const more = group.length > slackAlertsMax ? ` (the first ${slackAlertsMax} are shown)` : '';
    const text = slackText(`[${state.toUpperCase()}:${group.length}] ${rule.name}${more}`);
    const plain = { mrkdwn: false, parse: 'none', link_names: false, unfurl_links: false, unfurl_media: false };
    return { body: { text, ...plain, attachments }, alerts: group };
  });
}

/** The messages that a receiver lacks, according to the receipts in the alerts. */
export function notificationsFor(
  receiver: { readonly kind: ReceiverKind; readonly id: string },
  rules: readonly RuleAlerts[],
  occasion: Occasion,
): Notification[] {
  const due = rules.map(({ rule, alerts }) => ({
    rule,
    alerts: alerts.filter((one) => isDue(one, receiver, occasion)),
  }));
  if (receiver.kind === 'alertmanager') return toAlertmanager(due, occasion);
  if (receiver.kind === 'slack') return due.flatMap((one) => toSlack(one, occasion));
  return due.flatMap(({ rule, alerts }) => alerts.map((alert) => toWebhook(rule, alert, occasion)));
}

/** Replaces the characters that Prometheus 2 and Alertmanager before 0.27 don't allow in the name of a label. */
export const classicName = (name: string): string => name.replace(/[^a-zA-Z0-9_]/g, '_').replace(/^(?=\d)/, '_');

/** The alerts in a message to Alertmanager that have other than classic names, with classic ones. */
export function withClassicNames(body: unknown): unknown[] {
  const rename = (map: StringMap) =>
    Object.fromEntries(Object.entries(map).map(([name, value]) => [classicName(name), value]));
  return (body as ReturnType<typeof postable>[])
    .filter(({ labels, annotations }) =>
      Object.keys({ ...labels, ...annotations }).some((name) => classicName(name) !== name),
    )
    .map((alert) => ({ ...alert, labels: rename(alert.labels), annotations: rename(alert.annotations) }));
}
