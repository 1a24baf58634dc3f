import { expect, it } from '@jest/globals';
import { encodeState, GroupEvaluator, groupOf, type RuleStorage, readRuleGroup, stateOf } from '@signaldb/rules';
import { RecordingsElsewhere } from './recordings-elsewhere.ts';

const minute = 60_000;

function groupFrom(yaml: string) {
  const definition = readRuleGroup(yaml)!;
  const options = { namespace: '', alertsMax: 9, externalUrl: '', externalLabels: [] };
  return { definition, evaluator: new GroupEvaluator(groupOf(definition), options) };
}

const storage = (query: RuleStorage['query']) => ({ query, async write() {} });
const none = async () => [];
const one = async () => [{ labels: [], value: 1 }];
const fails = () => Promise.reject(new Error('too many samples'));

it.each([
  ['keeps failing', 'job:load', [fails, fails], 'firing'],
  ['keeps failing, but is not what the alert reads', 'job:other', [fails, fails], 'resolved'],
  ['has failed once', 'job:load', [one, fails], 'resolved'],
  ['has recovered', 'job:load', [fails, fails, one], 'resolved'],
])('an alert without data, if a recording rule on another runner %s', async (_, metric, results, state) => {
  const recording = groupFrom(`{name: r, rules: [{record: "${metric}", expr: load}]}`);
  for (const [i, result] of results.entries()) await recording.evaluator.evaluate(i * minute, storage(result));
  const record = {
    definition: JSON.stringify(recording.definition),
    checkpoint: encodeState(recording.evaluator.state).text,
  };
  const host = { host: { controlPlane: { rules: { list: async () => [record] } } }, config: {} };
  const elsewhere = new RecordingsElsewhere('acme', host as never);

  const { evaluator } = groupFrom('{name: a, rules: [{alert: A, expr: "job:load > 0"}]}');
  await evaluator.evaluate(0, storage(one));
  await elsewhere.refresh([evaluator], () => false);
  await evaluator.evaluate(minute, storage(none), { tenantRules: () => elsewhere.rules });
  expect([...evaluator.rules[0]!.alerts.values()].map(stateOf)).toEqual([state]);
});
