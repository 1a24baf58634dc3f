// Finds the PrometheusRule objects that a server of the Prometheus operator evaluates. In doubt, it says that none
// does: a page that arrives twice is better than a missing one. https://prometheus-operator.dev/docs/api-reference/api/
import { z } from '@signaldb/runtime';
import type { KubernetesObject } from './kubernetes-api.ts';

type Labels = Readonly<Record<string, string>>;

const requirement = z.object({
  key: z.string(),
  operator: z.enum(['In', 'NotIn', 'Exists', 'DoesNotExist']),
  values: z.array(z.string()).nullish(),
});
const labelSelector = z.object({
  matchLabels: z.record(z.string(), z.string()).nullish(),
  matchExpressions: z.array(requirement).nullish(),
});
/** A Prometheus or a ThanosRuler. Without `ruleSelector` it has no rules, and without `status` no operator has started it. */
const serverJson = z.object({
  metadata: z.object({ namespace: z.string(), name: z.string() }),
  spec: z.object({ ruleSelector: labelSelector, ruleNamespaceSelector: labelSelector.nullish() }),
  status: z.object({
    availableReplicas: z.number().default(0),
    conditions: z.array(z.object({ type: z.string(), lastTransitionTime: z.string() })).default([]),
  }),
});
type Server = z.output<typeof serverJson>;

const statefulSetPrefixes = [
  ['Prometheus', 'prometheus-'],
  ['ThanosRuler', 'thanos-ruler-'],
] as const;
/** A server keeps its rules through a restart of this length. */
const restartMsMax = 120_000;

function meets({ key, operator, values }: z.output<typeof requirement>, labels: Labels): boolean {
  const exists = Object.hasOwn(labels, key);
  const isIn = exists && (values ?? []).includes(labels[key]!);
  return { In: isIn, NotIn: !isIn, Exists: exists, DoesNotExist: !exists }[operator];
}

const matches = ({ matchLabels, matchExpressions }: z.output<typeof labelSelector>, labels: Labels = {}): boolean =>
  Object.entries(matchLabels ?? {}).every(([name, value]) => labels[name] === value) &&
  (matchExpressions ?? []).every((each) => meets(each, labels));

/** Returns the server that an object describes, if it has rules, and is available or was so a moment ago. */
export function availableServer(object: KubernetesObject, nowMs: number): Server | undefined {
  const server = serverJson.safeParse(object).data;
  if (!server || object.metadata.deletionTimestamp) return undefined;
  const { availableReplicas, conditions } = server.status;
  const isRestarting = conditions.some(
    ({ type, lastTransitionTime }) => type === 'Available' && nowMs - Date.parse(lastTransitionTime) < restartMsMax,
  );
  return availableReplicas > 0 || isRestarting ? server : undefined;
}

/** Whether a server loads a PrometheusRule. Without a selector for namespaces, it reads only its own. */
export function selectsRule(
  { metadata, spec }: Server,
  rule: KubernetesObject,
  namespaceLabels: Labels | undefined,
): boolean {
  const isInScope = spec.ruleNamespaceSelector
    ? matches(spec.ruleNamespaceSelector, namespaceLabels)
    : metadata.namespace === rule.metadata.namespace;
  return isInScope && matches(spec.ruleSelector, rule.metadata.labels);
}

/** Returns a test of whether a running server evaluates a PrometheusRule. @throws Error if the Kubernetes API fails */
export async function findRuleEvaluators(kubeconfig: string | undefined): Promise<(rule: KubernetesObject) => boolean> {
  const { hasPods, listAll } = await import('./kubernetes-api.ts');
  const servers: Server[] = [];
  for (const [kind, prefix] of statefulSetPrefixes) {
    for (const object of await listAll(kind, kubeconfig)) {
      const server = availableServer(object, Date.now());
      const { namespace, name } = object.metadata;
      // If the operator was stopped first, the status stays as it was.
      if (server && (await hasPods({ namespace, name: prefix + name }, kubeconfig))) servers.push(server);
    }
  }
  const namespaces = servers.length > 0 ? await listAll('Namespace', kubeconfig) : [];
  const labels = new Map(namespaces.map(({ metadata }) => [metadata.name, metadata.labels]));
  return (rule) => servers.some((server) => selectsRule(server, rule, labels.get(rule.metadata.namespace)));
}
