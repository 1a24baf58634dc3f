import { deflateRawSync } from 'node:zlib';
import { describe, expect, test } from '@jest/globals';
import { readRuleGroup } from '../files/read-rules.ts';
import { groupOf } from '../files/rule-group.ts';
import { dueAlerts, recordDelivery } from '../report/notifications.ts';
import { groupWith, minute, simulate } from '../testing/simulated-group.ts';
import { stateOf } from './alerts.ts';
import { GroupEvaluator } from './group-evaluator.ts';
import { neighboursIn } from './neighbours.ts';
import { previewAlerts } from './preview.ts';
import { decodeState, encodeState } from './rule-state.ts';
import { NoCapacityError, UnavailableError } from './storage.ts';

const high = { alert: 'High', expr: 'load > 0' };
const neighboursOf = (...groups: GroupEvaluator[]) =>
  neighboursIn(groups.map(({ group, state }) => ({ rules: group.rules, state })));
const statesOf = ({ reported }: GroupEvaluator) => reported.flatMap(({ alerts }) => [...alerts.values()].map(stateOf));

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
    expect(await world.run(4, rules.length - 1)).toBe(during);
    world.failing = undefined;
    expect(await world.run(2, rules.length - 1)).toBe(after);
  });

  test('writes', async () => {
    const world = simulate([high], ['load 1 1 0x9']);
    await world.run(1);
    world.failing = /write/;
    expect(await world.run(4)).toBe('ffff');
    expect(world.evaluator.rules[0]!.error).toBe('cannot write the results: no acceptor');
    world.failing = undefined;
    expect(await world.run(1)).toBe('r');
  });

  test('but not a tenant’s limit that rejects some of the results', async () => {
    const world = simulate([high], ['load 1 1 1 0']);
    world.failing = /some samples/;
    expect(await world.run(4)).toBe('fffr');
    expect(world.evaluator.rules[0]!.error).toBe('cannot write the results: too many series');
    expect([...world.evaluator.rules[1]!.alerts.values()].map(stateOf)).toEqual(['firing']);
  });

  test('a write that fails just when its data is missing', async () => {
    const world = simulate([high], ['load 1 stale']);
    await world.run(1);
    world.failing = /write/;
    expect(await world.run(1)).toBe('f');
    world.failing = undefined;
    expect(await world.run(1)).toBe('r');
  });

  test.each([
    ['queries and writes together', 'load', /load|write/, 1, 'rrrr'],
    ['queries alone', 'job:load', /load/, 4, 'rrrr'],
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
    await recordings.run(2);
    const world = simulate([{ alert: 'A', expr: `load or ${selector}` }], ['load 1 stale']);
    await world.run(1);
    await world.read('load', world.nowMs + minute);
    const neighbours = neighboursOf(recordings.evaluator);
    await world.evaluator.evaluate(world.nowMs + minute, world.storage, { neighbours });
    expect([...world.evaluator.rules[0]!.alerts.values()].map(stateOf)).toEqual([state]);
  });

  test('and raises an alert that names the cause', async () => {
    const world = simulate([high], []);
    world.failing = /load/;
    expect(await world.run(2, 1)).toBe('pf');
    expect([...world.evaluator.rules[1]!.alerts.values()][0]!.annotations.description).toBe('High: no querier');
    expect(await world.read('ALERTS')).toEqual(['ALERTS SignalDBRuleFailing firing shop file critical 1']);
    world.failing = undefined;
    expect(await world.run(1, 1)).toBe('r');
  });
});

describe('while writes fail', () => {
  test.each([
    ['the last data still fires an alert', high, 'ff'],
    ['a rule without data goes on', { alert: 'A', expr: 'vector(1)', for: '1m' }, 'pf'],
    ['a page does not wait for its series', { ...high, for: '1m' }, 'pf'],
  ])('%s', async (_, rule, states) => {
    const world = simulate([rule], ['load 1x30']);
    world.failing = /write/;
    expect(await world.run(states.length)).toBe(states);
    expect([...world.evaluator.rules[1]!.alerts.values()].map(stateOf)).toEqual(['firing']);
  });
});

test('on a full disk or beyond the rate limit, rules go on after a minute, and resolve nothing', async () => {
  const rules = [
    { record: 'copy', expr: 'load' },
    { ...high, expr: 'load > 0 or copy > 9', for: '1m' },
  ];
  const world = simulate(rules, ['load 1 1 1 0']);
  await world.run(1);
  world.storage.write = () => Promise.reject(new NoCapacityError('the disk is full'));
  expect(await world.run(4, 1)).toBe('pfff');
});

test('a rejected series holds back no alert', async () => {
  const rules = [
    { record: 'total', expr: 'sum(load)' },
    { alert: 'None', expr: 'total < 1' },
  ];
  const world = simulate(rules, ['load 1 0 1']);
  world.failing = /some samples/;
  expect(await world.run(3, 1)).toBe('-fr');
});

test.each([
  ['has never worked', '1x9', 'all', 'p-pfr'],
  ['has other series', '_ 1x9', 'all{cluster="a"}', 'p-pfr'],
  ['has series that the alert reads', '_ 1x9', 'all', 'p-pff'],
])('beside a failing recording rule of the same name that %s', async (_, twin, selector, states) => {
  const rules = [
    { record: 'all', expr: 'load{cluster="a"}' },
    { record: 'all', expr: 'load{cluster="b"} * on () group_left info' },
    { alert: 'High', expr: `${selector} > 0`, for: '1m' },
  ];
  const input = ['load{cluster="a"} 1 0 1 1 0', 'load{cluster="b"} 0x9', 'info{pod="x"} 1x9', `info{pod="y"} ${twin}`];
  expect(await simulate(rules, input).run(5, 2)).toBe(states);
});

describe('another evaluator', () => {
  function failOver(world: ReturnType<typeof simulate>, skippedMinutes: number, hasHole = false): void {
    const [state, aliveAtMs] = [decodeState(encodeState(world.evaluator.state).text), world.nowMs];
    world.nowMs += skippedMinutes * minute;
    world.evaluator = world.create();
    const nowMs = world.nowMs + 1000;
    const outage = { sinceMs: aliveAtMs, untilMs: nowMs };
    world.evaluator.restore(state, { aliveAtMs, nowMs, outage });
    if (hasHole) world.watermark = { timeMs: Infinity, holes: [{ ...outage, untilMs: nowMs + minute }] };
  }

  test.each([
    ['counts a failover for a pending alert', { for: '4m' }, '1x9', 1, 'pf'],
    ['counts an outage in which the condition has held', { for: '15m' }, '1x30', 10, 'pppf'],
    ['does not count the evaluations that it drops', { for: '25m' }, '1x60', 30, 'pppf'],
    ['lets no spikes add up', { for: '3m' }, '0 1 0 1 0 1 0 1 0', 2, '-p-p-'],
    ['starts a pending alert over after hours', { for: '22m' }, '1x300', 200, 'ppf'],
    ['keeps a firing alert after hours', { for: '1m' }, '1x300', 200, 'f'],
    ['resolves an alert that has ended during a failover', {}, '1 1 0', 0, 'r'],
    ['raises no alert for data that a sender has dropped', { expr: 'absent(load)' }, '1 1 _x7 1x9', 6, 'p-----'],
    ['raises an alert for data that stays absent', { expr: 'absent(load)' }, '1 1', 6, 'pf'],
    ['makes up the evaluations of an outage', {}, '0 0 1 0x9', 2, 'r'],
    ['continues keep_firing_for', { keep_firing_for: '2m' }, '1 0x9', 0, 'fr'],
  ])('%s', async (_, fields, values, skipped, states) => {
    const world = simulate([{ ...high, ...fields }], [`load ${values}`]);
    await world.run(2);
    failOver(world, skipped, 'expr' in fields);
    expect(await world.run(states.length)).toBe(states);
  });

  test('ends the alerts of a rule that was removed meanwhile', async () => {
    const world = simulate([high], ['load 1 1']);
    world.options.receiverIds.push('hook');
    await world.run(1);
    const { state } = world.evaluator;
    world.evaluator = new GroupEvaluator(groupWith([]), world.options);
    world.evaluator.restore(state, { aliveAtMs: world.nowMs, nowMs: world.nowMs });
    await world.run(1);
    world.evaluator.expire(world.nowMs);
    expect([statesOf(world.evaluator), await world.read('ALERTS')]).toEqual([['resolved'], []]);
  });

  test.each(['job:orders:rate2m', 'orders_per_minute'])(
    'raises no alert for a hole in the input of %s',
    async (name) => {
      const rules = [
        { record: name, expr: 'sum(increase(orders[2m])) or 0 * sum(shops)' },
        { alert: 'Few', expr: `${name} < 1`, for: '1m' },
      ];
      const world = simulate(rules, ['orders 1 2 _x4 7+1x20', 'shops 1x30']);
      await world.run(2);
      failOver(world, 4, true);
      expect(await world.run(7, 1)).toBe('p------');
      expect(await world.read(`count_over_time(${name}[1h])`)).toEqual(['13']);
    },
  );

  test('does not write an evaluation twice', async () => {
    const world = simulate([{ record: 'a', expr: 'load' }], ['load 1']);
    await world.run(1);
    const next = world.create();
    next.restore(decodeState(''), { aliveAtMs: world.nowMs, nowMs: world.nowMs });
    await next.evaluate(world.nowMs, world.storage);
    expect([world.writes, next.seriesCount]).toEqual([1, 1]);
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

describe('a removed rule', () => {
  async function removed() {
    const world = simulate([high, { ...high, alert: 'Later', for: '1h' }], ['load 1x9']);
    world.options.receiverIds.push('hook');
    await world.run(1);
    const { group } = world.evaluator;
    world.evaluator.update(groupWith([]), world.nowMs);
    return { world, group, old: world.evaluator };
  }

  test('is silent during the grace period, and then keeps its alerts if it returns', async () => {
    const { world, group, old } = await removed();
    old.expire(world.nowMs + minute - 1);
    expect(statesOf(old)).toEqual([]);
    old.update(group, world.nowMs);
    expect(statesOf(old)).toEqual(['firing', 'pending']);
  });

  test('leaves its alerts to a rule in another group', async () => {
    const { world, group, old } = await removed();
    const renamed = new GroupEvaluator({ ...group, name: 'renamed' }, world.options);
    renamed.restore(decodeState(''), { aliveAtMs: world.nowMs, nowMs: world.nowMs, neighbours: neighboursOf(old) });
    old.expire(world.nowMs + minute, neighboursOf(old, renamed));
    expect([statesOf(old), statesOf(renamed)]).toEqual([[], ['firing', 'pending']]);
  });

  test('that is gone for good keeps its ended alerts until they are delivered', async () => {
    const { world, old } = await removed();
    const laterMs = world.nowMs + 60 * minute;
    old.expire(laterMs);
    expect([statesOf(old), old.isFinished(laterMs)]).toEqual([['resolved'], false]);
    world.options.receiverIds.pop();
    old.expire(laterMs);
    expect([statesOf(old), old.isFinished(laterMs)]).toEqual([[], true]);
  });
});

describe('rules with the same name and labels', () => {
  const [a, b] = ['a', 'b'].map((job) => ({ alert: 'Down', expr: `load{job="${job}"}` })) as [object, object];
  const input = ['load{job="a"} 1x9', 'load{job="b"} 1x9'];
  const jobsOf = ({ rules }: GroupEvaluator) =>
    rules.map(({ alerts }) => [...alerts.values()].map(({ labels }) => labels[3]).join());

  test('keep their own alerts if their groups move together', async () => {
    const worlds = [a, b].map((rule) => simulate([rule], input));
    const moved = worlds.map((world) => world.create());
    for (const world of worlds) {
      await world.run(1);
      world.evaluator.update(groupWith([]), world.nowMs);
    }
    const neighbours = neighboursOf(...worlds.map(({ evaluator }) => evaluator));
    for (const one of moved) one.restore(decodeState(''), { aliveAtMs: 0, nowMs: 0, neighbours });
    expect(moved.map((one) => jobsOf(one)[0])).toEqual(['a', 'b']);
  });

  test('keep their own alerts if an earlier one is removed, also during a restart', async () => {
    const world = simulate([a, b], input);
    await world.run(1);
    const restarted = new GroupEvaluator(groupWith([b]), world.options);
    restarted.restore(decodeState(encodeState(world.evaluator.state).text), { aliveAtMs: 0, nowMs: 0 });
    world.evaluator.update(groupWith([b]), world.nowMs);
    for (const one of [world.evaluator, restarted]) expect([jobsOf(one)[0], one.state.removed!.size]).toEqual(['b', 1]);
  });
});

test.each([
  ['a', 'fr'],
  ['b', 'ff'],
])('if the recording for the SLO b fails, an alert on %s is %s', async (slo, states) => {
  const recordings = ['a', 'b'].map((name) => ({ record: 'slo:errors', expr: `load_${name}`, labels: { slo: name } }));
  const world = simulate(
    [...recordings, { alert: 'A', expr: `slo:errors{slo="${slo}"} and on () load_a` }],
    ['load_a 1 stale', 'load_b 1 1'],
  );
  const first = await world.run(1, 2);
  world.failing = /load_b/;
  expect(first + (await world.run(1, 2))).toBe(states);
});

test('every missed evaluation is made up, also after a failure, and Alertmanager keeps its alert for a while', async () => {
  const evaluator = new GroupEvaluator(groupWith([high], { interval: '1s' }), {
    ...simulate([], []).options,
    receiverIds: ['am'],
  });
  const asked = new Set<number>();
  let failures = 1;
  const query = async ({ timeMs }: { timeMs: number }) => {
    if (timeMs === 30_000 && failures-- > 0) throw new UnavailableError('no querier');
    asked.add(timeMs);
    return timeMs === 37_000 ? [{ labels: [], value: 1 }] : [];
  };
  const receiver = { kind: 'alertmanager', id: 'am' } as const;
  const sent: string[] = [];
  for (const second of [0, 50, 51, 52, 53, 54, 55]) {
    const nowMs = second * 1000;
    await evaluator.evaluate(nowMs, { query, async write() {} });
    const rules = evaluator.rules.map(({ evaluator, alerts }) => ({ rule: evaluator.rule, alerts }));
    const occasion = { ...evaluator.options, ...evaluator.group, tenant: undefined, nowMs, repeatMs: minute };
    for (const due of dueAlerts(receiver, rules, occasion)) {
      sent.push(due.status);
      recordDelivery(due, 'am', nowMs);
    }
  }
  expect([asked.size, sent, statesOf(evaluator)]).toEqual([56, ['firing'], ['resolved']]);
});

test('a slow rule delays only its readers, and they say that they miss evaluations', async () => {
  const rules = [{ record: 'slow', expr: 'load * 2' }, { alert: 'Reader', expr: 'slow' }, high];
  const world = simulate(rules, ['load 1x9']);
  const gate = Promise.withResolvers<void>();
  const query: typeof world.storage.query = async (one) => {
    if (one.expr === 'load * 2') await gate.promise;
    return world.storage.query(one);
  };
  const results = Promise.withResolvers<void>();
  const onResults = () => statesOf(world.evaluator).length > 0 && results.resolve();
  const first = world.evaluator.evaluate(
    world.startMs,
    { ...world.storage, query },
    { overdue: Promise.resolve(), onResults },
  );
  await results.promise;
  await world.evaluator.evaluate(world.startMs + minute, world.storage);
  const missed = { error: expect.stringContaining('missed 1 evaluation') };
  expect(world.evaluator.rules.slice(0, 3)).toMatchObject([missed, missed, { evaluatedAtMs: world.startMs + minute }]);
  gate.resolve();
  await first;
  expect(statesOf(world.evaluator)).toEqual(['firing', 'firing']);
  await world.evaluator.evaluate(world.startMs + 2 * minute, world.storage);
  expect(world.evaluator.rules.filter(({ error }) => error)).toEqual([]);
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

describe('a checkpoint', () => {
  const checkpointOfRelease3 =
    'jZCxbsMwDET/5WaikGM7jrV169Kla+CBielaqCIVkuzF0L8HqovCY7mQOBDHe9ywSojGO+iKICvbhZOMr+k9QldKKcK4BE7Gu6I0L5e2Pamq3+tcE8JiJUJfN5gRGrepY6kvPJ7UxK00+Jdr0/Xnrld71TWBrYS021q+iS3jLjp+CAhv5nMGYfYxgcAYCOycTz9RI/SWCYVGoFGVjXsyqxy5gtzFfJcjG2bvv0rnA7eJHxK9XWWEnthGyZkwmXD8Th4y/YJPbOwSSrS/7EMe8hM=';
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

  test('of release 0.3 continues its alerts, and repeats no page', async () => {
    const world = simulate([high], ['load{host="a"} 1x9']);
    world.nowMs += minute;
    world.evaluator.restore(decodeState(checkpointOfRelease3), { aliveAtMs: world.nowMs, nowMs: world.nowMs });
    expect(await world.run(1)).toBe('f');
    const { evaluator, alerts } = world.evaluator.rules[0]!;
    expect([...alerts.values()]).toMatchObject([{ activeAtMs: 1000, firedAtMs: 1000 }]);
    const site = { ...world.options, tenant: undefined, ...world.evaluator.group };
    const rules = [{ rule: evaluator.rule, alerts }];
    expect(dueAlerts({ kind: 'webhook', id: 'hook' }, rules, { ...site, nowMs: 3000, repeatMs: minute })).toEqual([]);
  });

  test('with the watermark of an earlier release makes up its evaluations', async () => {
    const world = simulate([high], ['load 0 1 0x9']);
    world.nowMs += 5 * minute;
    const { id } = world.evaluator.group.rules[0]!;
    const rules = [{ id, alerts: [], watermarkMs: world.startMs, evaluatedAtMs: world.nowMs }];
    world.evaluator.restore(decodeState(packed({ version: 1, rules })), { aliveAtMs: world.nowMs, nowMs: world.nowMs });
    expect(await world.run(1)).toBe('r');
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
