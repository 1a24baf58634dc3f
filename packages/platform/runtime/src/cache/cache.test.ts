import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { createMetrics } from '../monitoring/metrics.ts';
import { ageCaches } from './cache-usage.ts';
import { Cache, type Charge, cacheUsage, reportCaches } from './index.ts';

afterEach(() => void jest.useRealTimers());

describe('eviction', () => {
  it.each([[{ bytesMax: 30 }], [{ entriesMax: 3 }]])('removes the least recently used entry: %j', (options) => {
    const cache = new Cache<string>(options);
    for (const key of 'abc') cache.set(key, key, 10);
    cache.get('a');
    cache.peek('b');
    cache.set('d', 'd', 10);
    cache.set('c', 'C', 10);
    expect([[...cache.values()].join(''), cache.bytes]).toEqual(['adC', 30]);
    expect([cache.shrink(15), [...cache.values()]]).toEqual([20, ['C']]);
    cache.deleteWhere((_, value) => value === 'C');
    expect([cache.size, cache.bytes, [...cache.values()]]).toEqual([0, 0, []]);
  });

  it('keeps the other entries if a value is too large', () => {
    const cache = new Cache<number>({ bytesMax: 10 });
    cache.set('small', 1, 5);
    expect([cache.set('large', 2, 11), ...cache.values()]).toEqual([2, 1]);
  });

  it('counts what a value takes later, but not after its eviction', () => {
    const cache = new Cache({ bytesMax: 100 });
    const charge = cache.add('a', (own): Charge => own);
    const sizes = [60, 60, 60].map((bytes) => {
      charge(bytes);
      return cache.bytes;
    });
    expect(sizes).toEqual([60, 0, 0]);
  });

  it('removes an entry at its age, which a new value starts again', () => {
    jest.useFakeTimers();
    const cache = new Cache<string>({ ageMsMax: 1000 });
    for (const key of 'ab') cache.set(key, key);
    jest.advanceTimersByTime(600);
    cache.get('a');
    cache.set('b', 'B');
    jest.advanceTimersByTime(600);
    expect([...cache.values()]).toEqual(['B']);
  });

  /** The share of hits among the keys that begin with `again`. */
  function hitShare(keys: readonly string[]): number {
    let seed = 1;
    function random(): number {
      seed = (seed * 48_271) % 2_147_483_647;
      return seed / 2_147_483_647;
    }
    const cache = new Cache({ entriesMax: 100, random });
    const hits = keys.filter((key) => cache.get(key) ?? !cache.set(key, true));
    return hits.length / keys.filter((key) => key.startsWith('again')).length;
  }

  it('at random keeps most of what is used often, however much is read once', () => {
    const keys = Array.from({ length: 10_000 }, (_, i) => [`once ${i}`, `again ${i % 10}`]);
    expect(hitShare(keys.flat())).toBeGreaterThan(0.95);
  });

  it('at random keeps a part of a repeated scan that does not fit', () => {
    expect(hitShare(Array.from({ length: 12_000 }, (_, i) => `again ${i % 120}`))).toBeGreaterThan(0.5);
  });
});

describe('loading', () => {
  it('creates a value once, even if it is undefined', async () => {
    const cache = new Cache({});
    const make = jest.fn(async () => undefined);
    await Promise.all([cache.load('a', make), cache.load('a', make)]);
    await cache.load('a', make);
    cache.memo('a', make);
    expect(make).toHaveBeenCalledTimes(1);
  });

  it('shares a failure, but does not keep it', async () => {
    const cache = new Cache({});
    const both = [cache.load('a', () => Promise.reject(new Error('no'))), cache.load('a', async () => 1)];
    expect((await Promise.allSettled(both)).map(({ status }) => status)).toEqual(['rejected', 'rejected']);
    expect(await cache.load('a', async () => 2)).toBe(2);
  });

  it('lets a waiting query load the value if the first one is cancelled', async () => {
    const cache = new Cache<number>({});
    const first = cache.loadCancellable('a', () => Promise.reject(new Error('cancelled')), Number);
    const second = cache.loadCancellable('a', async () => 2, Number);
    await expect(first).rejects.toThrow('cancelled');
    expect([await second, cache.bytes]).toEqual([2, 2]);
  });
});

it('reports the sums of all caches of a name, in all threads', async () => {
  for (const bytes of [3, 4]) {
    const cache = new Cache({ name: 'example' });
    cache.get('a');
    cache.set('a', 1, bytes);
    cache.get('a');
    cache.get('a');
  }
  const own = cacheUsage().filter(({ name }) => name === 'example');
  const metrics = createMetrics();
  reportCaches(metrics, () => own);
  reportCaches(metrics, () => [{ name: 'example', hits: 10, misses: 20, bytes: 30, entries: 40 }]);
  await metrics.text();
  expect((await metrics.registry.metrics()).split('\n').filter((line) => line.includes('"example"'))).toEqual([
    'signaldb_cache_hits_total{cache="example"} 14',
    'signaldb_cache_misses_total{cache="example"} 22',
    'signaldb_cache_bytes{cache="example"} 37',
    'signaldb_cache_entries{cache="example"} 42',
  ]);
});

it('forgets what a named cache has not used for four days', () => {
  const [named, ofJob] = [new Cache({ name: 'aging' }), new Cache({})];
  for (const cache of [named, ofJob]) for (const key of ['used', 'idle']) cache.set(key, key);
  const days = Array.from({ length: 6 }, () => {
    named.get('used');
    ageCaches();
    return [...named.values()].join();
  });
  expect(days).toEqual([...Array(4).fill('idle,used'), 'used', 'used']);
  expect(ofJob.size).toBe(2);
});
