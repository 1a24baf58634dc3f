import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { epochNs, tracesOf } from '../testing/spans.ts';
import { TestQuerier } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

const second = 1_000_000_000n;

let world: TestWorld;
let querier: TestQuerier;
beforeAll(async () => {
  world = await TestWorld.open();
  querier = new TestQuerier(world);
  // The same trace id in two tenants: the child of one must not become a child of the other's root.
  const root = { trace: 'a', id: 'a', at: 0, durationNs: 1n * second };
  const child = { trace: 'a', id: 'b', parent: 'a', at: 0, durationNs: 4n * second };
  await world.write('traces', tracesOf([root, { ...root, id: 'c' }]), 'one');
  await world.write('traces', tracesOf([child]), 'two');
});
afterAll(async () => {
  await querier.close();
  await world.close();
});

const samplesOf = async (q: string, tenant: string, otherTenants?: string[]) => {
  const range = { start: epochNs - second, end: epochNs + second };
  const ticket = { kind: 'metrics', q, tenant, ...range, exemplars: 0, ...(otherTenants && { otherTenants }) } as const;
  const { rows, outcome } = await querier.get(ticket);
  expect(outcome.status).toBe('COMPLETE');
  return rows.flatMap(({ samples }) => [...(samples as Iterable<number>)]);
};

it('measures the spans of several tenants together, but relates only those of one', async () => {
  expect(await samplesOf('{} | avg_over_time(duration)', 'one')).toEqual([1]);
  expect(await samplesOf('{} | avg_over_time(duration)', 'one', ['two', 'nobody'])).toEqual([2]);
  expect(await samplesOf('{} | count_over_time()', 'two', ['one'])).toEqual([3]);
  expect(await samplesOf('{} > {} | count_over_time()', 'two', ['one'])).toEqual([0]);
  expect(await samplesOf('{} | count_over_time()', 'nobody')).toEqual([]);
});
