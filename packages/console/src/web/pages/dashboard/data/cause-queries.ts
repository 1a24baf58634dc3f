import { FieldType } from '@grafana/data';
import type { Request } from '@signaldb/dashboards';
import { allLogs, literalPattern, quote } from '../../../model/queries.ts';
import type { Labels } from '../../../model/series.ts';
import type { Place } from './field-scope.ts';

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
const serviceLabels = ['service_name', 'resource.service.name', 'service', 'server', 'app', 'job'];

/** The labels to which a query gives one value. An aggregation drops them, but they still describe its series. */
function fixedLabels(query: string): Labels {
  const matchers = [...query.slice(0, 10_000).matchAll(/([\w.]{1,100})\s?=\s?(?:"([^"\\]+)"|~\s?"([\w/-]+)")/g)];
  const byName = [...Map.groupBy(matchers, ([, name]) => name!)].map(
    ([name, all]) => [name, new Set(all.map(([, , a, b]) => a ?? b))] as const,
  );
  return Object.fromEntries(byName.flatMap(([name, values]) => (values.size === 1 ? [[name, [...values][0]!]] : [])));
}

function labelsAt({ frame, field, rowIndex }: Place, requests: readonly Request[]): Labels {
  const own = requests.filter(({ query }) => query.refId === frame.refId);
  const strings = rowIndex === undefined ? [] : frame.fields.filter(({ type }) => type === FieldType.string);
  return {
    // A joined table belongs to all queries.
    ...fixedLabels((own.length > 0 ? own : requests).map(({ text }) => text).join('\n')),
    ...Object.fromEntries(strings.map(({ name, values }) => [name, values[rowIndex!]]).filter(([, value]) => value)),
    ...field.labels,
  };
}

/**
 * The queries for the pod and the service of a series or a row. They leave out lines and spans of another namespace,
 * cluster or environment, and keep those that name none.
 */
export function causeQueries(
  place: Place,
  requests: readonly Request[],
): { subject: string; logql: string; traceql: string }[] {
  const labels = labelsAt(place, requests);
  const firstOf = (names: readonly string[]) => names.map((name) => labels[name]).find(Boolean);
  const [pod, named] = [firstOf(podLabels), firstOf(serviceLabels)];
  // The job of a service is its namespace and its name.
  const service = named === labels.job ? named?.split('/').at(-1) : named;
  let [lineFilters, spanFilters] = ['', ''];
  for (const { attribute, labels: names } of surroundings) {
    const value = firstOf([...names, attribute]);
    if (!value) continue;
    lineFilters += names.map((name) => ` | ${name}=~${quote(`${literalPattern(String(value))}|`)}`).join('');
    spanFilters += ` && (${attribute} = ${quote(value)} || ${attribute} = nil)`;
  }
  const queries = (subject: string, lines: string, spans: string) => [
    { subject, logql: lines + lineFilters, traceql: `{ ${spans}${spanFilters} }` },
  ];
  return [
    ...(pod
      ? queries(
          `pod ${pod}`,
          `${allLogs} | k8s_pod_name=${quote(pod)} or pod=${quote(pod)}`,
          `resource.k8s.pod.name = ${quote(pod)}`,
        )
      : []),
    ...(service
      ? queries(service, `{service_name=${quote(service)}}`, `resource.service.name = ${quote(service)}`)
      : []),
  ];
}
