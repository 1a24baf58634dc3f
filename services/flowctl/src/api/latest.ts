/**
 * A value that can be watched. Watchers always get the newest value and may miss earlier ones. Only one value is
 * stored, however many watchers there are.
 */
export interface Latest<T> {
  readonly value: T;
  set(value: T): void;
  /**
   * Yields the value now and after each change. Ends without an error when the signal aborts or the value is closed.
   */
  follow(signal?: AbortSignal): AsyncIterable<T>;
  close(): void;
}

export function createLatest<T>(initial: T): Latest<T> {
  let value = initial;
  let version = 0;
  let closed = false;
  const waiting = new Set<() => void>();
  const wakeAll = () => {
    for (const wake of [...waiting]) wake();
  };

  return {
    get value() {
      return value;
    },
    set(next) {
      value = next;
      version++;
      wakeAll();
    },
    async *follow(signal) {
      let seen = -1;
      let wake = () => {};
      const onAbort = () => wake();
      signal?.addEventListener('abort', onAbort, { once: true });
      try {
        while (!closed && !signal?.aborted) {
          if (seen !== version) {
            seen = version;
            yield value;
            continue;
          }
          await new Promise<void>((resolve) => {
            wake = resolve;
            waiting.add(wake);
          });
          waiting.delete(wake);
        }
      } finally {
        waiting.delete(wake);
        signal?.removeEventListener('abort', onAbort);
      }
    },
    close() {
      closed = true;
      wakeAll();
    },
  };
}
