// The names that Loki gives to attributes: https://grafana.com/docs/loki/latest/send-data/otel/

/** The instrumentation scope of pushed lines. It is stored in `scope_name`, so never change it. */
export const pushScope = 'signaldb/loki-push';

/** The `service_name` of lines that name no service. */
export const unknownService = 'unknown_service';

const kubernetesKinds = 'cluster namespace pod container replicaset deployment statefulset daemonset cronjob job';

/** The resource attributes of OTLP that are stream labels. All other attributes are structured metadata. */
export const streamAttributes: ReadonlySet<string> = new Set([
  'service.name',
  'service.namespace',
  'service.instance.id',
  'deployment.environment',
  'deployment.environment.name',
  'cloud.region',
  'cloud.availability_zone',
  'container.name',
  ...kubernetesKinds.split(' ').map((kind) => `k8s.${kind}.name`),
]);

/**
 * Compaction sorts a cluster's lines by the columns whose names begin with these, and then by time. So lines keep the
 * order of their request only if they are equal in them.
 */
export const streamOrder: readonly string[] = [
  'service_name',
  ...['namespace', 'container', 'pod'].flatMap((kind) => [`resource.k8s.${kind}.name`, `resource.${kind}`]),
];

/** The label of an attribute. Characters that LogQL can't have in a name become `_`, and no name begins with a digit. */
export function labelName(key: string): string {
  const name = /^\w*$/.test(key) ? key : key.replace(/[^a-zA-Z0-9]+/g, '_');
  return /^\d/.test(name) ? `key_${name}` : name;
}

/** The column of `logs` that says which fields weren't sent, but taken from the record's body or attributes. */
export const derivedColumn = 'derived_fields';

/** The bits of that column, by the names of these fields. */
export const derivedBits: ReadonlyMap<string, number> = new Map([
  ['severity_number', 1],
  ['trace_id', 2],
  ['span_id', 4],
]);
