import { afterAll, afterEach, beforeAll, expect, it, jest } from '@jest/globals';
import { otlpMetric, otlpRequest } from '@signaldb/metric-engine/testing/otlp-points';
import { parsePromqlResult } from '@signaldb/protocol';
import { TestQuerier } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

const t0 = Date.UTC(2026, 0, 1, 12);
let world: TestWorld;
let querier: TestQuerier;
let written = 0;

function write(timeMs = t0) {
  const request = otlpRequest({ pod: `p${written++}` }, otlpMetric('gauge', 'g', [{ timeMs, asInt: 1 }]));
  return world.writeMany('metrics', [Buffer.from(JSON.stringify(request))], 'json');
}

async function ask(view: string | undefined, q = 'count(g)', tenant = 'default') {
  const { batches, outcome } = await querier.get({ kind: 'promql', tenant, q, startMs: t0, endMs: t0, view });
  const result = parsePromqlResult(batches);
  return outcome.status === 'COMPLETE' && 'series' in result ? result.series[0]?.values[0] : outcome.status;
}

/** A view ends by this clock. */
function stopClock() {
  const nowMs = performance.now();
  const clock = jest.spyOn(performance, 'now').mockReturnValue(nowMs);
  return (passedMs: number) => clock.mockReturnValue(nowMs + passedMs);
}

beforeAll(async () => {
  world = await TestWorld.open();
  await write(t0 - 3 * 3_600_000);
  await write();
  await world.commit();
  await write();
  querier = new TestQuerier(world);
  await ask(undefined);
});
afterEach(() => void jest.restoreAllMocks());
afterAll(async () => {
  await querier.close();
  await world.close();
});

it('passes one barrier and loads each table once for a view, whatever times its queries read', async () => {
  stopClock();
  const loads = jest.spyOn(world.catalog, 'loadTable');
  const barriers = jest.spyOn(world.cluster, 'currentState');
  const queries = ['count(g)', 'count(last_over_time(g[1d]))', 'count(g offset 3h)', 'sum(g)'];
  const results: unknown[] = [];
  for (const q of queries) results.push(await ask('one', q));
  expect(results).toEqual([2, 3, 1, 2]);
  expect([barriers.mock.calls.length, loads.mock.calls.length]).toEqual([1, 5]);
  expect(await ask('one', 'count(g)', 'other')).toBeUndefined();
});

it('shows later writes in other views, without a view, and after a while', async () => {
  const pass = stopClock();
  const before = (await ask('two')) as number;
  await write();
  expect([await ask('two'), await ask('three'), await ask(undefined)]).toEqual([before, before + 1, before + 1]);
  pass(2001);
  expect(await ask('two')).toBe(before + 1);
});

it('does not keep a view that lacks rows, or whose tables could not be loaded', async () => {
  stopClock();
  const expected = await ask(undefined);
  const state = { ...world.cluster.state, revision: 0 };
  jest.spyOn(world.cluster, 'currentState').mockResolvedValueOnce({ state, isCurrent: true });
  expect([await ask('four'), await ask('four')]).toEqual(['PARTIAL', expected]);
  jest.spyOn(world.catalog, 'loadTable').mockRejectedValueOnce(new Error('no connection'));
  expect([await ask('five'), await ask('five')]).toEqual([expected, expected]);
});

it('lists the rows again if those of the view are gone', async () => {
  stopClock();
  await write();
  const expected = await ask('six', 'count(g offset 3h)').then(() => written - 1);
  await world.commit();
  expect(await ask('six')).toBe(expected);
});

it('serves queries for a while after a slow barrier has ended', async () => {
  const pass = stopClock();
  const state = world.cluster.currentState.bind(world.cluster);
  const barriers = jest.spyOn(world.cluster, 'currentState').mockImplementationOnce(() => pass(3000) && state());
  await ask('seven');
  pass(5000);
  await ask('seven');
  expect(barriers).toHaveBeenCalledTimes(1);
});
