// Runners report the Kubernetes objects that nothing acts on as figures of their heartbeats.

/** An object that has no effect. */
export interface IgnoredObject {
  readonly kind: string;
  /** `namespace/name`, or `*` for a remark about all objects of the kind. */
  readonly name: string;
  /** The tenant of its namespace. Empty for a remark. */
  readonly tenant: string;
  /** The cause and the remedy. */
  readonly reason: string;
}

interface Heartbeat {
  readonly healthy: boolean;
  readonly metrics: Readonly<Record<string, number>>;
}

const prefix = 'ignored_object.';

/** The figures for a heartbeat. Each object is encoded in a name, like the query of a URL. */
export const ignoredObjectFigures = (objects: readonly IgnoredObject[]): Record<string, number> =>
  Object.fromEntries(objects.map((object) => [prefix + new URLSearchParams({ ...object }), 1]));

/** The objects that any healthy service reports, each once. */
export function ignoredObjectsOf(heartbeats: readonly Heartbeat[]): IgnoredObject[] {
  const figures = heartbeats.flatMap(({ healthy, metrics }) => (healthy ? Object.keys(metrics) : []));
  return [...new Set(figures.filter((figure) => figure.startsWith(prefix)))].sort().map((figure) => {
    const {
      kind = '',
      name = '',
      tenant = '',
      reason = '',
    } = Object.fromEntries(new URLSearchParams(figure.slice(prefix.length)));
    return { kind, name, tenant, reason };
  });
}
