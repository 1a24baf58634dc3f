import { expect, it } from '@jest/globals';
import { rulesConfig } from './config.ts';
import { RulesCluster } from './testing/rules-cluster.ts';

const down = { alert: 'Down', expr: 'down' };
const { removalGraceMs } = rulesConfig.parse({});

/** A group that has run for half a minute. */
async function running(rule: object = down) {
  const cluster = new RulesCluster();
  cluster.put('shop', rule);
  const supervisor = cluster.startRunner('a');
  await cluster.pass(30_000);
  const [run] = supervisor.runs.values();
  return { cluster, supervisor, run: run! };
}

const gapsOf = (times: readonly number[]) => times.slice(1).map((time, i) => time - times[i]!);

it('evaluates at the interval of the group, and notifies once', async () => {
  const { cluster } = await running();
  expect(gapsOf(cluster.timesOf('down'))).toEqual([10_000, 10_000]);
  expect(cluster.notifications).toEqual(['Down firing']);
  expect(cluster.records.get('shop')!.checkpoint).not.toBe('');
});

it('makes up the evaluations that were due while the process stood still, and counts them', async () => {
  const { cluster } = await running({ record: 'copy', expr: 'down' });
  cluster.nowMs += 60_000;
  await cluster.pass(0);
  expect(gapsOf(cluster.timesOf('down'))).toEqual([10_000, 10_000]);
  expect(cluster.missedEvaluations).toBe(5);
  await cluster.pass(120_000);
  expect(gapsOf(cluster.timesOf('down'))).toEqual(Array(20).fill(10_000));
});

it.each([10, 54, 120])('fires a pending alert after the clock was %i minutes ahead for a moment', async (minutes) => {
  const { cluster } = await running({ ...down, for: '1m' });
  cluster.stepClock(minutes * 60_000);
  await cluster.pass(6000);
  cluster.stepClock(-minutes * 60_000);
  await cluster.pass(90_000);
  expect(cluster.notifications).toEqual(['Down firing']);
});

it('keeps a pending alert waiting if the last runner had a clock that was ahead', async () => {
  const { cluster, supervisor } = await running({ ...down, for: '20m' });
  await supervisor.stopGroups();
  cluster.edit('shop', { aliveAtMs: cluster.nowMs + 3_600_000 });
  cluster.members.delete('a');
  cluster.startRunner('b');
  await cluster.pass(18 * 60_000);
  expect(cluster.notifications).toEqual([]);
  await cluster.pass(3 * 60_000);
  expect(cluster.notifications).toEqual(['Down firing']);
});

it('keeps confirming that it is alive after the clock was set back', async () => {
  const { cluster } = await running();
  cluster.put('other', down);
  await cluster.pass(30_000);
  cluster.stepClock(-3_600_000);
  await cluster.pass(30_000);
  for (const { aliveAtMs } of cluster.records.values()) expect(aliveAtMs).toBeLessThanOrEqual(cluster.nowMs);
});

it('evaluates a changed definition, and keeps the alerts of the rules that stay', async () => {
  const { cluster } = await running();
  cluster.put('shop', down, { alert: 'Slow', expr: 'slow' });
  await cluster.pass(20_000);
  expect(cluster.notifications).toEqual(['Down firing', 'Slow firing']);
});

it('notifies nobody after another runner has claimed the group', async () => {
  const { cluster, run } = await running({ ...down, for: '30s' });
  // The supervisor isn't told, so only the rejected checkpoint can fence the run.
  cluster.rejectsCheckpoints = true;
  await cluster.pass(60_000);
  expect(run.isFenced).toBe(true);
  expect(cluster.timesOf('down')).toHaveLength(4);
  expect(cluster.notifications).toEqual([]);
});

it('resolves the alerts of a deleted group after the grace period, and then removes the group', async () => {
  const { cluster, supervisor, run } = await running();
  cluster.edit('shop', { version: 2, deletedAtMs: cluster.nowMs });
  await cluster.pass(removalGraceMs - 1000);
  expect(cluster.notifications).toEqual(['Down firing']);
  await cluster.pass(30_000);
  await run.ended;
  expect(cluster.notifications).toEqual(['Down firing', 'Down resolved']);
  expect([cluster.records.size, supervisor.runs.size]).toEqual([0, 0]);
});
