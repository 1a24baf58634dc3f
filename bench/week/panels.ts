// The panels of a dashboard, as Grafana asks for them. VictoriaMetrics gets the same PromQL, and VictoriaLogs its own language.
import { logServices, rare } from '../logs/lines.ts';
import { podName } from '../metrics/scrapes.ts';
import type { Signal } from './requests.ts';

/** Unix times and a step, in seconds. */
export interface Range {
  readonly start: number;
  readonly end: number;
  readonly step: number;
}

export interface Panel {
  readonly name: string;
  readonly signal: Signal;
  /** The path and the parameters of its request. */
  own(range: Range): string;
  peer?(range: Range): string;
}

/** The range of 720 steps that ends before a time. Grafana moves both ends to multiples of the step. */
export function rangeBefore(time: number, seconds: number): Range {
  const step = seconds / 720;
  const end = Math.floor(time / step) * step;
  return { start: end - seconds, end, step };
}

const request = (path: string, parameters: object): string =>
  `${path}?${new URLSearchParams(parameters as Record<string, string>)}`;

function prometheus(name: string, path: (range: Range) => string): Panel {
  return { name: `PromQL: ${name}`, signal: 'metrics', own: (range) => `/prometheus${path(range)}`, peer: path };
}

/** `$rate` stands for Grafana's `$__rate_interval`. */
const promql = (name: string, query: string): Panel =>
  prometheus(name, (range) =>
    request('/api/v1/query_range', { ...range, query: query.replace('$rate', `${Math.max(60, range.step + 15)}s`) }),
  );

function logql(name: string, query: string, logsql: string): Panel {
  const [peerPath, limit] = query.includes('$step') ? ['stats_query_range', {}] : ['query', { limit: 1000 }];
  return {
    name: `LogQL: ${name}`,
    signal: 'logs',
    own: (range) =>
      request('/loki/api/v1/query_range', { ...range, ...limit, query: query.replace('$step', `${range.step}s`) }),
    peer: (range) =>
      request(`/select/logsql/${peerPath}`, { ...range, ...limit, step: `${range.step}s`, query: logsql }),
  };
}

const traceql = (name: string, q: string, path = '/api/metrics/query_range'): Panel => ({
  name: `TraceQL: ${name}`,
  signal: 'traces',
  own: (range) => request(path, { ...range, q }),
});

const all = '{service_name=~".+"}';
const jsonServices = logServices.flatMap(({ name, format }) => (format === 'json' ? name : [])).join('|');
const buckets = 'http_server_request_duration_seconds_bucket';

export const panels: readonly Panel[] = [
  promql("one pod's gauge", `pool1_usage{k8s_pod_name="${podName(7)}",state="idle"}`),
  promql('`rate` by service', 'sum by (service_name) (rate(http_server_requests_total[$rate]))'),
  promql('p99 by service', `histogram_quantile(0.99, sum by (service_name, le) (rate(${buckets}[$rate])))`),
  prometheus('values of a label', ({ start, end }) => request('/api/v1/label/k8s_pod_name/values', { start, end })),
  logql('a rare word', `${all} |= "${rare.word}"`, `"${rare.word}"`),
  logql(
    'volume by level',
    `sum by (level, detected_level) (count_over_time(${all} | drop __error__ [$step]))`,
    '* | stats by (severity) count()',
  ),
  logql(
    'mean after `json`',
    `avg_over_time({service_name=~"${jsonServices}"} | json | unwrap duration_ms | __error__="" [$step]) by (service_name)`,
    `{service.name=~"${jsonServices}"} | unpack_json fields (duration_ms) | stats by (service.name) avg(duration_ms)`,
  ),
  traceql('`rate()` by service', '{} | rate() by (resource.service.name)'),
  traceql(
    'p99 of one service by operation',
    '{ resource.service.name = "web-gateway" } | quantile_over_time(duration, .99) by (name)',
  ),
  traceql('rate of status ≥ 500 by route', '{ span.http.response.status_code >= 500 } | rate() by (span.http.route)'),
  traceql('errors by service', '{ status = error } | rate() by (resource.service.name)'),
  traceql('failed traces of a service', '{ resource.service.name = "payment" && status = error }', '/api/search'),
];

/** No index, summary or earlier result helps with this one. Each variant is another query. */
export const scan = (variant: number): Panel =>
  logql(
    'a scan',
    `sum by (status) (count_over_time(${all} != "none-${variant}" | logfmt | drop __error__ [$step]))`,
    '',
  );

/** The number of lines, strings or series in a response of any of the systems, and the mean of the series' values. */
export function summaryOf(body: string): { readonly count: number; readonly mean: number } {
  if (!body.includes('"status":"success"')) return { count: body.split('\n').filter(Boolean).length, mean: 0 };
  const { data } = JSON.parse(body) as { data: string[] | { resultType: string; result: { values: string[][] }[] } };
  if (Array.isArray(data)) return { count: data.length, mean: 0 };
  const values = data.result.flatMap(({ values }) => values.map(([, value]) => Number(value)));
  if (data.resultType === 'streams') return { count: values.length, mean: 0 };
  const finite = values.filter(Number.isFinite);
  return { count: data.result.length, mean: finite.reduce((sum, value) => sum + value, 0) / finite.length };
}
