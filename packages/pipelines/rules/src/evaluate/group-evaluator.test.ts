import { describe, expect, test } from '@jest/globals';
import { readRuleGroup } from '../files/read-rules.ts';
import { groupOf } from '../files/rule-group.ts';
import { groupWith, high, minute, simulate, statesOf } from '../testing/simulated-group.ts';
import { previewAlerts } from './preview.ts';

describe('alerts', () => {
  test.each([
    [{}, '0 1 1 0 0 1', '-ffrrf'],
    [{ for: '2m' }, '1 1 0 1 1 1 0 1', 'pp-ppfrp'],
    [{ for: '90s' }, '1 1 1', 'ppf'],
    [{ keep_firing_for: '2m' }, '1 0 0 1 0 0 0', 'ffffffr'],
    [{ for: '1m', keep_firing_for: '5m' }, '1 0', 'p-'],
    [{}, '1 stale', 'fr'],
    [{}, '1 0x16', `f${'r'.repeat(16)}-`],
  ])('with %j and the values %s are %s', async (fields, values, states) => {
    expect(await simulate([{ ...high, ...fields }], [`load ${values}`]).run(states.length)).toBe(states);
  });

  test('have their labels and series, which end with them', async () => {
    const labels = { level: '{{ $labels.__name__ }}', host: '', alertname: 'ignored' };
    const world = simulate(
      [{ ...high, for: '1m', labels, annotations: { now: '{{ $value }}' } }],
      ['load{host="a"} 1 2 0'],
    );
    await world.run(2);
    expect(await world.read('{alertname="High"}')).toEqual([
      'ALERTS High firing load 1',
      `ALERTS_FOR_STATE High load ${Math.floor(world.startMs / 1000)}`,
    ]);
    expect([...world.evaluator.rules[0]!.alerts.values()]).toMatchObject([{ value: 2, annotations: { now: '2' } }]);
    await world.run(1);
    expect(await world.read('{alertname="High"}')).toEqual([]);
  });

  test.each([
    ['equal labels', { labels: { host: 'x' } }, {}, 1, /same labels/, 'ff'],
    ['too many alerts', {}, {}, 3, /4 alerts exceed the limit of 3/, 'ff'],
    ["the group's limit", {}, { limit: 1 }, 1, /exceeded limit of 1 with 2 alerts/, 'ff'],
  ])('fail on %s', async (_, fields, group, others, error, states) => {
    const input = ['load{host="a"} 1 1', ...Array.from({ length: others }, (_, i) => `load{host="${i}"} 0 1`)];
    const world = simulate([{ ...high, ...fields }], input, group);
    expect(await world.run(2)).toBe(states);
    expect(world.evaluator.rules[0]!.error).toMatch(error);
  });

  test('are not resolved by a query of the future, when the clock is set back while it runs', async () => {
    const world = simulate([high], ['load 1']);
    await world.run(1);
    const { evaluator, storage, nowMs } = world;
    await evaluator.evaluate(nowMs + minute, {
      ...storage,
      query: () => evaluator.evaluate(nowMs, storage).then(() => []),
    });
    expect(statesOf(evaluator)).toEqual(['firing']);
  });

  test.each([
    ['are held over the backlog that a slow recording rule drops', 'load', 11, true],
    ['are not held if its last samples cover that time', 'load', 3, false],
    ['are not held if it has no series', 'load > 1', 11, false],
  ])('%s', async (_, expr, outageMinutes, isHeld) => {
    const rules = [
      { record: 'copy', expr },
      { ...high, expr: 'copy > 1 or other > 0' },
    ];
    // The condition pauses in the last minute of the outage.
    const world = simulate(rules, ['load 1x20', `other 1x${outageMinutes - 1} 0 1 1 0`]);
    await world.run(1);
    world.failing = /load/;
    await world.run(outageMinutes);
    world.failing = /copy/;
    const { query } = world.storage;
    let lateMs = 0;
    world.storage.query = (one) => {
      if (one.expr === expr) lateMs += minute;
      return query(one);
    };
    await world.run(1, 1, { now: () => world.nowMs + lateMs });
    world.failing = undefined;
    expect(await world.run(2, 1)).toBe('fr');
    const [alert] = world.evaluator.rules[1]!.alerts.values();
    expect(alert!.activeAtMs === world.startMs).toBe(isHeld);
  });

  test('keep their state through an update, unless name or labels change', async () => {
    const world = simulate([high], ['load 1x9']);
    await world.run(1);
    world.evaluator.update(
      groupWith([
        { record: 'first', expr: '1' },
        { ...high, expr: 'load', for: '2m' },
      ]),
      world.nowMs,
    );
    expect(await world.run(2, 1)).toBe('ff');
    world.evaluator.update(groupWith([{ ...high, for: '2m', labels: { a: 'b' } }]), world.nowMs);
    expect(await world.run(1)).toBe('p');
    expect(await world.read('first or ALERTS')).toEqual(['ALERTS b High pending 1']);
  });
});

describe('recordings', () => {
  test('are seen by later rules, and are written together unless a rule reads them', async () => {
    const rules = [
      { record: 'a', expr: 'load * 2', labels: { by: '{{ a }}', host: '' } },
      { record: 'b', expr: '7' },
      { record: 'c', expr: '{__name__=~"a"} + 1' },
      { record: 'd', expr: 'load' },
    ];
    const world = simulate(rules, ['load{host="x"} 1 5']);
    await world.run(2);
    expect(await world.read('{__name__=~"[a-d]"}')).toEqual(['a {{ a }} 10', 'b 7', 'c {{ a }} 11', 'd x 5']);
    expect(world.writes).toBe(4);
  });

  test('lie query_offset in the past, but the times of alerts do not', async () => {
    const world = simulate([high, { record: 'copy', expr: 'load' }], ['load 1 2'], { query_offset: '1m' });
    expect(await world.run(2)).toBe('-f');
    expect(await world.read('copy', world.startMs)).toEqual(['copy 1']);
    expect([...world.evaluator.rules[0]!.alerts.values()][0]!.activeAtMs).toBe(world.nowMs);
  });

  test('do not end when a series moves to another rule of the group', async () => {
    const world = simulate(
      [
        { record: 'a', expr: 'load == 1' },
        { record: 'a', expr: 'load == 2' },
      ],
      ['load 1 2 1 3'],
    );
    for (const expected of [['a 1'], ['a 2'], ['a 1'], []]) {
      await world.run(1);
      expect(await world.read('a')).toEqual(expected);
    }
  });

  test('fail beyond the room for series', async () => {
    const world = simulate(
      [
        { record: 'a', expr: '1' },
        { record: 'b', expr: '1' },
      ],
      [],
    );
    await world.evaluator.evaluate(world.startMs, world.storage, { seriesRoom: 1 });
    expect(world.evaluator.rules.map(({ error }) => error)).toEqual([
      undefined,
      expect.stringContaining('rules.seriesMax'),
      undefined,
      undefined,
    ]);
  });

  test('of a deleted group end, except those that others have written', async () => {
    const world = simulate([{ record: 'a', expr: 'load' }], ['load{host="x"} 1', 'load{host="y"} 1']);
    await world.run(1);
    await world.storage.write([{ labels: ['__name__', 'a', 'host', 'y'], value: 2 }], world.nowMs + 7);
    world.evaluator.update(groupWith([]), world.nowMs + 8);
    await world.run(2);
    expect(await world.read('a')).toEqual(['a x 1', 'a y 2']);
    await world.run(1);
    expect(await world.read('a')).toEqual(['a y 2']);
  });
});

test.each([
  ['up == 0', {}, undefined, 0],
  ['SELECT 1', {}, undefined, 0],
  ['count_over_time({a="b"} |= "x" [1m])', {}, undefined, 45_000],
  ['count_over_time({a="b"} |= "[1s]" [5m])', {}, undefined, 0],
  ['absent_over_time({a="b"} |= "x" [5m])', {}, undefined, 45_000],
  ['{ status = error } | count_over_time()', {}, undefined, 0],
  ['{ status = error } | count_over_time()', { interval: '5m' }, undefined, 45_000],
  ["SELECT count(*) FROM logs WHERE time > ago('1m')", {}, undefined, 45_000],
  ['SELECT count(*) FROM logs WHERE time > NOW() - INTERVAL 1 MINUTE', { query_offset: '0s' }, 9, 0],
  ['count_over_time({a="b"} |= "x" [1m])', {}, 0, 0],
])('the offset of %s with %j and the setting %s is %i', (expr, more, queryOffsetMs, wanted) => {
  const definition = readRuleGroup(JSON.stringify({ name: 'x', rules: [{ alert: 'A', expr }], ...more }))!;
  expect(groupOf(definition, { intervalMs: minute, queryOffsetMs }).queryOffsetMs).toBe(wanted);
});

test('a preview lists the times in which alerts were pending and firing', async () => {
  async function* steps() {
    for (const [i, value] of [...'1011101'].entries())
      yield { timeMs: i * minute, samples: value === '1' ? [{ labels: [], value: 1 }] : [] };
  }
  const [rule] = groupWith([{ ...high, for: '2m' }]).rules;
  const episodes = await previewAlerts(rule!, steps(), { externalUrl: '', externalLabels: [] });
  expect(episodes).toEqual([
    { labels: { alertname: 'High' }, activeAtMs: 0, endedAtMs: minute },
    { labels: { alertname: 'High' }, activeAtMs: 2 * minute, firedAtMs: 4 * minute, endedAtMs: 5 * minute },
    { labels: { alertname: 'High' }, activeAtMs: 6 * minute },
  ]);
});
