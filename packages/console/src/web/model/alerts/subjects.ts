// From the labels of a series or an alert to the log lines and spans of the same pod, service, host or namespace.
import { allLogs, literalPattern, matcher, quote } from '../queries.ts';
import type { Labels } from '../series.ts';

/** Something that labels name, with the queries for its lines and spans. */
export interface Subject {
  /** Such as `pod cart-2`. */
  readonly subject: string;
  /** Set if it is a service. */
  readonly service?: string;
  readonly logql: string;
  readonly traceql: string;
}

/** The names of pods and services are unique only within these. */
const surroundings = [
  { attribute: 'resource.k8s.namespace.name', labels: ['k8s_namespace_name', 'namespace', 'kubernetes_namespace'] },
  // Exporters of databases use the label `cluster` for their own clusters.
  { attribute: 'resource.k8s.cluster.name', labels: ['k8s_cluster_name'] },
  { attribute: 'resource.service.namespace', labels: ['service_namespace'] },
  { attribute: 'resource.deployment.environment.name', labels: ['deployment_environment_name'] },
  { attribute: 'resource.deployment.environment', labels: ['deployment_environment'] },
];
const podLabels = ['k8s_pod_name', 'pod', 'pod_name', 'kubernetes_pod_name', 'resource.k8s.pod.name'];
const hostLabels = ['k8s_node_name', 'node', 'nodename', 'host_name', 'hostname', 'host', 'instance'];
const serviceLabels = ['service_name', 'resource.service.name', 'service', 'server', 'app', 'job'];

/** The labels to which a query gives one value. An aggregation drops them, but they still describe its series. */
export function fixedLabels(query: string): Labels {
  const matchers = [...query.slice(0, 10_000).matchAll(/([\w.]{1,100})\s?=\s?(?:"([^"\\]+)"|~\s?"([\w/-]+)")/g)];
  const byName = [...Map.groupBy(matchers, ([, name]) => name!)].map(
    ([name, all]) => [name, new Set(all.map(([, , a, b]) => a ?? b))] as const,
  );
  return Object.fromEntries(byName.flatMap(([name, values]) => (values.size === 1 ? [[name, [...values][0]!]] : [])));
}

const firstOf = (labels: Labels, names: readonly string[]) => names.map((name) => labels[name]).find(Boolean);

/** Senders have several names for the label of a pod. */
export const podOf = (labels: Labels): string | undefined => firstOf(labels, podLabels);

/** The node or host, without a port. */
export const hostOf = (labels: Labels): string | undefined => firstOf(labels, hostLabels)?.replace(/:\d+$/, '');

/** The namespace in Kubernetes. */
export const namespaceOf = (labels: Labels): string | undefined => firstOf(labels, surroundings[0]!.labels);

const linesWith = (names: readonly string[], value: string) =>
  `${allLogs} | ${names.map((name) => matcher(name, value)).join(' or ')}`;

/**
 * The pod and the service. Their queries leave out lines and spans of another namespace, cluster or environment, and keep
 * those that name none.
 */
export function subjectQueries(labels: Labels): Subject[] {
  const [pod, named] = [podOf(labels), firstOf(labels, serviceLabels)];
  // The job of a service is its namespace and its name.
  const service = named === labels.job ? named?.split('/').at(-1) : named;
  let [lineFilters, spanFilters] = ['', ''];
  for (const { attribute, labels: names } of surroundings) {
    const value = firstOf(labels, [...names, attribute]);
    if (!value) continue;
    lineFilters += names.map((name) => ` | ${name}=~${quote(`${literalPattern(String(value))}|`)}`).join('');
    spanFilters += ` && (${attribute} = ${quote(value)} || ${attribute} = nil)`;
  }
  const queries = (lines: string, spans: string) => ({
    logql: lines + lineFilters,
    traceql: `{ ${spans}${spanFilters} }`,
  });
  const subjects: Subject[] = [];
  if (pod)
    subjects.push({
      subject: `pod ${pod}`,
      ...queries(linesWith(['k8s_pod_name', 'pod'], pod), `resource.k8s.pod.name = ${quote(pod)}`),
    });
  if (service)
    subjects.push({
      subject: service,
      service,
      ...queries(`{service_name=${quote(service)}}`, `resource.service.name = ${quote(service)}`),
    });
  return subjects;
}

/** These exporters describe other things than themselves, unless an alert is about their scrape. */
const exporter = /kube-state-metrics|kubelet|cadvisor|node[-_]exporter/;

/** An alert's labels and those that its query fixes, with the names that log lines have. */
export function subjectLabels(alertLabels: Labels, query: string): Labels {
  const pairs = Object.entries({ ...fixedLabels(query), ...alertLabels })
    .map(([name, value]) => [name.replaceAll('.', '_').replace(/^(resource)?_(?!_)/, ''), value] as const)
    .filter(([, value]) => !exporter.test(value) || /\bup\b/.test(query));
  const labels = Object.fromEntries(pairs);
  // Collectors name a container's lines after its workload.
  const workload = firstOf(labels, [
    'deployment',
    'statefulset',
    'daemonset',
    'cronjob',
    'k8s_deployment_name',
    'sloth_service',
  ]);
  return workload ? { ...labels, service_name: workload } : labels;
}

/** The pod, the service, the host and the namespace, as far as the labels name them. */
export function alertSubjects(labels: Labels): Subject[] {
  const subjects = subjectQueries(labels);
  const [host, namespace] = [hostOf(labels), namespaceOf(labels)];
  if (host)
    subjects.push({
      subject: `host ${host}`,
      logql: linesWith(hostLabels, host),
      traceql: `{ resource.k8s.node.name = ${quote(host)} || resource.host.name = ${quote(host)} }`,
    });
  if (namespace)
    subjects.push({
      subject: `namespace ${namespace}`,
      logql: linesWith(surroundings[0]!.labels, namespace),
      traceql: `{ resource.k8s.namespace.name = ${quote(namespace)} }`,
    });
  return subjects;
}
