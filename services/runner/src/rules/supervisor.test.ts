import { expect, it } from '@jest/globals';
import { RulesCluster } from './testing/rules-cluster.ts';

const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];

function withGroups(settings: object = {}): RulesCluster {
  const cluster = new RulesCluster();
  for (const name of names) cluster.put(name, { alert: name, expr: name, ...settings });
  return cluster;
}

const allFiring = names.map((name) => `${name} firing`);

it('gives each group to one runner, and hands some over to a new one without notifying again', async () => {
  const cluster = withGroups();
  const first = cluster.startRunner('first');
  await cluster.pass(20_000);
  expect(first.runs.size).toBe(names.length);

  const second = cluster.startRunner('second');
  await cluster.pass(10_000);
  // The new runner also repeats evaluations of earlier times.
  const handedOverMs = cluster.nowMs;
  await cluster.pass(30_000);
  const later = cluster.queries.filter(({ timeMs }) => timeMs > handedOverMs && timeMs <= handedOverMs + 10_000);
  expect(later.map(({ expr }) => expr).sort()).toEqual(names);
  expect(Math.min(first.runs.size, second.runs.size)).toBeGreaterThan(0);
  expect(cluster.notifications.sort()).toEqual(allFiring);
});

it('continues pending alerts from the checkpoints of a runner that has stopped', async () => {
  const cluster = withGroups({ for: '1m' });
  const first = cluster.startRunner('first');
  await cluster.pass(50_000);
  await first.stopGroups();
  cluster.members.delete('first');
  expect(cluster.notifications).toEqual([]);

  cluster.queries.length = 0;
  cluster.startRunner('second');
  await cluster.pass(30_000);
  expect(new Set(cluster.queries.map(({ runner }) => runner))).toEqual(new Set(['second']));
  expect(cluster.notifications.sort()).toEqual(allFiring);
});

it('keeps its groups without a lease, if no other runner could take them', async () => {
  const cluster = withGroups();
  const only = cluster.startRunner('only');
  await cluster.pass(10_000);
  cluster.members.clear();
  await cluster.pass(20_000);
  expect(only.runs.size).toBe(names.length);
  expect(cluster.timesOf('a')).toHaveLength(3);
});

it('claims a group that it cannot read once for each version, and runs the others', async () => {
  const cluster = withGroups();
  cluster.edit('a', { definition: '{"version":99}' });
  const runner = cluster.startRunner('only');
  await cluster.pass(30_000);
  expect(cluster.errors).toEqual(['cannot evaluate a rule group']);
  expect([cluster.records.get('a')!.epoch, runner.runs.size]).toEqual([1, names.length - 1]);

  cluster.put('a', { alert: 'a', expr: 'a' });
  await cluster.pass(20_000);
  expect(cluster.notifications.sort()).toEqual(allFiring);
});

it('delays no reader of recorded series when a further runner starts', async () => {
  const cluster = new RulesCluster();
  const names = [...'abcdefgh'];
  for (const name of names) {
    cluster.put(`record-${name}`, { record: `copy_${name}`, expr: 'load' });
    cluster.put(`read-${name}`, { record: `second_${name}`, expr: `copy_${name}` });
  }
  cluster.startRunner('a');
  await cluster.pass(33_000);
  cluster.startRunner('b');
  await cluster.pass(30_000);
  for (const name of names) expect(cluster.timesOf(`copy_${name}`).at(-1)).toBeGreaterThan(cluster.nowMs - 10_001);
});
