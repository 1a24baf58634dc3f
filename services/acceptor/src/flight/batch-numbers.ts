import { Cache } from '@signaldb/runtime/cache';

/**
 * Numbers the batches of a stream under each idempotency key, starting with 0.
 * Remembers the `keysMax` keys that were used last. If a key returns after so many others, its numbers start with 0 again.
 * Its batches are then compared with the first ones, and refused if they differ.
 */
export function createBatchNumbers(keysMax = 10_000): { next(key: string): number } {
  const counters = new Cache<{ batches: number }>({ entriesMax: keysMax });
  return { next: (key) => counters.memo(key, () => ({ batches: 0 })).batches++ };
}
