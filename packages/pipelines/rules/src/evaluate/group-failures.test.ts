import { describe, expect, test } from '@jest/globals';
import { dueAlerts, recordDelivery } from '../report/notifications.ts';
import { groupWith, high, minute, neighboursOf, simulate, statesOf } from '../testing/simulated-group.ts';
import { stateOf } from './alerts.ts';
import { GroupEvaluator } from './group-evaluator.ts';
import { NoCapacityError, UnavailableError } from './storage.ts';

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
