// The panels of metrics. Their shapes are those of the dashboards of kube-prometheus, the node exporter and Istio, applied to
// the benchmark's metrics. VictoriaMetrics gets the same requests.
import { differenceOf, resultOf } from '../fleet/results.ts';
import { isEmpty, roughDifferenceOf } from '../metrics/compare.ts';
import { podName } from '../metrics/scrapes.ts';
import { type Asked, type Panel, type Range, request } from './panel.ts';

function compare({ body, peerBody }: Asked): string | undefined {
  if (isEmpty(body)) return 'the response is empty';
  return peerBody === undefined ? undefined : roughDifferenceOf(body, peerBody);
}

function prometheus(name: string, path: (range: Range) => string, check: Panel['check'] = compare): Panel {
  const own = (range: Range) => `/prometheus/api/v1/${path(range)}`;
  return { name: `PromQL: ${name}`, signal: 'metrics', own, peer: (range) => `/api/v1/${path(range)}`, check };
}

/** Replaces Grafana's `$__rate_interval` and `$__range`. */
const interpolate = (query: string, { start, end, step }: Range): string =>
  query.replaceAll('$rate', `${Math.max(60, step + 15)}s`).replaceAll('$range', `${end - start}s`);

function graph(name: string, query: string): Panel {
  const path = (range: Range, suffix = '') =>
    request('query_range', { ...range, query: interpolate(query, range) + suffix });
  // A comment makes it another query for the cache of results, so all steps are evaluated.
  async function compareWithWhole({ body, range, refresh, ask }: Asked): Promise<string | undefined> {
    const whole = await ask(`/prometheus/api/v1/${path(range, ` # ${refresh}`)}`);
    return differenceOf(resultOf(body, 0), resultOf(whole, 0));
  }
  return prometheus(name, path, (asked) => compare(asked) ?? (asked.refresh > 0 ? compareWithWhole(asked) : undefined));
}

const stat = (name: string, query: string): Panel =>
  prometheus(name, (range) => request('query', { time: range.end, query: interpolate(query, range) }));

/** VictoriaMetrics' `increase` may differ by a scrape at each end. A pod's four counters grow by up to 60 a scrape. */
const increaseTolerance = 480;

/** The systems may rank nearly equal increases differently, so both rankings are compared with the values of all pods. */
function topIncreases(name: string, count: number, query: string): Panel {
  const valuesOf = (body: string) =>
    new Map(Object.entries(resultOf(body, 0)).map(([key, [, value]]) => [key, Number(value)]));
  const ranked = (values: Map<string, number>) => [...values].sort(([, a], [, b]) => b - a);
  async function check({ body, peerBody, range, ask }: Asked): Promise<string | undefined> {
    const all = valuesOf(await ask(stat(name, query).own(range)));
    const best = ranked(all);
    const isRight = (response: string, tolerance: number): boolean => {
      const top = ranked(valuesOf(response));
      const isNear = (a: number, b = NaN) => Math.abs(a - b) <= tolerance;
      return (
        top.length === Math.min(count, all.size) &&
        top.every(([key, value], i) => isNear(value, all.get(key)) && isNear(value, best[i]![1]))
      );
    };
    if (isEmpty(body) || !isRight(body, 1e-6)) return `these aren't the greatest values: ${body}`;
    return peerBody === undefined || isRight(peerBody, increaseTolerance) ? undefined : `the peer has ${peerBody}`;
  }
  return { ...stat(name, `topk(${count}, ${query})`), check };
}

const list = (name: string, path: string, match?: string): Panel =>
  prometheus(name, ({ start, end }) => request(path, { start, end, ...(match && { 'match[]': match }) }));

const pod = (number: number) => `k8s_pod_name="${podName(number)}"`;
const service = 'service_name="service-0"';
const requests = 'http_server_requests_total';
const duration = 'http_server_request_duration_seconds';
const status = 'http_response_status_code';

/** Few panels read the same series, so that few find what another one has read. */
export const promqlPanels: readonly Panel[] = [
  graph("one pod's gauge", `pool1_usage{${pod(7)},state="idle"}`),
  graph('`rate` by service', `sum by (service_name) (rate(${requests}[$rate]))`),
  graph('p99 by service', `histogram_quantile(0.99, sum by (service_name, le) (rate(${duration}_bucket[$rate])))`),
  list('values of a label', 'label/k8s_pod_name/values'),
  graph("one pod's counters", `rate(worker0_tasks_total{${pod(3)}}[$rate])`),
  graph('a gauge by pod', 'sum by (k8s_pod_name) (pool0_usage_bytes)'),
  graph("a service's `irate` by pod", `sum by (k8s_pod_name) (irate(worker1_tasks_total{${service}}[$rate]))`),
  graph('utilisation', '1 - avg by (k8s_node_name) (rate(worker2_tasks_total{state="idle"}[$rate])) / 100'),
  graph(
    'share of errors',
    `sum(rate(${requests}{${service},${status}=~"5.."}[$rate])) / sum(rate(${requests}{${service}}[$rate]))`,
  ),
  graph(
    'mean latency by route',
    `sum by (http_route) (rate(${duration}_sum[$rate])) / sum by (http_route) (rate(${duration}_count[$rate]))`,
  ),
  graph(
    "one pod's median latency",
    `histogram_quantile(0.5, sum by (le) (rate(${duration}_bucket{${pod(5)}}[$rate])))`,
  ),
  graph('a heatmap of one route', `sum by (le) (increase(${duration}_bucket{${service},http_route="/cart"}[$rate]))`),
  graph(
    'share of fast requests',
    `sum(rate(${duration}_bucket{le="0.25"}[$rate])) / sum(rate(${duration}_count[$rate]))`,
  ),
  graph('usage against a limit', `pool3_usage_bytes{${pod(2)}} / (pool6_usage_bytes{${pod(2)}} + 1000)`),
  graph(
    'used memory',
    `sum(pool9_usage_bytes{state="active"}) + sum(pool9_usage_bytes{state="idle"}) + sum(pool9_usage_bytes{state="waiting"})`,
  ),
  graph(
    'a join',
    `sum by (k8s_node_name) (sum by (k8s_pod_name) (rate(worker3_tasks_total[$rate])) * on (k8s_pod_name) group_left (k8s_node_name) group by (k8s_pod_name, k8s_node_name) (pool2_usage{state="idle"}))`,
  ),
  graph('`max_over_time` by service', 'max by (service_name) (max_over_time(pool4_usage[$rate]))'),
  graph('`avg_over_time` of a node', 'avg_over_time(pool5_usage{k8s_node_name="node-4"}[1h])'),
  graph('`increase` by state', `sum by (state) (increase(worker4_tasks_total{${service}}[1h]))`),
  graph('a count of pods', 'count(count by (k8s_pod_name) (pool7_usage{state="active"}))'),
  graph('a comparison', 'sum by (service_name) (pool8_usage{state!="idle"} > bool 100)'),
  graph(
    'pods by a pattern',
    'sum by (k8s_pod_name) (rate(worker5_tasks_total{k8s_pod_name=~"service-0-.*",state!~"idle|failed"}[$rate]))',
  ),
  graph('an offset', `sum(rate(worker6_tasks_total{${service}}[$rate] offset 10m))`),
  graph('`or vector(0)`', `sum(rate(worker7_tasks_total{${pod(1)},state="failed"}[$rate])) or vector(0)`),
  graph(
    '`label_replace`',
    `label_replace(sum by (k8s_node_name) (pool10_usage{${service}}), "node", "$1", "k8s_node_name", "node-(.*)")`,
  ),
  graph('`quantile` of pods', 'quantile(0.9, sum by (k8s_pod_name) (pool11_usage))'),
  graph('a subquery', `max_over_time(sum(rate(worker8_tasks_total{${service}}[5m]))[1h:5m])`),
  graph('`predict_linear`', `predict_linear(pool12_usage_bytes{${pod(6)}}[1h], 3600)`),
  graph('a pattern of names', `sum by (state) ({__name__=~"pool1[34]_usage",${pod(8)}})`),
  stat('the total of the range', 'sum(increase(worker9_tasks_total[$range]))'),
  topIncreases('`topk` of the range', 5, 'sum by (k8s_pod_name) (increase(worker10_tasks_total[$range]))'),
  stat('`quantile_over_time` of the range', `quantile_over_time(0.95, pool13_usage{${pod(9)}}[$range])`),
  stat('a current value', 'sum by (service_name) (rate(worker11_tasks_total[5m]))'),
  list('values of a label, with `match[]`', 'label/http_route/values', `${requests}{${service}}`),
  list('`/series` of a pod', 'series', `${requests}{${pod(4)}}`),
  list('names of all metrics', 'label/__name__/values'),
];
