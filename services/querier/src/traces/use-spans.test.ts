import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { epochNs, traceIdOf, tracesOf } from '../testing/spans.ts';
import { TestQuerier } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

const hourNs = 3_600_000_000_000n;

let world: TestWorld;
let querier: TestQuerier;
beforeAll(async () => {
  world = await TestWorld.open();
  // No filter fits.
  querier = new TestQuerier(world, { traceFilterBytesMax: 500 });
  await world.write('traces', tracesOf(['a', 'b', 'c', 'd'].map((trace) => ({ trace, id: trace }))));
  await world.write('traces', tracesOf([{ trace: 'e', id: 'e', at: 3n * hourNs }]));
});
afterAll(async () => {
  await querier.close();
  await world.close();
});

it('answers searches, however many traces the tenant has', async () => {
  const times = { start: epochNs + 2n * hourNs + 1n, end: epochNs + 4n * hourNs };
  for (let i = 0; i < 2; i++) {
    const { rows } = await querier.get({ kind: 'search', q: '{}', ...times });
    expect(rows.map((row) => row.trace_id)).toEqual([traceIdOf('e')]);
  }
  expect((await querier.get({ kind: 'search', q: '{} | count() > 0' })).rows).toHaveLength(5);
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

it('ends a list of long values at its limit in bytes', async () => {
  const prompts = Array.from({ length: 30 }, (_, i) => `${99 - i} `.padEnd(300_000, 'x'));
  await world.write(
    'traces',
    tracesOf(prompts.map((prompt, i) => ({ trace: 'a', id: `1${i}`, attributes: { prompt } }))),
    'chat',
  );
  const { rows } = await querier.get({ kind: 'tag_values', tag: 'span.prompt', tenant: 'chat' });
  expect(rows.map(({ value }) => Number.parseInt(value as string, 10))).toEqual(
    Array.from({ length: 14 }, (_, i) => 70 + i),
  );
});

it('finds a long trace in the times at which it was running, in files that are listed by their start', async () => {
  const minuteNs = hourNs / 60n;
  await world.write('traces', tracesOf([{ trace: 'f', id: '1', name: 'job', durationNs: 9n * hourNs }]), 'long');
  await world.write('traces', tracesOf([{ trace: 'f', id: '2', parent: '1', status: 2, at: 2n * hourNs }]), 'long');
  await world.write('traces', tracesOf([{ trace: 'a', id: '3', status: 2, at: 2n * hourNs + minuteNs }]), 'long');
  await world.commit();
  await world.forgetHot();
  const roomy = new TestQuerier(world);
  try {
    const times = { tenant: 'long', start: epochNs + 8n * hourNs, end: epochNs + 10n * hourNs };
    const search = async (q: string, range = times) =>
      (await roomy.get({ kind: 'search', q, ...range })).rows.map((row) => row.trace_id);
    for (const q of ['{ duration > 1h }', '{ status = error }']) expect(await search(q)).toEqual([traceIdOf('f')]);
    expect(await search('{}', { ...times, start: epochNs + 9n * hourNs + 1n })).toEqual([]);
    expect((await roomy.get({ kind: 'trace', traceId: 'f', ...times })).rows).toHaveLength(2);
    expect((await roomy.get({ kind: 'tag_values', tag: 'name', ...times })).rows).toMatchObject([{ value: 'job' }]);
  } finally {
    await roomy.close();
  }
});
