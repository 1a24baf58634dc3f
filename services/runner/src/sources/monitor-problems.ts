// Why the Collector's target allocator drops a ServiceMonitor, a PodMonitor, a Probe or a ScrapeConfig.
import type { KubernetesObject } from './kubernetes-api.ts';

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

/** Returns the cause and the remedy, if the monitor isn't scraped although its owner expects that. */
export function monitorProblem(
  { metadata, spec }: KubernetesObject,
  secretNamespaces: readonly string[],
): string | undefined {
  const { labels = {}, namespace } = metadata;
  // The chart has jobs of its own for the targets of kube-prometheus-stack.
  if (labels['signaldb/scrape'] === 'false' || labels.app?.startsWith('kube-prometheus-stack-')) return undefined;
  for (const [field, value] of fieldsOf(spec)) {
    if (fileFields.includes(field))
      return `It names a file in ${field}, which the scraper does not read. Use ${field === 'fileSDConfigs' ? 'staticConfigs' : 'a Secret'} instead.`;
    const { name, key } = value as { name?: unknown; key?: unknown };
    if (name && key && !secretNamespaces.includes(namespace))
      return 'It needs a Secret or a ConfigMap that the scraper may not read. Add its namespace to the chart’s collect.monitors.secretNamespaces.';
  }
  return undefined;
}
