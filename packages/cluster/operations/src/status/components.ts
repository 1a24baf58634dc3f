import type { ArrowFigures } from '@signaldb/cluster';
import type { ServiceEntry, ServiceStatus } from '@signaldb/protocol';

/** A healthy service or pipeline step that reports the metrics of Arrow data. */
export interface ComponentSummary {
  /** The id of a service, or the name of a step that shares its service's heartbeat. */
  readonly name: string;
  /** Empty for a user's component without a role. */
  readonly role: string;
  /** As of its last heartbeat. A user's component may report only some. */
  readonly figures: Readonly<Partial<ArrowFigures>>;
}

const isFigure = (name: string): boolean => name.startsWith('arrow_') || otherFigures.includes(name);
const otherFigures: readonly string[] = [
  'processing_time_ms',
  'blocked_ratio',
  'usual_rows_per_second',
  'recent_compatibility_failures',
  'recent_processing_errors',
  'memory_limit_bytes',
] satisfies (keyof ArrowFigures)[];

/** Finds the components in heartbeats. A heartbeat has the figures of its service, and those of steps as `<figure>.<step>`. */
export function componentsOf(
  services: readonly ServiceEntry[],
  statuses: readonly ServiceStatus[],
): ComponentSummary[] {
  const roles = new Map(services.map(({ serviceId, role }) => [serviceId, role]));
  return statuses
    .filter(({ healthy }) => healthy)
    .flatMap(({ serviceId, metrics }) => {
      const entries = Object.entries(metrics).flatMap(([key, value]) => {
        const figure = key.split('.', 1)[0]!;
        const name = key.slice(figure.length + 1) || serviceId;
        return isFigure(figure) && Number.isFinite(value) ? [{ name, figure, value }] : [];
      });
      return [...Map.groupBy(entries, ({ name }) => name)].map(([name, own]) => ({
        name,
        role: name === serviceId ? (roles.get(serviceId) ?? '') : 'step',
        figures: Object.fromEntries(own.map(({ figure, value }) => [figure, value])),
      }));
    });
}
