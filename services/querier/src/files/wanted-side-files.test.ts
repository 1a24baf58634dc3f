import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { epochNs, tracesOf } from '../testing/spans.ts';
import { TestQuerier } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

it('ends its request for summaries before the querier has closed', async () => {
  await using cleanUp = new AsyncDisposableStack();
  const world = cleanUp.adopt(await TestWorld.open(), (opened) => opened.close());
  await world.write('traces', tracesOf(Array.from({ length: 13_000 }, (_, at) => ({ trace: 'a', id: '1', at }))));
  await world.commit();
  await world.forgetHot();
  const commitTable = world.catalog.commitTable.bind(world.catalog);
  const closing = Promise.withResolvers<void>();
  world.catalog.commitTable = (...args) => closing.promise.then(() => sleep(100)).then(() => commitTable(...args));
  const querier = new TestQuerier(world, { engineThreadsMax: 0 });
  const range = { start: epochNs - 1n, end: epochNs + 1_000_000_000n, exemplars: 0 };
  await querier.get({ kind: 'metrics', q: '{} | count_over_time()', ...range });
  closing.resolve();
  await querier.close();
  const { metadata } = await world.catalog.loadTable('default', 'traces');
  expect(Object.keys(metadata.properties).join()).toMatch(/summar/i);
});
