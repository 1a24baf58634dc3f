// What happened around the start of an alert's fault, from all signals, in the order of time.

import {
  hostOf,
  namespaceOf,
  podOf,
  type Subject,
  subjectLabels,
  subjectQueries,
} from '../../model/alerts/subjects.ts';
import { literalPattern, matcher, quote } from '../../model/queries.ts';
import type { Labels } from '../../model/series.ts';
import { alertParams, loadFiringAlerts } from '../alerts.ts';
import { causeLeadMs, loadDeployments, namesService } from '../deployments.ts';
import { groupKey, loadExceptions } from '../exceptions/groups.ts';
import type { Period } from '../samples.ts';
import { loadVersions, versionStarts } from '../services.ts';
import { findLines, type Source } from '../source.ts';
import { distinctLines, fullMessage, subjectsOf } from './examples.ts';
import type { FoundAlert } from './find-alert.ts';
import { loadNewMessages } from './new-messages.ts';

/** A page of the console, with its parameters. */
export type PageLink = readonly [page: string, params: Parameters<Source['get']>[1]];

/** Something that may explain an alert. */
export interface AlertEvent {
  readonly kind: 'deployment' | 'version' | 'exception' | 'kubernetes' | 'message' | 'alert';
  readonly timeMs: number;
  /** The service or object that it concerns. */
  readonly of?: string | undefined;
  readonly text: string;
  readonly link?: PageLink;
}

const [eventsOfKindMax, eventsRead] = [4, 500];
/** The chart's Collector sends Kubernetes' events as the lines of this service. */
const eventService = 'kubernetes-events';

/** The time in which changes and events are looked for. */
export const aroundStart = ({ fromMs }: Period, nowMs: number): Period => ({
  fromMs: Math.max(0, fromMs - 2 * causeLeadMs),
  toMs: Math.min(nowMs, fromMs + causeLeadMs),
});

/** Opens a line among the others of a query. */
export const lineLink = (q: string, { timeMs, timeNs }: { timeMs: number; timeNs: string }): PageLink => [
  'logs',
  { q, line: timeNs, from: Math.floor(timeMs) - 300_000, to: Math.floor(timeMs) + 60_000 },
];

async function versionEvents(source: Source, service: string): Promise<AlertEvent[]> {
  return versionStarts(await loadVersions(source, service, 30)).map((start) => ({
    ...{ ...start, kind: 'version', of: service },
    link: ['service', { name: service, from: source.fromMs, to: source.toMs }],
  }));
}

/** The groups of exceptions that begin shortly before `startMs` or later, when the service has run without them. */
async function exceptionEvents(source: Source, service: string, startMs: number): Promise<AlertEvent[]> {
  const { groups, sample } = await loadExceptions(source, service, false);
  // A sample doesn't say when a group began.
  if (groups.length === 0 || sample.length > 0) return [];
  const runningSinceMs = (await loadVersions(source, service, 30)).at(-1)?.firstMs ?? Infinity;
  return groups
    .filter(({ type, firstMs }) => type && firstMs > Math.max(startMs - causeLeadMs, runningSinceMs + 60_000))
    .map((group) => ({
      ...{ kind: 'exception', timeMs: group.firstMs, of: service },
      text: [group.type, group.occurrences[0]?.message].filter(Boolean).join(': '),
      link: ['exceptions', { service, group: groupKey(group), from: source.fromMs, to: source.toMs }],
    }));
}

/**
 * The events of the objects that the labels name, and of those that are named after them, as a deployment's pods are. If
 * they have none, the warnings of the namespace or the cluster.
 */
async function kubernetesEvents(source: Source, labels: Labels, services: readonly string[]): Promise<AlertEvent[]> {
  const { persistentvolumeclaim, horizontalpodautoscaler, job_name: job } = labels;
  const names = [podOf(labels), hostOf(labels), persistentvolumeclaim, horizontalpodautoscaler, job, ...services];
  const objects = quote(names.flatMap((name) => (name ? `${literalPattern(name)}(-.+)?` : [])).join('|'));
  const namespace = namespaceOf(labels);
  // A node's events are in another namespace than its pods.
  const inNamespace = namespace ? ` | ${matcher('k8s_namespace_name', namespace)} or k8s_object_kind="Node"` : '';
  const events = `{${matcher('service_name', eventService)}}${inNamespace}`;
  let query = `${events} | k8s_object_name=~${objects} or k8s_pod_name=~${objects}`;
  let lines = names.some(Boolean) ? await findLines(source, query, eventsRead, 'forward') : [];
  if (lines.length === 0) {
    query = `${events} | detected_level="warn"`;
    lines = await findLines(source, query, eventsRead, 'forward');
  }
  lines.reverse();
  // A rollout makes many normal events, which would displace the warnings.
  const warnings = lines.filter((line) => line.labels.detected_level === 'warn');
  return distinctLines(warnings.length > 0 ? warnings : lines).map((line) => ({
    ...{ kind: 'kubernetes', timeMs: line.timeMs, of: line.labels.k8s_object_name, text: line.message },
    link: lineLink(query, line),
  }));
}

async function otherAlerts(source: Source, { labels }: FoundAlert): Promise<AlertEvent[]> {
  const others = (await loadFiringAlerts(source))
    .map((other) => ({ labels: other.labels, timeMs: Date.parse(other.activeAt) }))
    .filter(({ timeMs }) => timeMs >= source.fromMs && timeMs <= source.toMs);
  return [...Map.groupBy(others, (other) => other.labels.alertname!)]
    .filter(([name]) => name !== labels.alertname)
    .map(([text, alike]) => {
      const first = alike.at(-1)!;
      return { kind: 'alert', timeMs: first.timeMs, text, link: ['alert', alertParams(first.labels, first.timeMs)] };
    });
}

/**
 * The events of the source's range that are nearest to `startMs`. They concern what the alert names, and `suspect`, the
 * service that has changed most. `notes` say what is missing: one failed query doesn't hide the other events.
 */
export async function loadAlertEvents(source: Source, alert: FoundAlert, startMs: number, suspect?: string) {
  const subjects = subjectsOf(alert).slice(0, 2);
  if (suspect && suspect !== eventService && !subjects.some(({ service }) => service === suspect))
    subjects.push(...subjectQueries({ service_name: suspect }));
  const services = subjects.flatMap(({ service }) => service ?? []);
  const notes: string[] = [];
  const nearest = (what: string, loading: Promise<AlertEvent[]>) =>
    loading.then(
      (events) =>
        events.sort((a, b) => Math.abs(a.timeMs - startMs) - Math.abs(b.timeMs - startMs)).slice(0, eventsOfKindMax),
      (error: Error) => {
        notes.push(`${what} are missing: ${error.message}`);
        return [];
      },
    );
  const deployments = async (): Promise<AlertEvent[]> => {
    const all = await loadDeployments({ ...source, fromMs: startMs - 3_600_000 });
    const own = all.filter((one) => services.some((service) => namesService(one, service)));
    return (own.length > 0 ? own : all).map(({ timeMs, text, tags }) => ({
      kind: 'deployment',
      timeMs,
      text,
      of: tags.join(', '),
    }));
  };
  const messages = async ({ subject, logql }: Subject): Promise<AlertEvent[]> => {
    const { lines, note } = await loadNewMessages(source, logql, startMs);
    if (note) notes.push(`New log messages of ${subject} may be missing: ${note}`);
    return lines.map((line) => ({
      ...{ kind: 'message', timeMs: line.timeMs, of: line.labels.service_name, text: fullMessage(line) },
      link: lineLink(logql, line),
    }));
  };
  const labels = subjectLabels(alert.labels, alert.rule?.query ?? '');
  const found = await Promise.all([
    ...subjects.map((one) => nearest(`New log messages of ${one.subject}`, messages(one))),
    ...services.map((service) => nearest(`Versions of ${service}`, versionEvents(source, service))),
    ...services.map((service) => nearest(`New exceptions of ${service}`, exceptionEvents(source, service, startMs))),
    nearest('Deployments', deployments()),
    nearest("Kubernetes' events", kubernetesEvents(source, labels, services)),
    nearest('Other alerts', otherAlerts(source, alert)),
  ]);
  // A pod's lines are also its service's, and include its events.
  const unique = new Map(found.flat().map((event) => [`${event.timeMs} ${event.text}`, event]));
  return { events: [...unique.values()].sort((a, b) => a.timeMs - b.timeMs), notes };
}
