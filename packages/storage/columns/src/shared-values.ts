import { LRUCache } from 'lru-cache';

/**
 * Returns the same object for equal keys, so that equal values are in memory once. Keeps the values of the keys that were used
 * last.
 */
export function createSharedValues<T extends object>(countMax: number): (key: string, make: () => T) => T {
  const values = new LRUCache<string, T>({ max: countMax });
  return (key, make) => {
    const known = values.get(key);
    if (known !== undefined) return known;
    const value = make();
    values.set(key, value);
    return value;
  };
}
