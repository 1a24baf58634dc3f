import { type ObjectStore, ObjectStoreError, type ObjectStoreErrorCode } from './object-store.ts';
import type { StoreOperation } from './testing/faulty-store.ts';

/** An operation of the store that has ended. */
export interface EndedOperation {
  readonly operation: StoreOperation;
  readonly durationMs: number;
  /** Absent if the operation succeeded. A missing object counts as an answer, not as an error. */
  readonly error?: ObjectStoreErrorCode | undefined;
}

/** Wraps a store and reports how each call ended. Calls that their caller cancelled are left out. */
export function measureStore(inner: ObjectStore, ended: (operation: EndedOperation) => void): ObjectStore {
  function report(operation: StoreOperation, durationMs: number, error: unknown): void {
    if (error !== undefined && !(error instanceof ObjectStoreError)) return;
    const isAnswer = error?.code === 'NOT_FOUND' && operation !== 'ready' && operation !== 'put';
    ended({ operation, durationMs, error: isAnswer ? undefined : error?.code });
  }

  async function measure<T>(operation: StoreOperation, run: () => Promise<T>): Promise<T> {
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
