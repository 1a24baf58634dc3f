import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { tracesOf } from '../testing/spans.ts';
import { TestQuerier } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

let world: TestWorld;
let querier: TestQuerier;
beforeAll(async () => {
  world = await TestWorld.open();
  querier = new TestQuerier(world);
  const spans = Array.from({ length: 2000 }, (_, i) => ({ trace: 'a', id: (i + 1).toString(16), at: i }));
  // The older half is in the object store, and the newer one in a hot file.
  await world.write('traces', tracesOf(spans.slice(0, 1000)));
  await world.commit();
  await world.forgetHot();
  await world.write('traces', tracesOf(spans.slice(1000)));
});
afterAll(async () => {
  await querier.close();
  await world.close();
});

it.each([
  ['has all spans of a trace that is as large as allowed', 10_000_000, 2000, undefined],
  ['has the first spans of a larger trace, and says so', 100_000, expect.any(Number), true],
  ['has no span if the first one is too large', 10, 0, true],
])('%s', async (_, bytesMax, count, isCut) => {
  const { rows, outcome } = await querier.get({ kind: 'trace', traceId: 'a', bytesMax });
  expect([rows.length, outcome.status, outcome.isCut]).toEqual([count, 'COMPLETE', isCut]);
  expect(rows.map((row) => Number.parseInt(String(row.span_id), 16))).toEqual(rows.map((_row, i) => i + 1));
  if (bytesMax === 100_000) expect([rows.length > 100, rows.length < 2000]).toEqual([true, true]);
});

it('has only the wanted spans, also beyond the place where the whole trace is cut', async () => {
  const spanIds = ['7d0', '3', 'fffff'].map((id) => id.padStart(16, '0'));
  const { rows, outcome } = await querier.get({ kind: 'trace', traceId: 'a', bytesMax: 100_000, spanIds });
  const all = (await querier.get({ kind: 'trace', traceId: 'a' })).rows;
  expect([rows, outcome.isCut]).toEqual([[all[2], all[1999]], undefined]);
});

it.each([
  [1999, false],
  [2000, true],
])('with an outline above %i spans, has all columns of 2000: %s', async (outlineAbove, isWhole) => {
  const { rows } = await querier.get({ kind: 'trace', traceId: 'a', outlineAbove });
  const names = ['span_id', 'start_time', 'duration_ns', 'trace_id', 'name'];
  expect([rows.length, names.map((name) => name in rows[0]!)]).toEqual([2000, [true, true, true, isWhole, isWhole]]);
});
