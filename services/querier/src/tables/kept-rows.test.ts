import { expect, it } from '@jest/globals';
import { Lru } from '@signaldb/runtime/lru';
import { bytesOfKept, type KeptOfFiles } from './kept-rows.ts';

it.each([[undefined], [[]], [[undefined]]])(
  'a cache has room for a limited number of results without marks: %j',
  async (kept) => {
    const cache = new Lru<KeptOfFiles | undefined>(1 << 20, bytesOfKept);
    for (let i = 0; i < 5000; i++) await cache.get(`search ${i}`, async () => kept);
    expect([cache.has('search 0'), cache.has('search 4999')]).toEqual([false, true]);
  },
);
