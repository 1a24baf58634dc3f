import { deflateRawSync } from 'node:zlib';
import { describe, expect, test } from '@jest/globals';
import { groupWith, minute, simulate } from '../testing/simulated-group.ts';
import { stateOf } from './alerts.ts';
import { GroupEvaluator } from './group-evaluator.ts';
import { previewAlerts } from './preview.ts';
import { copyOfState, decodeState, encodeState } from './rule-state.ts';

const high = { alert: 'High', expr: 'load > 0' };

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
    ["the group's limit", {}, { limit: 1 }, 1, /exceeded limit of 1 with 2 alerts/, 'f-'],
  ])('fail on %s', async (_, fields, group, others, error, states) => {
    const input = ['load{host="a"} 1 1', ...Array.from({ length: others }, (_, i) => `load{host="${i}"} 0 1`)];
    const world = simulate([{ ...high, ...fields }], input, group);
    expect(await world.run(2)).toBe(states);
    expect(world.evaluator.rules[0]!.error).toMatch(error);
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
    expect(await world.run(2, 1)).toBe('pf');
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
    ]);
  });

  test('of a deleted group end, except those that others have written', async () => {
    const world = simulate([{ record: 'a', expr: 'load' }], ['load{host="x"} 1', 'load{host="y"} 1']);
    await world.run(1);
    await world.storage.write([{ labels: ['__name__', 'a', 'host', 'y'], value: 2 }], world.nowMs + 7);
    await world.read('a', world.nowMs + 9);
    await world.evaluator.endSeries({ deletedAtMs: world.nowMs + 8, nowMs: world.nowMs + 9 }, world.storage);
    expect(await world.read('a', world.nowMs + 9)).toEqual(['a y 2']);
  });
});

describe('a failure of SignalDB resolves no alert', () => {
  test.each([
    ['its query', [high], /load/, 'ffff', 'rr'],
    [
      'a query in a label',
      [{ alert: 'A', expr: 'vector(1)', labels: { a: '{{ query "load > 0" | len }}' } }],
      /load/,
      'ffff',
      'rr',
    ],
    [
      'a recording rule that it reads',
      [
        { record: 'copy', expr: 'load' },
        { alert: 'A', expr: 'count_over_time(copy[1m])' },
      ],
      /load/,
      'ffff',
      'ff',
    ],
  ])('%s', async (_, rules, failing, during, after) => {
    const world = simulate(rules, ['load 1 0x9']);
    await world.run(1);
    world.failing = failing;
    expect(await world.run(4, -2)).toBe(during);
    world.failing = undefined;
    expect(await world.run(2, -2)).toBe(after);
  });

  test('writes, until senders have had time to catch up', async () => {
    const world = simulate([high], ['load 1 1 0x9']);
    await world.run(1);
    world.failing = /write/;
    expect(await world.run(4)).toBe('ffff');
    expect(world.evaluator.rules[0]!.error).toBe('cannot write the results: no acceptor');
    world.failing = undefined;
    expect(await world.run(4)).toBe('fffr');
  });

  test('but not a tenant’s limit that rejects some of the results', async () => {
    const world = simulate([high], ['load 1 1 1 0']);
    world.failing = /some samples/;
    expect(await world.run(4)).toBe('fffr');
    expect(world.evaluator.rules[0]!.error).toBe('cannot write the results: too many series');
    expect([...world.evaluator.rules[1]!.alerts.values()].map(stateOf)).toEqual(['firing']);
  });

  test.each([
    ['a firing alert', {}, 'f', 'r'],
    ['a pending alert', { for: '9m' }, 'p', '-'],
  ])('a write that fails just when the data of %s is missing', async (_, fields, held, ended) => {
    const world = simulate([{ ...high, ...fields }], ['load 1 stale']);
    await world.run(1);
    world.failing = /write/;
    expect(await world.run(1)).toBe(held);
    world.failing = undefined;
    expect(await world.run(2)).toBe(held + ended);
  });

  test.each([
    ['queries and writes together, until senders have caught up', 'load', /load|write/, 4, 'fffr'],
    ['queries, until other groups have recorded again', 'job:load', /load/, 4, 'ffrr'],
    ['but one failed query delays nothing', 'job:load', /load/, 1, 'rrrr'],
  ])('%s', async (_, metric, failing, failures, after) => {
    const world = simulate([{ alert: 'A', expr: metric }], [`${metric} 1 stale`]);
    await world.run(1);
    world.failing = failing;
    expect(await world.run(failures)).toBe('f'.repeat(failures));
    world.failing = undefined;
    expect(await world.run(4)).toBe(after);
    expect(world.evaluator.rules.filter(({ error }) => error)).toEqual([]);
  });

  test.each([
    ['that it reads', 'first', 'firing'],
    ['that it reads through another', 'second', 'firing'],
    ['unless it reads only others', 'cycle', 'resolved'],
    ['unless it names no metric', '{job="x"}', 'resolved'],
  ])('a recording rule in another group, %s', async (_, selector, state) => {
    const recordings = simulate(
      [
        { record: 'second', expr: 'first' },
        { record: 'first', expr: 'broken' },
        { record: 'cycle', expr: 'cycle' },
      ],
      [],
    );
    recordings.failing = /broken/;
    await recordings.run(1);
    const world = simulate([{ alert: 'A', expr: `load or ${selector}` }], ['load 1 stale']);
    await world.run(1);
    await world.read('load', world.nowMs + minute);
    const tenantRules = () => recordings.evaluator.rules;
    await world.evaluator.evaluate(world.nowMs + minute, world.storage, { tenantRules });
    expect([...world.evaluator.rules[0]!.alerts.values()].map(stateOf)).toEqual([state]);
  });

  test('and raises an alert that names the cause', async () => {
    const world = simulate([high], []);
    world.failing = /load/;
    expect(await world.run(2, -1)).toBe('pf');
    expect([...world.evaluator.rules[1]!.alerts.values()][0]!.annotations.description).toBe('High: no querier');
    expect(await world.read('ALERTS')).toEqual(['ALERTS SignalDBRuleFailing firing shop file critical 1']);
    world.failing = undefined;
    expect(await world.run(1, -1)).toBe('r');
  });
});

describe('another evaluator', () => {
  function failOver(world: ReturnType<typeof simulate>, skippedMinutes: number): void {
    const [state, aliveAtMs] = [decodeState(encodeState(world.evaluator.state).text), world.nowMs];
    world.nowMs += skippedMinutes * minute;
    world.evaluator = world.create();
    world.evaluator.restore(state, { aliveAtMs, nowMs: world.nowMs + 1000 });
  }

  test.each([
    ['counts a failover for a pending alert', { for: '4m' }, '1x9', 1, 'pf'],
    ['does not count an outage', { for: '4m' }, '1x30', 10, 'pppf'],
    ['starts a pending alert over after hours', { for: '4m' }, '1x300', 200, 'ppppf'],
    ['keeps a firing alert after hours', { for: '1m' }, '1x300', 200, 'f'],
    ['resolves an alert that has ended during a failover', {}, '1 1 0', 0, 'r'],
    ['waits for the senders after an outage', {}, '1 1', 10, 'ffr'],
    ['continues keep_firing_for', { keep_firing_for: '2m' }, '1 0x9', 0, 'fr'],
  ])('%s', async (_, fields, values, skipped, states) => {
    const world = simulate([{ ...high, ...fields }], [`load ${values}`]);
    await world.run(2);
    failOver(world, skipped);
    expect(await world.run(states.length)).toBe(states);
  });

  test('ends the alerts of a rule that was removed meanwhile', async () => {
    const world = simulate([high], ['load 1 1']);
    await world.run(1);
    for (const alert of world.evaluator.rules[0]!.alerts.values()) alert.receipts.x = { atMs: 0, isResolved: false };
    const { state } = world.evaluator;
    world.evaluator = new GroupEvaluator(groupWith([]), world.options);
    world.evaluator.restore(state, { aliveAtMs: world.nowMs, nowMs: world.nowMs });
    expect(world.evaluator.abandoned).toMatchObject([
      { rule: { name: 'High' }, alerts: [{ resolvedAtMs: world.nowMs }] },
    ]);
    await world.run(1);
    expect(await world.read('ALERTS')).toEqual([]);
  });

  test("ends the series of the one before, and nobody else's", async () => {
    const world = simulate([{ record: 'a', expr: 'load > 0' }, high], ['load{host="x"} 1 0']);
    await world.run(1);
    await world.storage.write([{ labels: ['__name__', 'a', 'host', 'foreign'], value: 2 }], world.nowMs + 1);
    failOver(world, 0);
    await world.run(1);
    expect(await world.read('a or ALERTS')).toEqual(['a foreign 2']);
  });
});

test('a copy of the state stays as it was', async () => {
  const world = simulate([high], ['load 1 0']);
  await world.run(1);
  const [copy, before] = [copyOfState(world.evaluator.state), encodeState(world.evaluator.state)];
  await world.run(1);
  expect(encodeState(copy)).toEqual(before);
});

describe('a checkpoint', () => {
  const packed = (json: object) => deflateRawSync(JSON.stringify(json)).toString('base64');

  test('of format 1 is read, and a later one is rejected', () => {
    const alert = {
      labels: ['a', 'b'],
      annotations: {},
      value: 'NaN',
      activeAtMs: 5,
      receipts: { x: { atMs: 6, isResolved: false } },
    };
    const { rules } = decodeState(packed({ version: 1, rules: [{ id: 'r', alerts: [alert] }] }));
    expect([...rules.get('r')!.alerts.values()]).toEqual([{ ...alert, value: Number.NaN }]);
    expect(() => decodeState(packed({ version: 2 }))).toThrow(/upgrade/);
  });

  test('that is too large loses annotations first, and then alerts', () => {
    const noise = (i: number) => Array.from({ length: 20 }, (_, j) => Math.sin(i * 20 + j)).join();
    const alerts = new Map(
      Array.from({ length: 100 }, (_, i) => [
        `${i}`,
        { labels: ['a', `${Math.cos(i)}`], annotations: { a: noise(i) }, value: 1, activeAtMs: 1, receipts: {} },
      ]),
    );
    const kept = (charsMax: number) => {
      const { text, isComplete } = encodeState({ rules: new Map([['r', { alerts }]]) }, charsMax);
      expect(text.length).toBeLessThanOrEqual(charsMax);
      return [decodeState(text).rules.get('r')!.alerts.size, isComplete];
    };
    expect([kept(5000), kept(1300)]).toEqual([
      [100, true],
      [50, false],
    ]);
  });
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
