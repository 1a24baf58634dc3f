// What a group does while its watermark stands still, and afterwards.
import { expect, test } from '@jest/globals';
import { ruleJson } from '../report/api-json.ts';
import { minute, simulate } from '../testing/simulated-group.ts';
import { TenantWatermarks } from '../watermark/tenant-watermarks.ts';
import { stateOf } from './alerts.ts';
import { decodeState, encodeState } from './rule-state.ts';

const high = { alert: 'High', expr: 'load > 0' };

/** All senders fall silent after the second evaluation. */
async function stalled(rules: object[], ...series: string[]) {
  const world = simulate(rules, series);
  await world.run(2);
  world.watermark = {
    timeMs: world.nowMs + 1,
    holes: [],
    stall: { names: ['agent'], silentSinceMs: world.nowMs, resumedMs: 0 },
  };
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
  expect([rule!.error, failing!.alerts.size]).toEqual([expect.stringContaining('senders of metrics'), 0]);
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

test('the API says at once what a rule is waiting for', async () => {
  const world = await stalled([high], 'load 0x9');
  const rule = world.evaluator.group.rules[0]!;
  const json = () =>
    ruleJson(rule, decodeState(encodeState(world.evaluator.state).text).rules.get(rule.id), { hasAlerts: false });
  await world.run(1);
  expect(json()).toMatchObject({ health: 'ok', waitingFor: 'senders of metrics' });
  world.watermark = { timeMs: Infinity, holes: [] };
  await world.run(1);
  expect(json()).not.toHaveProperty('waitingFor');
});

const lines = { record: 'load', expr: 'count_over_time({app="a"} |= "x" [1m])' };

test.each([
  ['metrics', 0, [high], 'fr'],
  ['metrics', 1, [high], 'ffr'],
  ['metrics', Infinity, [high], `${'f'.repeat(16)}r`],
  ['metrics', Infinity, [{ ...high, alert: 'Watchdog' }], 'fr'],
  ['logs', 1, [high], 'fr'],
  ['logs', 1, [high, lines], 'ffr'],
])('if %s are shed for %d ms, the first of %j is %s', async (shed, forMs, rules, states) => {
  const world = simulate(rules, ['load 1 0x20'], { query_offset: '0s' });
  const { query } = world.storage;
  world.storage.query = async (one) => (one.language === 'promql' ? query(one) : []);
  const of = (signal: string) => ({ ...world.watermark, shedMs: signal === shed ? world.startMs + forMs : undefined });
  expect(await world.run(states.length, 0, { watermarks: { of, isUnreachable: false } })).toBe(states);
});

test.each([
  [480, 0, false, '------'],
  [480, 2, false, '------'],
  [480, 2, true, '------'],
  [480, Infinity, false, '--ppff'],
  [30, 1, false, '------'],
])(
  'after a standstill of %i minutes, a sender returns in %d; rules were waiting: %s; absence is %s',
  async (minutes, returnsIn, wasWaiting, states) => {
    const world = simulate([{ alert: 'Gone', expr: 'absent(up)', for: '2m' }], []);
    const watermarks = new TenantWatermarks(5 * minute, { atMs: world.nowMs, signals: {} });
    async function run(delivers: boolean, seconds = 60): Promise<string> {
      const endMs = world.nowMs + minute;
      for (let atMs = endMs - seconds * 1000 + 5000; atMs <= endMs; atMs += 5000) {
        const arrivals = delivers ? [{ signal: 'metrics', sender: 1, atMs, newestMs: atMs, rows: 1 }] : [];
        watermarks.observe([{ startedMs: 0, keptSinceMs: 0, arrivals }], atMs);
      }
      if (delivers) await world.storage.write([{ labels: ['__name__', 'up'], value: 1 }], endMs + 1);
      return world.run(1, 0, { watermarks });
    }
    for (const delivers of [true, true, !wasWaiting]) await run(delivers);
    world.nowMs += minutes * minute;
    let seen = await run(returnsIn === 0, 5);
    while (seen.length < states.length) seen += await run(seen.length + 1 >= returnsIn);
    expect(seen).toBe(states);
  },
);
