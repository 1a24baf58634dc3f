import { expect, test } from '@jest/globals';
import { readRuleGroup } from '../files/read-rules.ts';
import { groupOf } from '../files/rule-group.ts';
import { high, minute, simulate } from '../testing/simulated-group.ts';
import { checkResultSize } from './evaluation.ts';
import { NoCapacityError } from './storage.ts';

test.each([
  [high, 0, 3, true],
  [high, 0, 4, false],
  [{ record: 'copy', expr: 'load' }, 0, 4, true],
  [{ record: 'copy', expr: 'load' }, 4, 4, true],
  [{ record: 'copy', expr: 'load' }, 4, 5, false],
])('%j in a group with the limit %i may have %i series: %s', (rule, limit, length, fits) => {
  const { evaluator } = simulate([rule], [], { limit });
  const check = () => checkResultSize(evaluator.group.rules[0]!, length, evaluator);
  if (fits) expect(check).not.toThrow();
  else expect(check).toThrow('limit');
});

const ranged = 'max_over_time(load[1m]) > 0';

// Times are relative to the evaluation that finds the condition false.
test.each([
  [high.expr, 0, [], 'r'],
  [high.expr, -1, [], 'f'],
  [ranged, 0, [[0, 1]], 'f'],
  [ranged, 0, [[1, 2]], 'r'],
  [ranged, 0, [[-1, 0]], 'r'],
  [high.expr, 0, [[-210_000, 1]], 'f'],
  [high.expr, 0, [[-209_999, 1]], 'r'],
])('%s with a watermark at %i ms and the holes %j is %s', async (expr, watermarkMs, holes, state) => {
  const world = simulate([{ ...high, expr }], ['load 1 0']);
  await world.run(1);
  const at = (ms = 0) => world.nowMs + minute + ms;
  world.watermark = {
    timeMs: at(watermarkMs),
    holes: holes.map(([since, until]) => ({ sinceMs: at(since), untilMs: at(until) })),
  };
  expect(await world.run(1)).toBe(state);
});

test.each([
  ['the rule', false, 0, `${'-'.repeat(15)}f`],
  ['SignalDBRuleFailing', false, 1, '--'],
  ['SignalDBRuleFailing', true, 1, 'pf'],
])(
  'while no data arrives, %s pages after a bound; acceptors unreachable: %s',
  async (_, isUnreachable, rule, states) => {
    const world = simulate([high], ['load 1x20']);
    const watermarks = { of: () => ({ timeMs: 0, holes: [] }), isUnreachable };
    expect(await world.run(states.length, rule, { watermarks })).toBe(states);
  },
);

test.each([
  [undefined, ['recording A', 'alerting A', 'alerting B']],
  [['A'], ['recording A', 'alerting B']],
])('a group with the paused alerts %j evaluates %j', (paused, expected) => {
  const rules = [{ record: 'A' }, { alert: 'A' }, { alert: 'B' }].map((rule) => ({ ...rule, expr: 'up' }));
  const group = groupOf({ ...readRuleGroup(JSON.stringify({ name: 'g', rules }))!, paused });
  expect(group.rules.map(({ type, name }) => `${type} ${name}`)).toEqual(expected);
});

test.each([
  [120_000, 1e6, '-'],
  [120_001, 1e6, 'f'],
  [1e6, 65_000, '-'],
  [1e6, 65_001, 'f'],
])(
  'after %i ms of silence, and %i ms after an outage, SignalDBRulesWaiting is %s',
  async (silentMs, resumedMs, state) => {
    const world = simulate([high], ['load 0']);
    const stall = { names: ['agent'], silentSinceMs: world.startMs - silentMs, resumedMs: world.startMs - resumedMs };
    world.watermark = { timeMs: 0, holes: [], stall };
    expect(await world.run(1, 2)).toBe(state);
  },
);

test.each([
  [1, 'capacity', ['2']],
  [2, 'capacity', ['1']],
  [2, 'an acceptor', ['3']],
])('after %i evaluations without %s, and one more, a recording has %j samples', async (times, lacking, expected) => {
  const world = simulate([{ record: 'copy', expr: 'load' }], ['load 1x9']);
  const { write } = world.storage;
  world.storage.write = () => Promise.reject(lacking === 'capacity' ? new NoCapacityError('full') : new Error('down'));
  await world.run(times);
  world.storage.write = write;
  await world.run(1);
  expect(await world.read('count_over_time(copy[1h])')).toEqual(expected);
});

test.each([
  [20 * minute, 17, `${'p'.repeat(17)}f`],
  [20 * minute + 1, 1, '---ppf'],
])('in and after a hole of %i ms that ends in %i minutes, absence is %s', async (lengthMs, minutes, states) => {
  const world = simulate([{ alert: 'Gone', expr: 'absent_over_time(up[1m])', for: '2m' }], []);
  const untilMs = world.startMs + minutes * minute;
  world.watermark = { timeMs: Infinity, holes: [{ sinceMs: untilMs - lengthMs, untilMs }] };
  expect(await world.run(states.length)).toBe(states);
});
