import { expect, it } from '@jest/globals';
import { DormantTenants } from './dormant-tenants.ts';

it.each([
  [100, 1, 100],
  [250, 3, 100],
  [6000, 12, 500],
])('%d dormant tenants are all visited within %d rounds, %d at a time', (count, rounds, each) => {
  const dormant = new DormantTenants();
  const tenants = Array.from({ length: count }, (_, i) => `t${i}`);
  for (const tenant of tenants) dormant.add(tenant, []);
  const seen = new Set<string>();
  for (let round = 0; round < rounds; round++) {
    const leftOut = dormant.beginRound([]);
    const visited = tenants.filter((tenant) => !leftOut.has(tenant));
    expect(visited).toHaveLength(each);
    for (const tenant of visited) {
      seen.add(tenant);
      dormant.add(tenant, []);
    }
  }
  expect(seen.size).toBe(count);
  expect(dormant.beginRound([tenants.at(-1)!]).has(tenants.at(-1)!)).toBe(false);
});
