import { addAbortListener } from 'node:events';
import { WakeUp } from '@signaldb/runtime';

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
  const changed = new WakeUp();

  return {
    get value() {
      return value;
    },
    set(next) {
      value = next;
      version++;
      changed.wake();
    },
    async *follow(signal) {
      let seen = -1;
      // This also wakes the other watchers, which find no change.
      using _ = signal && addAbortListener(signal, () => changed.wake());
      while (!closed && !signal?.aborted) {
        if (seen === version) await changed.next;
        else {
          seen = version;
          yield value;
        }
      }
    },
    close() {
      closed = true;
      changed.wake();
    },
  };
}
