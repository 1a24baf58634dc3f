// The requests whose work is counted. Their data is from the half hour before the fixed clock's time.
import { protobufPush } from '@signaldb/loki-streams/testing/push-request';
import { compressSnappy } from '@signaldb/otlp';
import { encodeRemoteWrite, type SentSeries } from '@signaldb/otlp-rows/testing/remote-write';
import { protobufHeaders } from '../../../bench/kit/sender.ts';
import { logLine, logRequests } from '../../../bench/logs/lines.ts';
import { scrapes } from '../../../bench/metrics/scrapes.ts';
import { makeTraceRequests } from '../../../bench/spans.ts';

/** A request to the router. */
export interface Request {
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array | string;
  /** A part of the response, which shows that a query has found rows. */
  readonly expected?: string;
}

/** No request has fewer rows. */
export const rowsPerRequest = 500;
const requests = 10;
const startMs = Date.now() - 30 * 60_000;
const startNs = BigInt(startMs) * 1_000_000n;
const snappy = { ...protobufHeaders, 'content-encoding': 'snappy' };

const posts = (path: string, bodies: Iterable<Uint8Array>, headers = protobufHeaders): Request[] =>
  Array.from(bodies, (body) => ({ path, headers, body }));

const samples = (isRemoteWrite: boolean, fromMs: number) =>
  [...scrapes({ pods: 5, steps: requests, startMs: fromMs, intervalMs: 60_000, churn: 0, isRemoteWrite })].flat();

function* pushes(): Generator<Uint8Array> {
  for (let request = 0; request < requests; request++) {
    const lines = Array.from({ length: rowsPerRequest }, (_, i) => {
      const line = request * rowsPerRequest + i;
      return { ...logLine(line, startMs), timeNs: startNs + BigInt(line) * 200_000_000n };
    });
    const streams = Array.from(
      Map.groupBy(lines, ({ service }) => service),
      ([service_name, own]) => ({
        labels: { service_name, namespace: 'shop' },
        entries: own.map(({ timeNs, body }) => [timeNs, body] as const),
      }),
    );
    yield compressSnappy(protobufPush(streams));
  }
}

/** Ten requests of each protocol. */
export const writes: Readonly<Record<string, readonly Request[]>> = {
  'OTLP traces': posts(
    '/v1/traces',
    makeTraceRequests({
      requests,
      spansPerRequest: rowsPerRequest,
      startTimeNs: startNs,
      spansPerSecond: 5,
      templates: 2,
    }),
  ),
  'OTLP logs': posts(
    '/v1/logs',
    logRequests({ lines: requests * rowsPerRequest, linesPerRequest: rowsPerRequest, startNs, linesPerSecond: 5 }),
  ),
  'OTLP metrics': posts('/v1/metrics', samples(false, startMs)),
  'remote write': posts('/api/v1/write', samples(true, startMs + 15 * 60_000), snappy),
  'Loki push': posts('/loki/api/v1/push', pushes()),
};

const range = `start=${startMs / 1000}&end=${Date.now() / 1000}&step=15`;
const getter =
  (path: string, expected: string) =>
  (query: string): Request => ({ path: `${path}=${encodeURIComponent(query)}&${range}`, expected });
const search = getter('/api/search?q', '"traceID"');
const spanMetrics = getter('/api/metrics/query_range?q', '"value"');
const logql = getter('/loki/api/v1/query_range?query', '"values"');
const promql = getter('/prometheus/api/v1/query_range?query', '"values"');
const sql = (body: string): Request => ({ path: '/api/sql?format=csv', body, expected: 'checkout' });

/** Some queries of each language. */
export const queries: Readonly<Record<string, readonly Request[]>> = {
  TraceQL: [
    search('{ resource.service.name = "checkout" && duration > 1ms }'),
    search('{ resource.service.name = "web-gateway" } >> { kind = client }'),
    spanMetrics('{} | quantile_over_time(duration, 0.99) by (resource.service.name)'),
  ],
  LogQL: [
    logql('{service_name="checkout"} |= "GET"'),
    logql('sum by (detected_level) (count_over_time({service_name=~".+"}[1m]))'),
    logql('sum by (status) (rate({service_name=~"payment|orders"} | json | drop __error__ [5m]))'),
  ],
  PromQL: [
    promql('pool1_usage{state="idle"}'),
    promql('sum by (http_route) (rate(http_server_requests_total[5m]))'),
    promql('histogram_quantile(0.99, sum by (le) (rate(http_server_request_duration_seconds_bucket[5m])))'),
  ],
  SQL: [
    sql('SELECT service_name, avg(duration_ns) FROM traces GROUP BY 1 ORDER BY 1'),
    sql('SELECT service_name, body FROM logs ORDER BY 2, 1 LIMIT 8000'),
  ],
};

/** Ten samples of each of 50 pods, with 30 buckets. */
function nativeRequest(request: number): Uint8Array {
  const indexes = Array.from({ length: 30 }, (_, i) => i - 20);
  const series = Array.from({ length: rowsPerRequest / 10 }, (_, pod): SentSeries => {
    const samples = Array.from({ length: 10 }, (_, i) => {
      const step = 10 * request + i;
      const counts = indexes.map((_, bucket) => (step + 1) * (1 + ((bucket + pod) % 4)));
      const count = counts.reduce((sum, own) => sum + own);
      return [startMs + 15_000 * step, { schema: 2, count, sum: count / 3, positive: { indexes, counts } }] as const;
    });
    return { labels: { __name__: 'latency_seconds', job: `job-${pod % 5}`, pod: `pod-${pod}` }, samples };
  });
  return encodeRemoteWrite(series, 1);
}

/** These follow the commit, so their queries read the writer's memory. */
export const nativeWrites: readonly Request[] = posts(
  '/api/v1/write',
  Array.from({ length: requests }, (_, request) => nativeRequest(request)),
  snappy,
);

export const nativeQueries: readonly Request[] = [
  promql('histogram_quantile(0.9, sum by (job) (rate(latency_seconds[5m])))'),
  promql('histogram_avg(rate(latency_seconds[5m]))'),
];
