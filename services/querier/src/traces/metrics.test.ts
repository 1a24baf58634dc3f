import { Readable } from 'node:stream';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type Direction, filesByTime } from '@signaldb/query-kit/walk';
import type { SpanFile } from '@signaldb/trace-engine';
import { epochNs, tracesOf } from '../testing/spans.ts';
import { TestQuerier } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';
import { joinTenants } from './join-tenants.ts';

const second = 1_000_000_000n;

let world: TestWorld;
let querier: TestQuerier;
beforeAll(async () => {
  world = await TestWorld.open();
  querier = new TestQuerier(world);
  // One trace that crosses two tenants.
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

it('measures the spans of several tenants together, and relates them across tenants', async () => {
  expect(await samplesOf('{} | avg_over_time(duration)', 'one')).toEqual([1]);
  expect(await samplesOf('{} | avg_over_time(duration)', 'one', ['two', 'nobody'])).toEqual([2]);
  expect(await samplesOf('{} | count_over_time()', 'two', ['one'])).toEqual([3]);
  expect(await samplesOf('{} > {} | count_over_time()', 'two', ['one'])).toEqual([1]);
  expect(await samplesOf('{} > {} | count_over_time()', 'two')).toEqual([0]);
  expect(await samplesOf('{} | count_over_time()', 'nobody')).toEqual([]);
});

it('looks for parents only within the reach that a query names', async () => {
  const parent = { trace: 'd', id: 'a', at: -600n * second, durationNs: second };
  await world.write('traces', tracesOf([parent]), 'far');
  await world.write('traces', tracesOf([{ ...parent, id: 'b', parent: 'a', at: 0 }]), 'far');
  const q = '{ parent.duration > 0s } | count_over_time()';
  expect(await samplesOf(q, 'far')).toEqual([1]);
  expect(await samplesOf(`${q} with(reach=5m)`, 'far')).toEqual([0]);
  expect(await samplesOf(`${q} with(reach=11m)`, 'far')).toEqual([1]);
});

it('counts spans at their end if the query says so', async () => {
  const q = '{} | count_over_time() with(time="end")';
  expect([await samplesOf(q, 'one'), await samplesOf(q, 'two')]).toEqual([[2], [0]]);
});

it.each(['{} >> { duration > 3s }', '{ duration < 2s } && { duration > 3s }', '{} | count() > 2'])(
  'finds a trace that crosses tenants by %s',
  async (q) => {
    const ticket = { kind: 'search', q, tenant: 'two', limit: 5, spss: 3 } as const;
    const together = await querier.get({ ...ticket, otherTenants: ['nobody', 'one'] });
    expect(together.rows).toHaveLength(1);
    expect((await querier.get(ticket)).rows).toEqual([]);
  },
);

it('merges the listings of tenants by time, and asks each index only about its own files', async () => {
  const filesAt = (...times: bigint[]) =>
    times.map((at) => ({ key: `${at}`, times: { min: at, max: at } }) as SpanFile);
  const keysOf = (files: readonly SpanFile[]) => files.map(({ key }) => key).join('');
  const lazy = filesAt(1n, 4n, 6n);
  const manifests = [{ times: {}, fileCount: 3, files: async () => lazy }];
  const { files, listing, withTraces } = joinTenants([
    { groups: [], files: filesAt(3n, 2n, 5n) },
    { groups: [], listing: { manifests, runningIn: async () => lazy }, withTraces: async (own) => own.slice(1, 2) },
    { groups: [] },
  ]);
  const byTime = (direction: Direction, times = {}) =>
    Readable.from(filesByTime({ files: files!, manifests: listing!.manifests }, direction, times)).toArray();
  const newestFirst = await byTime('backward');
  expect(keysOf(newestFirst)).toBe('654321');
  expect(keysOf(await byTime('forward', { min: 2n }))).toBe('23456');
  expect(keysOf(await withTraces!(newestFirst, []))).toBe('5432');
  expect(keysOf(await withTraces!(await listing!.runningIn({}), []))).toBe('4');
});
