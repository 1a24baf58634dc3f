import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { epochNs, tracesOf } from '../testing/spans.ts';
import { TestQuerier, type TestTicket } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

let world: TestWorld;
let querier: TestQuerier;
beforeAll(async () => {
  world = await TestWorld.open();
  querier = new TestQuerier(world);
  await world.write('traces', tracesOf([{ trace: 'a', id: 'a', at: 0, name: 'old' }]));
  await world.commit();
  await world.write('traces', tracesOf([{ trace: 'b', id: 'b', at: 1, name: 'new' }]));
  await world.commit();
  await world.forgetHot();
});
afterAll(async () => {
  await querier.close();
  await world.close();
});

const stagesOf = async (ticket: TestTicket) => (await querier.get(ticket)).outcome.stages!;

it('tells what each stage of a search read, and that columns in the cache cost nothing', async () => {
  const search = { kind: 'search', q: '{ name = "new" }' } as const;
  const first = await stagesOf(search);
  expect(first).toMatchObject([
    { stage: 'list', files: 2 },
    { stage: 'open', files: 0, rowGroups: 0, recentBatches: 0 },
    { stage: 'find', files: 2, rowGroups: 2 },
    { stage: 'describe', files: 1, rowGroups: 1 },
  ]);
  expect(first[2]!.bytesRead).toBeGreaterThan(0);
  expect((await stagesOf(search)).map(({ bytesRead }) => bytesRead)).toEqual([0, 0, 0, 0]);
});

it('tells what a metrics query read, of all tenants', async () => {
  const range = { start: epochNs - 1n, end: epochNs + 1_000_000_000n, exemplars: 0 };
  const stages = await stagesOf({ kind: 'metrics', q: '{} | rate()', ...range, otherTenants: ['nobody'] });
  expect(stages.map(({ stage }) => stage).toSorted()).toEqual(['list', 'measure', 'open']);
  expect(stages.find(({ stage }) => stage === 'measure')).toMatchObject({ files: 2, rowGroups: 2 });
});
