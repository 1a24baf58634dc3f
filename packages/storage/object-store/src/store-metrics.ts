import type { Metrics } from '@signaldb/runtime';
import type { EndedOperation } from './measured-store.ts';
import type { RetryPolicy } from './retry.ts';

const secondsBuckets = [0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 120];

/** Adds metrics of the object store by operation. Retries are part of the operation and don't count separately. */
export function createStoreMetrics(metrics: Metrics): {
  ended(operation: EndedOperation): void;
  readonly retried: NonNullable<RetryPolicy['onRetry']>;
} {
  const seconds = metrics.histogram({
    name: 'signaldb_object_store_request_duration_seconds',
    help: 'Duration of requests to the object store, including retries',
    labels: ['operation'],
    buckets: secondsBuckets,
  });
  const requests = metrics.counter({
    name: 'signaldb_object_store_requests_total',
    help: 'Completed requests to the object store',
    labels: ['operation'],
  });
  const errors = metrics.counter({
    name: 'signaldb_object_store_errors_total',
    help: 'Requests to the object store that failed, by the code of the error',
    labels: ['operation', 'code'],
  });
  const retries = metrics.counter({
    name: 'signaldb_object_store_retries_total',
    help: 'Failed attempts that were repeated, by reason: unavailable, or throttled by the store',
    labels: ['reason'],
  });
  for (const reason of ['unavailable', 'throttled']) retries.inc({ reason }, 0);
  return {
    ended({ operation, durationMs, error }) {
      requests.inc({ operation });
      seconds.observe({ operation }, durationMs / 1000);
      if (error) errors.inc({ operation, code: error.toLowerCase() });
    },
    retried: (reason) => retries.inc({ reason: reason.toLowerCase() }),
  };
}
