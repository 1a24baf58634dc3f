// What a group does while its watermark stands still, and afterwards.
import { expect, test } from '@jest/globals';
import { minute, simulate } from '../testing/simulated-group.ts';
import { stateOf } from './alerts.ts';

const high = { alert: 'High', expr: 'load > 0' };

/** Most senders fall silent after the second evaluation. */
async function stalled(rules: object[], ...series: string[]) {
  const world = simulate(rules, series);
  await world.run(2);
  world.watermark = { timeMs: world.nowMs + 1, holes: [], stall: { silentSinceMs: world.nowMs, resumedMs: 0 } };
  return world;
}

test.each([
  ['a firing alert is held', {}, '1 1 0x9', 'fff', 'r'],
  ['a short fault pages afterwards', {}, '0 0 0 1 0x9', '---', 'r'],
  ['a shortfall pages afterwards', { expr: 'sum_over_time(load[1m]) == 0' }, '1 1 0 1x9', '---', 'r'],
  ['the last sample fires an alert without for', {}, '0 0 1', 'fff', 'f'],
  ['the last sample does not count for for', { for: '2m' }, '0 1', 'ppp', 'f'],
  ['the last sample proves no minimum', { expr: 'min_over_time(load[2m]) > 0' }, '0 1', '---', 'r'],
  ['absence proves nothing', { expr: 'absent_over_time(load[1m])' }, '1 1', '---', 'f'],
  ['a rule without data goes on', { expr: 'vector(1)', for: '3m' }, '1', 'pff', 'f'],
  ['the heartbeat ends', { alert: 'Watchdog' }, '1x9', 'ffr', 'f'],
])('while senders are silent, %s', async (_, fields, values, during, after) => {
  const world = await stalled([{ ...high, ...fields }], `load ${values}`);
  expect(await world.run(3)).toBe(during);
  world.watermark = { timeMs: Infinity, holes: [] };
  expect(await world.run(1)).toBe(after);
});

test.each([
  ['ends a pending alert', '0 1 0 1x9', 'pppf'],
  ['lets one go on', '0 1x9', 'pfff'],
  ['starts none with a sample that may be old', '0 0 1x9', '---f'],
])('an evaluation just after the senders fall silent %s', async (_, values, states) => {
  const world = await stalled([{ ...high, for: '2m' }], `load ${values}`);
  world.watermark = { ...world.watermark, timeMs: world.nowMs + minute - 1000, minorityMs: Infinity };
  expect(await world.run(4)).toBe(states);
});

test('two spikes of a minority do not add up if no querier responds between them', async () => {
  const world = await stalled([{ ...high, for: '2m' }], 'load 0 1 0 1x9');
  world.watermark = { ...world.watermark, minorityMs: Infinity };
  world.failing = /load/;
  await world.run(1);
  world.failing = undefined;
  expect(await world.run(3)).toBe('ppf');
});

test('the fresh samples of a minority fire its alerts at once, and only once', async () => {
  const world = await stalled([{ ...high, for: '1m' }], 'load{host="live"} 0 0 0 1x9', 'load{host="silent"} 0 1');
  world.watermark = { ...world.watermark, minorityMs: Infinity };
  await world.run(3);
  const alerts = () => [...world.evaluator.rules[0]!.alerts.values()];
  expect(alerts().map((alert) => `${alert.labels[3]} ${stateOf(alert)}`)).toEqual(['silent pending', 'live firing']);
  const { unsent } = alerts()[1]!;
  world.watermark = { timeMs: Infinity, holes: [] };
  await world.run(1);
  expect(alerts()[1]!.unsent).toBe(unsent);
});

test.each([
  ['count_over_time({app="a"} |= "panic" [5m]) > 0', '-ff'],
  ['rate({app="a"} |= "error" [5m]) / rate({app="a"}[5m]) > 0.1', '---'],
  ['count_over_time({app="a"} |= "order" [5m]) < 9', '---'],
])('while no line arrives, %s is %s', async (expr, states) => {
  const world = await stalled([{ alert: 'A', expr, for: '1m' }]);
  world.storage.query = async () => [{ labels: [], value: 1 }];
  expect(await world.run(3)).toBe(states);
});

test('a wait of over two minutes raises an alert that names the signal', async () => {
  const world = await stalled([high], 'load 0x9');
  expect(await world.run(4, 2)).toBe('--ff');
  const [rule, failing] = world.evaluator.rules;
  expect([rule!.error, failing!.alerts.size]).toEqual([expect.stringContaining('most senders of metrics'), 0]);
  world.watermark = { timeMs: Infinity, holes: [] };
  expect(await world.run(1, 2)).toBe('r');
});

test.each([
  [/load/, 'ffr'],
  [/write/, 'rrr'],
  [/some samples/, 'fff'],
])('while %s fails, the heartbeat is %s', async (failing, states) => {
  const world = simulate([{ ...high, alert: 'Watchdog' }], ['load 1x9']);
  await world.run(1);
  world.failing = failing;
  expect(await world.run(3)).toBe(states);
});

test.each([
  ['absence does not page', 'absent_over_time(load[1m])', '1 1 _ _ _ 1', '-'],
  ['absence pages if it lasts', 'absent_over_time(load[1m])', '1 1', 'f'],
  ['a rule on last samples pages', 'sum(load) == 0', '1 1 1 0 1 1', 'r'],
])('after senders have dropped rows, %s', async (_, expr, values, state) => {
  const world = await stalled([{ ...high, expr }], `load ${values}`);
  await world.run(3);
  world.watermark = { timeMs: Infinity, holes: [{ sinceMs: world.watermark.timeMs, untilMs: world.nowMs + minute }] };
  expect(await world.run(1)).toBe(state);
});

test.each(['max(load) == 1', 'sum(load) / count(load) > 0.5'])('a minority does not prove %s', async (expr) => {
  const world = await stalled([{ ...high, expr }], 'load{host="a"} 1x9', 'load{host="b"} 2 2', 'load{host="c"} -9 -9');
  world.watermark = { ...world.watermark, minorityMs: Infinity };
  expect(await world.run(3)).toBe('---');
});

test('a fault in the backlog of a late sender pages, and no earlier page is repeated', async () => {
  const world = simulate([high], ['load{host="early"} 0 1 0x9', 'load{host="late"} 0']);
  await world.run(4);
  for (const [i, value] of [1, 0].entries())
    await world.storage.write(
      [{ labels: ['__name__', 'load', 'host', 'late'], value }],
      world.startMs + (i + 1) * minute,
    );
  world.watermark = { ...world.watermark, late: { sinceMs: world.startMs, untilMs: world.nowMs + minute } };
  for (const state of ['firing', 'resolved', 'resolved']) {
    await world.run(1);
    expect([...world.evaluator.rules[0]!.alerts.values()].map(stateOf)).toEqual(['resolved', state]);
  }
});

test('a result does not resolve an alert that the second cursor has fired from newer data', async () => {
  const world = simulate([high], ['load 0']);
  await world.run(2);
  world.watermark = { ...world.watermark, late: { sinceMs: world.startMs, untilMs: world.nowMs + minute } };
  const [reviewing, arrived] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const { storage, startMs } = world;
  const { query } = storage;
  storage.query = async (one) => {
    if (one.timeMs === startMs + minute) {
      reviewing.resolve();
      await arrived.promise;
    }
    const samples = await query(one);
    if (one.timeMs === startMs + 3 * minute) {
      await storage.write([{ labels: ['__name__', 'load'], value: 1 }], startMs + minute);
      arrived.resolve();
      await review;
    }
    return samples;
  };
  const review = world.run(1);
  await reviewing.promise;
  world.watermark = { ...world.watermark, late: undefined };
  expect(await world.run(2)).toBe('ff');
});
