import { expect, test } from '@jest/globals';
import { readRuleGroup } from '../files/read-rules.ts';
import { groupOf } from '../files/rule-group.ts';
import { previewAlerts } from './preview.ts';

const site = { externalUrl: '', externalLabels: [] };
const samples = Array.from({ length: 100 }, (_, i) => ({ labels: ['i', String(i)], value: 1 }));

function previewOf(label: string, stepCount: number, signal?: AbortSignal) {
  const group = { name: 'g', rules: [{ alert: 'A', expr: 'up', labels: { label } }] };
  async function* steps() {
    for (let i = 0; i < stepCount; i++) yield { timeMs: i * 60_000, samples };
  }
  return previewAlerts(groupOf(readRuleGroup(JSON.stringify(group))!).rules[0]!, steps(), site, signal);
}

test('lets other tasks run between the series of one step, and stops when its client has left', async () => {
  const left = new AbortController();
  setImmediate(() => left.abort(new Error('the client has left')));
  const looping = '{{ range 1000 }}{{ range 1000 }}{{ end }}{{ end }}';
  await expect(previewOf(looping, 1, left.signal)).rejects.toThrow('the client has left');
});

test('limits the labels of the alerts of all steps together', async () => {
  expect(await previewOf('{{ printf "%030000d" 1 }}', 3)).toHaveLength(100);
  await expect(previewOf('{{ printf "%030000f" now }}', 3)).rejects.toThrow(/labels have more than 8388608 characters/);
});
