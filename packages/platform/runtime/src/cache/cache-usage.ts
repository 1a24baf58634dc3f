// What the named caches of this thread have done. Caches are created deep inside packages, so they register here
// instead of being handed a registry of metrics.
import type { Metrics } from '../monitoring/metrics.ts';

export interface CacheCounts {
  hits: number;
  misses: number;
}

/** The caches of one name. */
export interface CacheUsage extends Readonly<CacheCounts> {
  readonly name: string;
  readonly bytes: number;
  readonly entries: number;
}

interface Sized {
  readonly bytes: number;
  readonly size: number;
  age(periods: number): void;
}

const byName = new Map<string, CacheCounts & { caches: WeakRef<Sized>[] }>();

/** Registers a cache, and returns the counters that it shares with the others of its name. */
export function countsOf(name: string | undefined, cache: Sized): CacheCounts {
  if (name === undefined) return { hits: 0, misses: 0 };
  const counts = byName.get(name) ?? { hits: 0, misses: 0, caches: [] };
  byName.set(name, counts);
  counts.caches = [...counts.caches.filter((other) => other.deref()), new WeakRef(cache)];
  return counts;
}

/** The hits and misses since this thread started, and the present sizes. */
export function cacheUsage(): CacheUsage[] {
  return Array.from(byName, ([name, { hits, misses, caches }]) => {
    const sumOf = (field: 'bytes' | 'size') => caches.reduce((sum, cache) => sum + (cache.deref()?.[field] ?? 0), 0);
    return { name, hits, misses, bytes: sumOf('bytes'), entries: sumOf('size') };
  });
}

/** A long weekend fits. */
export const cacheIdleDaysMax = 4;

/** Call it once a day. Nothing else tells a cache that its keys are of queries, segments or pods that are gone. */
export function ageCaches(): void {
  for (const { caches } of byName.values()) for (const cache of caches) cache.deref()?.age(cacheIdleDaysMax);
}

/** Adds the caches of one or more threads to the metrics. */
export function reportCaches(metrics: Metrics, usage: () => readonly CacheUsage[] = cacheUsage): void {
  const byCache = (field: Exclude<keyof CacheUsage, 'name'>) => ({
    labels: ['cache'],
    values: () => usage().map((one) => [{ cache: one.name }, one[field]] as const),
  });
  metrics.counter({ name: 'signaldb_cache_hits_total', help: 'Look-ups that found an entry', ...byCache('hits') });
  metrics.counter({ name: 'signaldb_cache_misses_total', help: 'Look-ups that found none', ...byCache('misses') });
  metrics.gauge({
    name: 'signaldb_cache_bytes',
    help: 'Memory of a cache that is limited in bytes',
    ...byCache('bytes'),
  });
  metrics.gauge({ name: 'signaldb_cache_entries', help: 'Number of entries in a cache', ...byCache('entries') });
}
