// The ServiceMonitors, PodMonitors, Probes and ScrapeConfigs for which no `up` arrives. The chart's Collector sends a copy
// of each `up` with its monitor's name.
import { labelValue } from '@signaldb/promql';
import type { RuleStorage } from '@signaldb/rules';
import type { RunnerConfig } from '../config.ts';
import type { KubernetesObject } from './kubernetes-api.ts';

/** The time that a new monitor gets for its first scrape. */
const firstScrapeMs = 120_000;
const scrapedQuery = 'group by (signaldb_monitor) (last_over_time(signaldb_monitor_up[1h]))';
const exporterName = /^((prometheus-)?node-exporter|kube-state-metrics)$/;
/** The user chooses the keys of these maps. */
const freeMaps = ['labels', 'matchLabels', 'params', 'endpointParams'];
const fileFields = ['bearerTokenFile', 'caFile', 'certFile', 'keyFile', 'fileSDConfigs'];

/** All fields that have a value, at any depth. */
function* fieldsOf(value: unknown): Generator<[name: string, value: unknown]> {
  if (typeof value !== 'object' || value === null) return;
  for (const [name, inner] of Object.entries(value)) {
    if (!inner || inner.length === 0 || freeMaps.includes(name)) continue;
    yield [name, inner];
    yield* fieldsOf(inner);
  }
}

/** Whether it is excluded on purpose, or came with kube-prometheus-stack, for whose targets the chart has jobs. */
function isLeftOut({ metadata: { labels = {} } }: KubernetesObject, required: readonly string[]): boolean {
  if (labels['signaldb/scrape'] === 'false' || labels.app?.startsWith('kube-prometheus-stack-')) return true;
  const isOfStack = labels.release !== undefined && labels.release === labels['app.kubernetes.io/instance'];
  if (isOfStack && exporterName.test(labels['app.kubernetes.io/name'] ?? '')) return true;
  const pairs = Object.entries(labels).map((pair) => pair.join('='));
  return !required.every((pair) => pairs.includes(pair));
}

/** The most likely remedy for a monitor that isn't scraped. */
function remedyFor({ metadata, spec }: KubernetesObject, secretNamespaces: readonly string[]): string {
  for (const [field, value] of fieldsOf(spec)) {
    const { name, key } = value as { name?: unknown; key?: unknown };
    if (name && key && !secretNamespaces.includes(metadata.namespace))
      return 'It needs a Secret or a ConfigMap that the scraper may not read. Add its namespace to the chart’s collect.monitors.secretNamespaces.';
    if (field === 'scrapeClass')
      return 'Check that the chart’s collect.monitors.scrapeClasses has its class, and that it selects a target.';
  }
  return exporterName.test(metadata.labels?.['app.kubernetes.io/name'] ?? '')
    ? 'The chart runs this exporter too. If yours reports other series, give its pods the label signaldb/scrape=true.'
    : 'Check its selector, port and relabelings, and the log of the monitors’ Collector.';
}

/** Returns a function that gives the cause and the remedy, if a monitor isn't scraped although its owner expects that. */
export async function monitorProblems(
  kind: string,
  storage: Pick<RuleStorage, 'query'>,
  config: RunnerConfig,
): Promise<(monitor: KubernetesObject) => string | undefined> {
  const timeMs = Date.now();
  const samples = await storage.query({ language: 'promql', expr: scrapedQuery, timeMs, rangeMs: 0 });
  const scraped = new Set(samples.map(({ labels }) => labelValue(labels, 'signaldb_monitor')?.toLowerCase()));
  return (monitor) => {
    const { namespace, name, creationTimestamp = '' } = monitor.metadata;
    if (isLeftOut(monitor, config.kubernetesMonitorLabels)) return undefined;
    // Only the endpoint with the file is dropped, so `up` may arrive for the others.
    for (const [field] of fieldsOf(monitor.spec))
      if (fileFields.includes(field))
        return `It names a file in ${field}, which the scraper does not read. Use ${field === 'fileSDConfigs' ? 'staticConfigs' : 'a Secret'} instead.`;
    const isNew = timeMs - Date.parse(creationTimestamp) < firstScrapeMs;
    if (isNew || scraped.has(`${kind.toLowerCase()}/${namespace}/${name}`)) return undefined;
    return `No target of it was scraped in the last hour. ${remedyFor(monitor, config.kubernetesSecretNamespaces)}`;
  };
}
