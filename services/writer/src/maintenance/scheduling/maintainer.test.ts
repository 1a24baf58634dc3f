import { expect, it } from '@jest/globals';
import { rendezvous } from '@signaldb/cluster';
import type { ServiceEntry } from '@signaldb/protocol';
import { maintainerMetadata, maintainerOf } from './maintainer.ts';

const writer = (serviceId: string, metadata: object = maintainerMetadata) => ({ serviceId, metadata }) as ServiceEntry;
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

it('agrees with a writer of an earlier version', () => {
  const writers = [writer('a'), writer('b', {})];
  for (const tenant of tenants)
    expect(maintainerOf(writers, tenant, 'logs')).toBe(rendezvous(`${tenant}/logs`, writers, (one) => one.serviceId));
});
