import { expect, it } from '@jest/globals';
import { availableServer, selectsRule } from './rule-evaluators.ts';

const nowMs = Date.parse('2026-01-01T12:00:00Z');
const rule = { metadata: { namespace: 'shop', name: 'cart', resourceVersion: '1', labels: { release: 'stack' } } };
const metadata = { namespace: 'monitoring', name: 'main', resourceVersion: '1' };
const spec = { ruleSelector: {}, ruleNamespaceSelector: {} };

const selecting = (ruleSelector: object | null) => ({ spec: { ...spec, ruleSelector } });
const requiring = (key: string, operator: string, ...values: string[]) =>
  selecting({ matchExpressions: [{ key, operator, values }] });
const inNamespacesOf = (team: string) => ({ spec: { ...spec, ruleNamespaceSelector: { matchLabels: { team } } } });
const downSince = (time: string, type = 'Available') => ({
  status: { availableReplicas: 0, conditions: [{ type, lastTransitionTime: `2026-01-01T${time}:00Z` }] },
});

it.each<[string, boolean, object]>([
  ['selects everything', true, {}],
  ['has no selector', false, selecting(null)],
  ['selects its label', true, selecting({ matchLabels: { release: 'stack' } })],
  ['needs a further label', false, selecting({ matchLabels: { release: 'stack', role: 'alerts' } })],
  ['lists its value', true, requiring('release', 'In', 'other', 'stack')],
  ['lists another value', false, requiring('release', 'In', 'other')],
  ['excludes its value', false, requiring('release', 'NotIn', 'stack')],
  ['excludes a value of a missing label', true, requiring('role', 'NotIn', 'test')],
  ['needs a missing label', false, requiring('constructor', 'Exists')],
  ['excludes a missing label', true, requiring('role', 'DoesNotExist')],
  ['has an invalid selector', false, requiring('release', 'Is', 'stack')],
  ['reads its own namespace', false, { spec: { ruleSelector: {} } }],
  ['runs in the namespace of the rule', true, { spec: { ruleSelector: {} }, metadata: rule.metadata }],
  ['selects the namespace', true, inNamespacesOf('sales')],
  ['selects other namespaces', false, inNamespacesOf('platform')],
  ['was never started', false, { status: undefined }],
  ['is restarting', true, downSince('11:59')],
  ['stays down', false, downSince('11:57')],
  ['is down and was just changed', false, downSince('11:59', 'Reconciled')],
  ['is being deleted', false, { metadata: { ...metadata, deletionTimestamp: '2026-01-01T12:00:00Z' } }],
])('a Prometheus that %s evaluates a rule: %s', (_, expected, changes) => {
  const server = availableServer({ metadata, spec, status: { availableReplicas: 1 }, ...changes }, nowMs);
  expect(server !== undefined && selectsRule(server, rule, { team: 'sales' })).toBe(expected);
});
