import type { SchemaOverview } from '@signaldb/cluster';
import type { Metrics } from '@signaldb/runtime';
import { newestVersions } from './schema-overview.ts';
import type { SchemaRegistry } from './schema-registry.ts';

/** Limits the series of each gauge, because users name the event types and services. */
const seriesMax = 1000;

/** The registry that a process serves now. A replicated control plane creates one each time that it becomes leader. */
const served = new WeakMap<Metrics, { registry: SchemaRegistry | undefined }>();

/** Shows the versions, connections and refusals of a registry on `/metrics`, until it is closed. */
export function schemaMetrics(metrics: Metrics, registry: SchemaRegistry): { close(): void } {
  const current = served.get(metrics) ?? defineMetrics(metrics);
  current.registry = registry;
  return {
    close() {
      if (current.registry === registry) current.registry = undefined;
    },
  };
}

function defineMetrics(metrics: Metrics): { registry: SchemaRegistry | undefined } {
  const current: { registry: SchemaRegistry | undefined } = { registry: undefined };
  served.set(metrics, current);
  const overview = async (): Promise<SchemaOverview> =>
    current.registry?.overview() ?? { versions: [], connections: [] };
  metrics.gauge({
    name: 'signaldb_flowctl_schema_version',
    help: 'The newest version of an event type’s schema',
    labels: ['event_type'],
    async collect(gauge) {
      const newest = newestVersions(await overview());
      gauge.reset();
      for (const { eventType, version } of newest.slice(0, seriesMax)) gauge.set({ event_type: eventType }, version);
    },
  });
  metrics.gauge({
    name: 'signaldb_flowctl_schemas_compatible',
    help: 'Whether a service can read the data of a service that sends its event types (1) or not (0)',
    labels: ['sender', 'reader'],
    async collect(gauge) {
      const problemsFirst = (await overview()).connections.toSorted((a, b) => b.problem.length - a.problem.length);
      gauge.reset();
      for (const { senderId: sender, readerId: reader, problem } of problemsFirst.slice(0, seriesMax))
        gauge.set({ sender, reader }, Number(problem === ''));
    },
  });
  metrics.counter({
    name: 'signaldb_flowctl_schema_refusals_total',
    help: 'Registrations of schemas and services that were rejected as incompatible',
    total: () => current.registry?.refusals ?? 0,
  });
  return current;
}
