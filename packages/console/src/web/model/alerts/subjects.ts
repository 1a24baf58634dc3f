// From the labels of a series or an alert to the log lines and spans of the same pod, service, host or namespace.
import { parseSearch } from '@signaldb/logql/search';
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
  const withoutHints = query.slice(0, 10_000).replace(/\bwith\s?\([^()]{0,200}\)\s*$/, '');
  const matchers = [...withoutHints.matchAll(/([\w.]{1,100})\s?=\s?(?:"([^"\\]+)"|~\s?"([\w/-]+)")/g)];
  const byName = [...Map.groupBy(matchers, ([, name]) => name!)].map(
    ([name, all]) => [name, new Set(all.map(([, , a, b]) => a ?? b))] as const,
  );
  return Object.fromEntries(byName.flatMap(([name, values]) => (values.size === 1 ? [[name, [...values][0]!]] : [])));
}

const string = String.raw`"(?:\\["\\nrt]|[^"\\\p{Cc}])*"`;
const serviceOrSearch = new RegExp(
  String.raw`(?<![\w.])(?:resource\.service\.name|service_name)\s*=\s*(${string})|\|\s*search\s*(?:(${string})|\x60([^\x60]*)\x60)`,
  'gu',
);

/** The services that a log search requires, as in `service:web level:error`. */
function searchedServices(text: string): string[] {
  const search = parseSearch(text);
  return (search.type === 'and' ? search.parts : [search]).flatMap((part) => {
    const field = part.type === 'term' ? part.field : undefined;
    return field && /^service([._]name)?(:|==)[^*]+$/.test(field.name + field.operator + field.value)
      ? field.value
      : [];
  });
}

/** The service that a query selects by its name, if it selects exactly one. */
export function fixedService(query: string): string | undefined {
  const names = [...query.slice(0, 10_000).matchAll(serviceOrSearch)].flatMap(([, name, search, raw]): string[] =>
    name ? [JSON.parse(name)] : searchedServices(search ? JSON.parse(search) : raw),
  );
  return new Set(names).size === 1 ? names[0] : undefined;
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
  const service = fixedService(query);
  const pairs = Object.entries({ ...fixedLabels(query), ...(service && { service_name: service }), ...alertLabels })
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

const notOfRequests = new Set([
  ...[podLabels, hostLabels, serviceLabels, surroundings.flatMap(({ labels }) => labels)].flat(),
  ...['alertname', 'severity', 'signaldb_team', 'objective', 'le', 'quantile', 'p', '__name__'],
]);

/** In a ratio such as `x{code="200"} / x{…}`, a label of one side doesn't describe the requests that are at fault. */
function isOfAllSelectors(query: string, name: string): boolean {
  const selectors = query.slice(0, 10_000).match(/\{[^{}]*\}/g) ?? [];
  const having = selectors.filter((selector) => name in subjectLabels({}, selector));
  return having.length === 0 || having.length === selectors.length;
}

/** Those of `subjectLabels` that may say which requests an alert is about, such as `http_route`. */
export function requestLabels(alertLabels: Labels, query: string): [name: string, value: string][] {
  const own = subjectLabels(alertLabels, '');
  return Object.entries(subjectLabels(alertLabels, query)).filter(([name, value]) => {
    const isSuccess = /code|status/.test(name) && /^[23]\d\d$/.test(value);
    return value !== '' && !notOfRequests.has(name) && (name in own || (!isSuccess && isOfAllSelectors(query, name)));
  });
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
