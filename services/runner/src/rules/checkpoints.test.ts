import { expect, it } from '@jest/globals';
import { GrpcError, Status } from '@signaldb/grpc';
import type { RuleGroupRecord, RuleStore } from '@signaldb/protocol';
import { decodeState, GroupEvaluator, groupOf, readRuleGroup } from '@signaldb/rules';
import type { Logger } from '@signaldb/runtime';
import { Checkpoints } from './checkpoints.ts';

type RuleCheckpoint = Parameters<RuleStore['save']>[0];

/** A group whose only alert was just saved. */
async function saved() {
  const group = groupOf(readRuleGroup('{name: x, rules: [{alert: A, expr: up, for: 1m}]}')!);
  const evaluator = new GroupEvaluator(group, { namespace: '', alertsMax: 9, externalUrl: '', externalLabels: [] });
  const seen = { saves: [] as RuleCheckpoint[], failures: [] as Error[], warnings: 0, isFenced: false };
  const save = async (checkpoint: RuleCheckpoint) => {
    if (seen.failures.length > 0) throw seen.failures.shift();
    seen.saves.push(checkpoint);
    return null;
  };
  const checkpoints = new Checkpoints(evaluator, {
    store: { save } as RuleStore,
    record: { checkpoint: '', epoch: 1 } as RuleGroupRecord,
    webhookIds: () => ['hook'],
    now: () => 0,
    logger: { warn: () => seen.warnings++ } as unknown as Logger,
    onFenced() {
      seen.isFenced = true;
    },
  });
  const evaluate = (timeMs: number, ...values: number[]) =>
    evaluator.evaluate(timeMs, { query: async () => values.map((value) => ({ labels: [], value })), async write() {} });
  await evaluate(0, 1);
  await checkpoints.save();
  const [alert] = evaluator.rules[0]!.alerts.values();
  const tell = (id: string) => Object.assign(alert!.receipts, { [id]: { atMs: 1, isResolved: false } });
  const stored = () => seen.saves.flatMap(({ checkpoint }) => (checkpoint ? [decodeState(checkpoint)] : []));
  return { checkpoints, seen, evaluate, tell, stored };
}

it.each<[string, (group: Awaited<ReturnType<typeof saved>>) => unknown, boolean]>([
  ['a new value', ({ evaluate }) => evaluate(1000, 2), false],
  ['a message to Alertmanager', ({ tell }) => tell('alertmanager'), false],
  ['a message to a webhook', ({ tell }) => tell('hook'), true],
  ['an alert that fires', ({ evaluate }) => evaluate(60_000, 1), true],
  ['an alert that is gone', ({ evaluate }) => evaluate(1000), true],
])('decides whether %s is worth a checkpoint', async (_, change, isSaved) => {
  const group = await saved();
  await change(group);
  await Promise.all([group.checkpoints.save(), group.checkpoints.save(), group.checkpoints.save()]);
  expect(group.stored()).toHaveLength(isSaved ? 2 : 1);
});

it('tries again after failures, and warns once', async () => {
  const { checkpoints, seen, evaluate, stored } = await saved();
  seen.failures = Array(2).fill(new GrpcError(Status.UNAVAILABLE, 'no leader'));
  await evaluate(60_000, 1);
  for (let i = 0; i < 3; i++) await checkpoints.save();
  expect(stored()).toMatchObject([{ evaluatedAtMs: 0 }, { evaluatedAtMs: 60_000 }]);
  expect(seen).toMatchObject({ warnings: 1, isFenced: false });
});

it('stops the group if another runner has claimed it', async () => {
  const { checkpoints, seen, evaluate } = await saved();
  seen.failures = [new GrpcError(Status.ABORTED, 'another runner has it')];
  await evaluate(60_000, 1);
  await checkpoints.save();
  expect(seen).toMatchObject({ warnings: 0, isFenced: true });
});
