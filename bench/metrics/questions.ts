// The queries of the benchmark, and how their answers are compared.
import { podName, type ScrapeOptions } from './scrapes.ts';

export interface Question {
  readonly name: string;
  /** The path and the parameters of a request. Variants of one question select other series, where they can. */
  request(variant: number): string;
}

const stepSeconds = 30;

export function questionsOf({ pods, steps, startMs, intervalMs }: ScrapeOptions): Question[] {
  const end = (startMs + steps * intervalMs) / 1000;
  const windowSeconds = Math.max(300, intervalMs / 500);
  // The first windows would be incomplete, where the databases extrapolate differently.
  const times = { start: String(startMs / 1000 + windowSeconds), end: String(end) };
  const request = (path: string, parameters: Record<string, string>) => `${path}?${new URLSearchParams(parameters)}`;
  const range = (query: string) => request('query_range', { query, ...times, step: String(stepSeconds) });
  const pod = (variant: number) => (variant * 37) % pods;
  const ofService = (variant: number) => `service_name="${podName(pod(variant)).split('-', 2).join('-')}"`;
  const series = (perPod: number) => (pods * perPod).toLocaleString('en-US');
  const quantile = (matchers: string) =>
    range(
      `histogram_quantile(0.99, sum by (service_name, le) (rate(http_server_request_duration_seconds_bucket{${matchers}}[${windowSeconds}s])))`,
    );
  return [
    {
      name: 'one series',
      request: (v) => range(`pool${3 * (v % 5) + 1}_usage{k8s_pod_name="${podName(pod(v))}",state="idle"}`),
    },
    {
      name: '`rate` of 240 series',
      request: (v) =>
        range(`sum by (http_route) (rate(http_server_requests_total{${ofService(v)}}[${windowSeconds}s]))`),
    },
    { name: 'p99 of 600 series', request: (v) => quantile(ofService(v)) },
    {
      name: `\`rate\` of ${series(24)} series by service`,
      request: () => range(`sum by (service_name) (rate(http_server_requests_total[${windowSeconds}s]))`),
    },
    { name: `p99 of ${series(60)} series by service`, request: () => quantile('') },
    {
      name: `newest values of ${series(60)} series, by a pattern of names`,
      request: () =>
        request('query', {
          query: 'count by (__name__) ({__name__=~"pool.*"})',
          time: String(end),
          lookback_delta: String(windowSeconds),
        }),
    },
    { name: 'names of all metrics', request: () => request('label/__name__/values', times) },
    { name: 'values of a label', request: () => request('label/k8s_pod_name/values', times) },
  ];
}

interface Series {
  readonly value?: [number, string];
  readonly values?: [number, string][];
}

/** The number of series or texts in an answer, and the mean of its values. */
export function summaryOf(body: string): { readonly count: number; readonly mean: number } {
  const { data } = JSON.parse(body) as { data: string[] | { result: Series[] } };
  // Only SignalDB and Prometheus have this metric.
  if (Array.isArray(data)) return { count: data.filter((text) => text !== 'target_info').length, mean: 0 };
  const values = data.result.flatMap(({ value, values = [value!] }) => values.map(([, text]) => Number(text)));
  const finite = values.filter(Number.isFinite);
  return { count: data.result.length, mean: finite.reduce((sum, value) => sum + value, 0) / finite.length };
}
