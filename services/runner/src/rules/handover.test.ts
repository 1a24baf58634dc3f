// After an outage of all runners, the one with a reading rule is back before the one with the recording rule.
import { beforeAll, expect, it } from '@jest/globals';
import { RulesCluster } from './testing/rules-cluster.ts';

const before = new RulesCluster();
const runnerOf = (expr: string): string => before.queries.find((query) => query.expr === expr)!.runner;

beforeAll(async () => {
  before.put('record', { record: 'copy', expr: 'load' });
  before.put('read', { record: 'second', expr: 'copy' });
  for (const runner of 'abcd') before.startRunner(runner);
  await before.pass(30_000);
  expect(runnerOf('copy')).not.toBe(runnerOf('load'));
});

it.each([
  [19_999, 9000, false, true],
  [19_999, 25_000, false, false],
  [20_000, 25_000, false, true],
  [20_000, 25_000, true, false],
  [20_000, 55_000, false, true],
  [20_000, 75_000, false, false],
])(
  'an outage of %i ms ended %i ms ago, and the recorder has saved since: %s; the reader waits: %s',
  async (outageMs, agoMs, hasSaved, waits) => {
    const cluster = new RulesCluster();
    cluster.nowMs = before.nowMs + outageMs;
    for (const [name, record] of before.records) cluster.records.set(name, { ...record, aliveAtMs: before.nowMs });
    cluster.members.add(runnerOf('load'));
    cluster.startRunner(runnerOf('copy'));
    await cluster.pass(0);
    if (hasSaved) cluster.edit('record', { aliveAtMs: cluster.nowMs });
    await cluster.pass(agoMs);
    expect(cluster.timesOf('copy').every((timeMs) => timeMs < before.nowMs + 10_000)).toBe(waits);
  },
);
