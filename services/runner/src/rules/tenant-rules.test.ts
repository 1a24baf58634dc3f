import { expect, it } from '@jest/globals';
import { encodeDefinition, parseDefinition } from '@signaldb/rules';
import { RulesCluster } from './testing/rules-cluster.ts';
import { silenceDocument } from './testing/saved-routes.ts';

function putOwned(cluster: RulesCluster, name: string, owner: string | undefined, rule: object): void {
  cluster.put(name, rule);
  cluster.edit(name, {
    definition: encodeDefinition({ ...parseDefinition(cluster.records.get(name)!.definition), owner }),
  });
}

it.each([
  [undefined, 'bank', ['Down firing']],
  ['shop', 'shop', ['Down firing']],
  ['shop', 'bank', []],
])('a group of %s reads as its owner; with the namespace %s it sends %j', async (owner, namespace, notifications) => {
  const cluster = new RulesCluster();
  putOwned(cluster, 'a', owner, { alert: 'Down', expr: 'down', labels: { namespace } });
  cluster.startRunner('a');
  await cluster.pass(15_000);
  expect(new Set(cluster.queries.map((query) => query.owner))).toEqual(new Set([owner]));
  expect(cluster.notifications).toEqual(notifications);
});

// A firing alert has two series, and the next one needs room for one.
it.each([
  [8, ['shop', 'shop'], 1],
  [9, ['shop', 'shop'], 2],
  [3, ['shop', 'bank'], 2],
  [2, ['shop', 'bank'], 1],
  [3, [undefined, undefined], 2],
])('with room for %i series, the groups of %j fire %i alerts', async (seriesMax, owners, count) => {
  const cluster = new RulesCluster();
  cluster.settings = { seriesMax };
  for (const [i, owner] of owners.entries()) putOwned(cluster, `${i}`, owner, { alert: `Down${i}`, expr: 'down' });
  cluster.startRunner('a');
  await cluster.pass(25_000);
  expect(cluster.notifications).toHaveLength(count);
});

it('knows a silence before the first notification, and notices its removal', async () => {
  const cluster = new RulesCluster();
  cluster.documents.push(silenceDocument('quiet', { alertname: 'Down' }, 0, cluster.nowMs + 1e6));
  cluster.put('a', { alert: 'Down', expr: 'down' });
  cluster.startRunner('a');
  await cluster.pass(15_000);
  expect(cluster.notifications).toEqual([]);
  cluster.documents.pop();
  await cluster.pass(30_000);
  expect(cluster.notifications).toEqual(['Down firing']);
});

it.each([
  ['shop', 'shop', true],
  ['shop', undefined, true],
  ['shop', 'bank', false],
  [undefined, 'bank', false],
])('a rule of %s waits for a late recording rule of %s: %s', async (owner, recorder, waits) => {
  const cluster = new RulesCluster();
  cluster.unavailable.add('slow');
  putOwned(cluster, 'a', recorder, { record: 'down', expr: 'slow' });
  putOwned(cluster, 'b', owner, { alert: 'Down', expr: 'down', for: '20s' });
  cluster.startRunner('a');
  await cluster.pass(35_000);
  expect(cluster.notifications.includes('Down firing')).toBe(!waits);
});

it.each([
  ['silent', 'up', {}, ['SignalDBRulesWaiting firing']],
  ['silent', 'vector(1)', {}, []],
  ['shed', 'up', { shed: [['metrics', 0]] }, []],
] as const)(
  'if the sender is %s, changing groups on two runners that read %s raise one alert at most',
  async (_, expr, recent, notifications) => {
    const cluster = new RulesCluster();
    for (const name of 'bcd') cluster.put(name, { record: name, expr });
    cluster.recent = { arrivals: [['metrics', 1, 1, 0, 0]] };
    for (const id of 'ab') cluster.startRunner(id);
    await cluster.pass(30_000);
    cluster.recent = recent;
    await cluster.pass(130_000);
    cluster.put('a', { record: 'a', expr });
    await cluster.pass(20_000);
    expect(cluster.notifications).toEqual(notifications);
  },
);
