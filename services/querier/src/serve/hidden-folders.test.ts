import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { Status } from '@signaldb/grpc';
import { tracesOf } from '../testing/spans.ts';
import { TestQuerier, type TestTicket } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

let world: TestWorld;
let querier: TestQuerier;
beforeEach(async () => {
  world = await TestWorld.open();
  querier = new TestQuerier(world);
});
afterEach(async () => {
  await querier.close();
  await world.close();
});

it.each<TestTicket>([
  { kind: 'search', q: '{}' },
  { kind: 'trace', traceId: 'a' },
  { kind: 'tags' },
  { kind: 'sql', sql: 'SELECT * FROM traces' },
])('clients don’t learn where the directory of the object store is if it disappears: %j', async (ticket) => {
  await world.write('traces', tracesOf([{ trace: 'a', id: '1' }]));
  await world.commit();
  await world.forgetHot();
  await rm(join(world.dir, 'warehouse'), { recursive: true });
  const error = await querier.get(ticket).catch((thrown) => thrown);
  expect(error).toMatchObject({ code: Status.UNAVAILABLE, details: expect.stringContaining('object store') });
  expect(error.details).not.toContain(world.dir);
});
