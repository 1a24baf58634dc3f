/**
 * Numbers the batches of a stream under each idempotency key, starting with 0.
 * Remembers the keys that were used last: `keysMax` at most, and nine tenths of that at least. If a key returns after so
 * many others, its numbers start with 0 again. Its batches are then compared with the first ones, and refused if they
 * differ.
 */
export function createBatchNumbers(keysMax = 10_000): { next(key: string): number } {
  const numbers = new Map<string, number>();
  return {
    next: (key) => {
      const number = numbers.get(key) ?? 0;
      numbers.delete(key); // Keeps the map in the order of last use.
      numbers.set(key, number + 1);
      if (numbers.size > keysMax) forgetOldest();
      return number;
    },
  };

  /** Forgets many at once, because an iterator first passes all deleted keys. One that is kept keeps all of them in memory. */
  function forgetOldest(): void {
    for (const key of numbers.keys()) {
      if (numbers.size <= keysMax * 0.9) return;
      numbers.delete(key);
    }
  }
}
