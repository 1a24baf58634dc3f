import { permissions } from '@signaldb/pipeline';
import { advertisedHost, defineConfig, host, path, port, z } from '@signaldb/runtime';

/** The runner's own settings. */
export const runnerConfig = defineConfig({
  enabled: z
    .boolean()
    .default(true)
    .describe(
      'Whether pipelines and rules run, and dashboards are loaded from files and ConfigMaps. If not, they are kept, and continue when it is set again',
    ),
  host: host().describe('Address that the runner listens on'),
  flightPort: port().default(8818).describe('Arrow Flight, for routers. The single process does not open it'),
  advertisedHost: advertisedHost(),
  files: z
    .array(path())
    .default([])
    .describe(
      'The operator’s own pipelines: YAML files, or directories of them. They are read at the start, and have all permissions',
    ),
  allow: z
    .array(z.enum(permissions))
    .default([])
    .describe('What pipelines that are sent over the network may use: commands, images, files, network'),
  kubernetesChecks: z
    .array(z.enum(['AlertmanagerConfig', 'PodMonitor', 'Probe', 'PrometheusRule', 'ScrapeConfig', 'ServiceMonitor']))
    .default([])
    .describe(
      'Kinds of Kubernetes objects, such as ServiceMonitor, of which `status` lists those that nothing acts on',
    ),
  kubernetesMonitorLabels: z
    .array(z.string())
    .default([])
    .describe('For these checks: the labels by which the scraper selects monitors, each as `name=value`'),
  kubernetesSecretNamespaces: z
    .array(z.string())
    .default([])
    .describe('For these checks: the namespaces in which the scraper can read the Secrets and ConfigMaps of monitors'),
  spanMetrics: z
    .boolean()
    .default(false)
    .describe('Whether span metrics and the service graph are derived from the traces of every tenant'),
});

export type RunnerConfig = z.output<typeof runnerConfig>;
