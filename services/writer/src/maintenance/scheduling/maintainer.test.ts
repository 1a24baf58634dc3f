import { expect, it } from '@jest/globals';
import type { ServiceEntry } from '@signaldb/protocol';
import { maintainerOf, shardOf } from './maintainer.ts';

const writer = (serviceId: string) => ({ serviceId }) as ServiceEntry;
const tenants = Array.from({ length: 20 }, (_, i) => `tenant-${i}`);

it('gives the signals of each tenant to different writers, whatever their order', () => {
  const writers = ['a', 'b', 'c'].map((id) => writer(id));
  for (const tenant of tenants) {
    const among = (all: ServiceEntry[]) =>
      ['traces', 'logs', 'metrics_gauge'].map((table) => maintainerOf(all, tenant, table));
    expect(new Set(among(writers)).size).toBe(3);
    expect(among(writers.toReversed())).toEqual(among(writers));
  }
  expect(maintainerOf([], 'acme', 'logs')).toBeUndefined();
});

it.each([
  ['three writers', [writer('c'), writer('a'), writer('b')], 'logs', ['1/3', '2/3', '0/3']],
  ['a writer that the others take for lost', [writer('a'), writer('b')], 'traces', ['0/2', '1/2', '']],
  ['one writer', [writer('a')], 'traces', ['', '', '']],
  ['another table', [writer('a'), writer('b')], 'orders', ['', '', '']],
])('divides the hours with %s', (_, writers, table, shards) => {
  const found = ['a', 'b', 'c'].map((id) => shardOf(writers, id, table));
  expect(found.map((shard) => (shard ? `${shard.place}/${shard.count}` : ''))).toEqual(shards);
});
