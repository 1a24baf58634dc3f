import { type CallReport, Status, statusName } from '@signaldb/grpc';
import type { Logger, Metrics } from '@signaldb/runtime';

/** A client's request that has been answered. */
export interface AnsweredRequest {
  readonly protocol: 'http' | 'grpc';
  /** The pattern of the URL or the name of the gRPC method, never text from the client. */
  readonly route: string;
  /** The HTTP status, or the name of the gRPC status. */
  readonly status: string;
  readonly seconds: number;
}

/** Measures the requests that a service answers, and logs those that failed because of the server. */
export interface RequestMetrics {
  answered(request: AnsweredRequest): void;
  /** Logs a failure. Repeated failures of a route with the same reason are logged once a second. */
  failed(failure: { readonly route: string; readonly status: string; readonly reason: string }): void;
  /** For `onCallEnd` of a gRPC server. */
  callEnded(report: CallReport): void;
}

const secondsBuckets = [0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60];
/** Statuses of failures that the client didn't cause. */
const serverFailures: ReadonlySet<number> = new Set([
  Status.UNKNOWN,
  Status.DEADLINE_EXCEEDED,
  Status.INTERNAL,
  Status.UNAVAILABLE,
  Status.DATA_LOSS,
]);
const logPauseMs = 1000;

/** @param service the service that answers, such as "router"; it distinguishes services in one process */
export function createRequestMetrics(service: string, metrics: Metrics, logger: Pick<Logger, 'warn'>): RequestMetrics {
  const seconds = metrics.histogram({
    name: 'signaldb_request_duration_seconds',
    help: 'Duration of requests by status; the counts are the numbers of requests',
    labels: ['service', 'protocol', 'route', 'status'],
    buckets: secondsBuckets,
  });
  const pooledRequests = metrics.counter({
    name: 'signaldb_lane_requests_total',
    help: 'Requests of other services that reused an open stream',
    labels: ['service'],
  });
  const logged = new Map<string, { untilMs: number; more: number }>();

  const answered: RequestMetrics['answered'] = ({ protocol, route, status, seconds: took }) =>
    seconds.observe({ service, protocol, route, status }, took);

  const failed: RequestMetrics['failed'] = ({ route, status, reason }) => {
    const key = `${route} ${status}`;
    const now = performance.now();
    const before = logged.get(key);
    if (before && now < before.untilMs) {
      before.more++;
      return;
    }
    logged.set(key, { untilMs: now + logPauseMs, more: 0 });
    logger.warn({ route, status, reason, ...(before?.more && { notLogged: before.more }) }, 'request failed');
  };

  return {
    answered,
    failed,
    callEnded({ path, code, details, durationMs, isPooled }) {
      if (isPooled) pooledRequests.inc({ service });
      const status = statusName(code);
      answered({ protocol: 'grpc', route: path, status, seconds: durationMs / 1000 });
      if (serverFailures.has(code)) failed({ route: path, status, reason: details });
    },
  };
}
