import { afterAll, afterEach, beforeAll, expect, it, jest } from '@jest/globals';
import { otlpMetric, otlpRequest } from '@signaldb/metric-engine/testing/otlp-points';
import { parsePromqlResult, ruleOrigin } from '@signaldb/protocol';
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

async function ask(view: string | undefined, q = 'count(g)', tenant = 'default', waitedMs?: number) {
  const { batches, outcome } = await querier.get({ kind: 'promql', tenant, q, startMs: t0, endMs: t0, view, waitedMs });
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

it('serves a query from a barrier that began while it waited, unless its rows are gone or of the past', async () => {
  const pass = stopClock();
  const date = jest.spyOn(Date, 'now').mockReturnValue(t0);
  const after = (waitedMs: number) => ask(undefined, 'count(g)', 'default', waitedMs);
  pass(3000);
  await write();
  const before = (await after(1)) as number;
  await write();
  pass(4000);
  date.mockReturnValue(t0 + 3_600_000);
  expect(await after(1001)).toBe(before + 1);
  date.mockReturnValue(t0);
  expect([await after(1001), await after(999)]).toEqual([before, before + 1]);
  await write();
  await world.commit();
  expect(await after(1001)).toBe(before + 2);
});

it('asks again for its own times if the barrier of its wait lacks rows', async () => {
  jest.spyOn(Date, 'now').mockReturnValue(t0);
  const expected = await ask(undefined);
  const state = { ...world.cluster.state, revision: 0 };
  jest.spyOn(world.cluster, 'currentState').mockResolvedValueOnce({ state, isCurrent: true });
  expect(await ask(undefined, 'count(g)', 'default', 0.001)).toBe(expected);
});

it('reports its work only for the query of a rule', async () => {
  const ticket = { kind: 'promql', tenant: 'default', q: 'count(g)', startMs: t0, endMs: t0 } as const;
  const workOf = async (more: object) => (await querier.get({ ...ticket, ...more })).outcome.workedMs;
  expect([await workOf({ origin: ruleOrigin('Down', undefined) }), await workOf({})]).toEqual([
    expect.any(Number),
    undefined,
  ]);
});
