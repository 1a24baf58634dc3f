import { expect, it } from '@jest/globals';
import { Cache } from '@signaldb/runtime/cache';
import { bytesOfKept, type KeptOfFiles } from './kept-rows.ts';

it.each([[undefined], [[]], [[undefined]]])(
  'a cache has room for a limited number of results without marks: %j',
  async (kept) => {
    const cache = new Cache<KeptOfFiles | undefined>({ bytesMax: 1 << 20 });
    for (let i = 0; i < 5000; i++) await cache.load(`search ${i}`, async () => kept, bytesOfKept);
    expect([cache.has('search 0'), cache.has('search 4999')]).toEqual([false, true]);
  },
);
