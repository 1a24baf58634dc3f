import type { Metrics } from '@signaldb/runtime';
import { type ObjectStore, ObjectStoreError } from './object-store.ts';
import type { RetryPolicy } from './retry.ts';

const secondsBuckets = [0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 120];

/** Adds the metric of repeated attempts, and returns the function that counts one. */
export function countRetries(metrics: Metrics): RetryPolicy['onRetry'] {
  const retries = metrics.counter({
    name: 'signaldb_object_store_retries_total',
    help: 'Failed attempts that were repeated, by reason: unavailable, or throttled by the store',
    labels: ['reason'],
  });
  for (const reason of ['unavailable', 'throttled']) retries.inc({ reason }, 0);
  return (reason) => retries.inc({ reason: reason.toLowerCase() });
}

/**
 * Wraps a store and adds its metrics by operation. Retries are part of the operation and don't count separately. Calls
 * that their caller cancelled are left out.
 */
export function measureStore(inner: ObjectStore, metrics: Metrics): ObjectStore {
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

  function report(operation: keyof ObjectStore, durationMs: number, error: unknown): void {
    if (error !== undefined && !(error instanceof ObjectStoreError)) return;
    requests.inc({ operation });
    seconds.observe({ operation }, durationMs / 1000);
    // A missing object counts as a response, not as an error.
    const isResponse = error?.code === 'NOT_FOUND' && operation !== 'ready' && operation !== 'put';
    if (error && !isResponse) errors.inc({ operation, code: error.code.toLowerCase() });
  }

  async function measure<T>(operation: keyof ObjectStore, run: () => Promise<T>): Promise<T> {
    const startedAt = performance.now();
    let failure: unknown;
    try {
      return await run();
    } catch (error) {
      failure = error;
      throw error;
    } finally {
      report(operation, performance.now() - startedAt, failure);
    }
  }

  return {
    ...inner,
    put: (key, body, o) => measure('put', () => inner.put(key, body, o)),
    putIfAbsent: (key, body, o) => measure('putIfAbsent', () => inner.putIfAbsent(key, body, o)),
    get: (key, o) => measure('get', () => inner.get(key, o)),
    download: (key, path, o) => measure('download', () => inner.download(key, path, o)),
    stat: (key, o) => measure('stat', () => inner.stat(key, o)),
    async *list(prefix, o) {
      const startedAt = performance.now();
      let firstMs: number | undefined;
      let failure: unknown;
      try {
        for await (const entry of inner.list(prefix, o)) {
          firstMs ??= performance.now() - startedAt; // Later ones include the time that the caller takes.
          yield entry;
        }
      } catch (error) {
        failure = error;
        throw error;
      } finally {
        report('list', firstMs ?? performance.now() - startedAt, failure);
      }
    },
    delete: (keys, o) => measure('delete', () => inner.delete(keys, o)),
    ready: (o) => measure('ready', () => inner.ready(o)),
  };
}
