import { deflateRawSync } from 'node:zlib';
import { describe, expect, test } from '@jest/globals';
import { dueAlerts } from '../report/notifications.ts';
import { groupWith, high, minute, neighboursOf, simulate, statesOf } from '../testing/simulated-group.ts';
import { GroupEvaluator } from './group-evaluator.ts';
import { decodeState, encodeState } from './rule-state.ts';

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
