// The queries of dashboards, alerts and Grafana's editor. Each round has other pods, namespaces, jobs, metrics or times.
import { Cluster, intervalMs } from './cluster.ts';
import { routes } from './families.ts';
import { type StreamOptions, startOf } from './stream.ts';

export interface Query {
  readonly kind: string;
  /** The path after `/api/v1/`, with its parameters. */
  readonly request: string;
}

const pointsMax = 240;
const request = (path: string, parameters: Record<string, string | number>): string =>
  `${path}?${new URLSearchParams(Object.entries(parameters).map(([name, value]): [string, string] => [name, String(value)]))}`;

export const heaviestKind = 'p99 of all jobs';

/**
 * The queries of one round. Their results depend on the stream's end only by their timestamps.
 * @param later how many rounds of samples have followed the stream. The queries' times move by as many
 */
export function queriesOf(stream: StreamOptions, round: number, later = 0): Query[] {
  const cluster = new Cluster(stream.pods);
  let picked = 0;
  /** Each query has another pod, so that none finds what an earlier one has read. */
  const pick = () => {
    const slot = (1237 * ++picked + 571 * round) % stream.pods;
    return cluster.namesOf(slot, cluster.generationAt(slot, stream.rounds + later - 1));
  };
  const oneOf = (...texts: string[]) => texts[round % texts.length]!;
  const [first, last] = [startOf(stream), stream.endMs].map((ms) => (ms + later * intervalMs) / 1000) as [
    number,
    number,
  ];
  // The steps of two rounds never coincide.
  const earlier = (seconds: number) => (1000 * (seconds - ((7 * round) % 30)) - Math.floor(round / 30)) / 1000;
  const end = earlier(last);
  const step = (Math.ceil(stream.rounds / pointsMax) * intervalMs) / 1000;
  const window = `${Math.max(120, step + 30)}s`;
  const instant = (query: string) => request('query', { query, time: end });
  const range = (query: string) => request('query_range', { query, start: earlier(first + step), end, step });
  // Prometheus applies the times of a list only roughly, so lists cover the whole stream.
  const list = (path: string, match?: string) =>
    request(path, { start: first - round, end: last, ...(match && { 'match[]': match }) });
  const cpu = `container_cpu_${oneOf('usage', 'user', 'system')}_seconds_total`;
  const memory = `container_memory_${oneOf('working_set_bytes', 'rss', 'usage_bytes')}`;
  const p99 = (by: string, matchers: string) =>
    `histogram_quantile(0.99, sum by (${by}, le) (rate(http_request_duration_seconds_bucket{${matchers}}[${window}])))`;
  const errorRatio = (by: string, matcher: string) =>
    `sum by (${by}) (rate(http_requests_total{${matcher},code=~"5.."}[${window}])) / sum by (${by}) (rate(http_requests_total{${matcher}}[${window}]))`;
  const usageOfLimit = (matcher: string) =>
    `${memory}{${matcher}} / on (namespace, pod, container) kube_pod_container_resource_limits{${matcher},resource="memory"}`;
  const requests = {
    "one pod's memory, over the range": range(`sum by (container) (${memory}{pod="${pick().pod}"})`),
    "a namespace's CPU by pod": range(`sum by (pod) (rate(${cpu}{namespace="${pick().namespace}"}[${window}]))`),
    "one job's p99 by route": range(p99('route', `job="${pick().job}"`)),
    '`up == 0`': instant('up == 0'),
    "the cluster's CPU by node, with a join": range(
      `sum by (node) (sum by (namespace, pod) (rate(${cpu}[${window}])) * on (namespace, pod) group_left (node) max by (namespace, pod, node) (kube_pod_info))`,
    ),
    [heaviestKind]: range(p99('job', '')),
    'values of `namespace`': list('label/namespace/values'),
    "one job's share of errors by route": range(errorRatio('route', `job="${pick().job}"`)),
    "a namespace's memory against its limits": instant(usageOfLimit(`namespace="${pick().namespace}"`)),
    "a node's traffic by pod": range(
      `sum by (pod) (irate(container_network_receive_bytes_total{node="${pick().node}"}[${window}]))`,
    ),
    'pods by a prefix': range(`max by (pod) (go_goroutines{pod=~"${pick().job}-.*"})`),
    'a list of namespaces, with negations': range(
      `sum by (namespace, code) (increase(http_requests_total{namespace=~"${pick().namespace}|${pick().namespace}",route!~"/health.*",code!="200"}[${window}]))`,
    ),
    'a pattern within a long label': instant(
      `sum by (namespace) (${memory}{id=~".*-pod${oneOf('a', '3', 'e')}.*",image!=""})`,
    ),
    'all series of a pod, without a name': instant(`{pod="${pick().pod}"}`),
    "a namespace's series by name": instant(`count by (__name__) ({namespace="${pick().namespace}"})`),
    'a pattern of names': instant(`count by (__name__) ({__name__=~"${oneOf('go', 'process', 'container_spec')}_.+"})`),
    '`count by` of all pods': instant(
      `count by (namespace) (kube_pod_status_${oneOf('phase', 'ready', 'qos_class')} == 1)`,
    ),
    '`absent`': instant(`absent(up{job="${pick().job}"}) or absent(up{job="retired-${round}"})`),
    'restarts of all pods, with `unless`': instant(
      `increase(kube_pod_container_status_restarts_total[10m]) > 0 unless on (namespace, pod) up == 0`,
    ),
    'a subquery': instant(
      `max_over_time(sum by (job) (rate(http_requests_total{namespace="${pick().namespace}"}[2m]))[10m:30s])`,
    ),
    '`topk` of all pods': instant(`topk(10, sum by (namespace, pod) (rate(${cpu}[5m])))`),
    'one route of all jobs, with an offset': instant(
      `sum by (job) (rate(http_request_duration_seconds_sum{route="${oneOf(...routes)}"}[2m] offset 1m))`,
    ),
    '`quantile_over_time` of a namespace': instant(
      `quantile_over_time(0.9, process_resident_memory_bytes{namespace="${pick().namespace}"}[${last - first}s])`,
    ),
    '`/series` of a job': list('series', `http_requests_total{job="${pick().job}"}`),
    '`/labels` of a namespace': list('labels', `{namespace="${pick().namespace}"}`),
    'values of `pod`, with `match[]`': list('label/pod/values', `kube_pod_info{namespace="${pick().namespace}"}`),
    'names of all metrics': list('label/__name__/values'),
  };
  return Object.entries(requests).map(([kind, path]) => ({ kind, request: path }));
}

/** A query that counts the samples of one series of each pod at each of its targets, and the right number. */
export function completenessOf(stream: StreamOptions): { readonly request: string; readonly samples: number } {
  const names = ['container_network_receive_bytes_total', 'kube_pod_info', 'go_goroutines'];
  const seconds = (stream.endMs - startOf(stream)) / 1000 + 1;
  const query = names.map((name) => `sum(count_over_time(${name}[${seconds}s]))`).join(' + ');
  return {
    request: request('query', { query, time: stream.endMs / 1000 }),
    samples: names.length * stream.pods * stream.rounds,
  };
}
