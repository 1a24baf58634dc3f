import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { epochNs, traceIdOf, tracesOf } from '../testing/spans.ts';
import { TestQuerier } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

const hourNs = 3_600_000_000_000n;

let world: TestWorld;
let querier: TestQuerier;
beforeAll(async () => {
  world = await TestWorld.open();
  // Room for the traces of one file.
  querier = new TestQuerier(world, { traceFilterBytesMax: 500 });
  await world.write('traces', tracesOf(['a', 'b', 'c', 'd'].map((trace) => ({ trace, id: trace }))));
  await world.write('traces', tracesOf([{ trace: 'e', id: 'e', at: 3n * hourNs }]));
});
afterAll(async () => {
  await querier.close();
  await world.close();
});

it('answers queries of a short time, however many traces the tenant has', async () => {
  const times = { start: epochNs + 2n * hourNs + 1n, end: epochNs + 4n * hourNs };
  for (let i = 0; i < 2; i++) {
    const { rows } = await querier.get({ kind: 'search', q: '{}', ...times });
    expect(rows.map((row) => row.trace_id)).toEqual([traceIdOf('e')]);
  }
  await expect(querier.get({ kind: 'search', q: '{}' })).rejects.toThrow('querier.traceFilterBytesMax');
});

it('applies the querier’s own limits, whatever the ticket asks for', async () => {
  const limited = new TestQuerier(world, { searchLimitMax: 2, tagsLimitMax: 3 });
  try {
    expect((await limited.get({ kind: 'search', q: '{}', limit: 10 })).rows).toHaveLength(2);
    expect((await limited.get({ kind: 'tag_values', tag: 'span:id', limit: 10 })).rows).toHaveLength(3);
  } finally {
    await limited.close();
  }
});
