// The queries of the benchmark.
import { podName, type ScrapeOptions } from './scrapes.ts';

export interface Question {
  readonly name: string;
  /** The path and the parameters of a request. Each variant has other times, so no cache of results has it. */
  request(variant: number): string;
}

const stepSeconds = 30;

export function questionsOf({ pods, steps, startMs, intervalMs }: ScrapeOptions): Question[] {
  const end = (startMs + steps * intervalMs) / 1000;
  const windowSeconds = Math.max(300, intervalMs / 500);
  // The first windows would be incomplete, where the databases extrapolate differently.
  const times = { start: String(startMs / 1000 + windowSeconds), end: String(end) };
  const shifted = (seconds: string, variant: number) => ((1000 * Number(seconds) - variant) / 1000).toFixed(3);
  const request = (path: string, parameters: Record<string, string>) => `${path}?${new URLSearchParams(parameters)}`;
  const range = (query: string, variant: number) =>
    request('query_range', {
      query,
      start: shifted(times.start, variant),
      end: shifted(times.end, variant),
      step: String(stepSeconds),
    });
  const pod = (variant: number) => (variant * 37) % pods;
  const ofService = (variant: number) => `service_name="${podName(pod(variant)).split('-', 2).join('-')}"`;
  const series = (perPod: number) => (pods * perPod).toLocaleString('en-US');
  const quantile = (matchers: string, variant: number) =>
    range(
      `histogram_quantile(0.99, sum by (service_name, le) (rate(http_server_request_duration_seconds_bucket{${matchers}}[${windowSeconds}s])))`,
      variant,
    );
  return [
    {
      name: 'one series',
      request: (v) => range(`pool${3 * (v % 5) + 1}_usage{k8s_pod_name="${podName(pod(v))}",state="idle"}`, v),
    },
    {
      name: '`rate` of 240 series',
      request: (v) =>
        range(`sum by (http_route) (rate(http_server_requests_total{${ofService(v)}}[${windowSeconds}s]))`, v),
    },
    { name: 'p99 of 600 series', request: (v) => quantile(ofService(v), v) },
    {
      name: `\`rate\` of ${series(24)} series by service`,
      request: (v) => range(`sum by (service_name) (rate(http_server_requests_total[${windowSeconds}s]))`, v),
    },
    { name: `p99 of ${series(60)} series by service`, request: (v) => quantile('', v) },
    {
      name: `newest values of ${series(60)} series, by a pattern of names`,
      request: (v) =>
        request('query', {
          query: 'count by (__name__) ({__name__=~"pool.*"})',
          time: shifted(times.end, v),
          lookback_delta: String(windowSeconds),
        }),
    },
    { name: 'names of all metrics', request: () => request('label/__name__/values', times) },
    { name: 'values of a label', request: () => request('label/k8s_pod_name/values', times) },
  ];
}
