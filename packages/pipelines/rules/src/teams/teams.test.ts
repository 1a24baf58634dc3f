import { expect, it } from '@jest/globals';
import { readRuleGroup } from '../files/read-rules.ts';
import { encodeDefinition, groupOf, parseDefinition } from '../files/rule-group.ts';
import { compileMatchers } from '../report/routing.ts';
import { forgeryIn, ownsAlert, teamOfNamespace } from './team-labels.ts';
import { confineSilence, ownerOfSilence } from './team-silences.ts';

const team = (name: string, ...selectors: string[]) => ({ name, selectors, isDeclared: !name.includes(':') });
const shop = team('shop.eu', '{namespace=~"shop|shop-.*"}', '{job="node"}');
const cart = team('cart', '{service_name="cart"}');
const teams = [
  team('sre', '{namespace=~".+"}', '{namespace!="x"}'),
  team('account:ada', '{namespace="mail"}'),
  shop,
  team('bank', '{cluster="prod", k8s_namespace_name=~"bank|shop-pay"}', '{namespace="ingress", host="bank"}'),
  cart,
  team('pay', '{service_name="pay"}'),
];

it.each([
  ['shop', 'shop.eu'],
  ['shop-jobs', 'shop.eu'],
  ['shop-pay', 'bank'],
  ['mail', undefined],
  ['ingress', undefined],
  ['monitoring', undefined],
])('the namespace %s belongs to %s', (namespace, owner) => {
  expect(teamOfNamespace(teams, namespace)).toBe(owner);
});

const relabel = (name: string) => `label_replace(up, "${name}", "x", "", "")`;

it.each<[typeof shop, string, Record<string, string>, string | undefined]>([
  [shop, 'SELECT 1', { job: 'web', service_name: 'pay' }, undefined],
  [shop, 'kube_node_info', { namespace: 'monitoring' }, undefined],
  [shop, relabel('node'), { namespace: 'monitoring' }, undefined],
  [shop, relabel('namespace'), { job: 'node', namespace: 'bank' }, 'namespace="bank"'],
  [shop, relabel('\\x6eamespace'), { namespace: 'bank' }, 'namespace="bank"'],
  [shop, 'absent(up{namespace="bank"})', { namespace: 'bank' }, 'namespace="bank"'],
  [shop, 'SELECT 1', { namespace: 'shop', k8s_namespace_name: 'bank' }, 'k8s_namespace_name="bank"'],
  [cart, 'SELECT 1', { service_name: 'pay' }, 'service_name="pay"'],
  [cart, 'SELECT 1', { service_name: 'all' }, undefined],
])('finds forged labels: %j %s %j', (owner, expr, labels, forged) => {
  const [rule] = groupOf(readRuleGroup(JSON.stringify({ name: 'g', rules: [{ alert: 'A', expr }] }))!).rules;
  expect(forgeryIn(owner, teams, rule!, new Map(Object.entries(labels)))?.split(' ')[2]).toBe(forged);
});

const alerts: Record<string, Record<string, string>> = {
  a: { signaldb_team: 'shop.eu' },
  b: { signaldb_team: 'shop.eu', namespace: 'shop' },
  c: { namespace: 'shop' },
  d: { k8s_namespace_name: 'shop' },
  e: { namespace: 'bank', k8s_namespace_name: 'shop' },
  f: { signaldb_team: 'shopXeu', namespace: 'shop' },
  g: { job: 'node' },
  h: {},
  i: { 'k8s.namespace.name': 'shop' },
  j: { resource_namespace: 'shop' },
  k: { resource_namespace: 'shop', metric_namespace: 'bank' },
  l: { resource_namespace: 'shop', resource_k8s_namespace_name: 'bank' },
  m: { metric_namespace: 'shop' },
  n: { signaldb_team: 'shop.eu', job: 'node', alertname: 'B' },
};
const idsWith = (test: (labels: Record<string, string>) => boolean) =>
  Object.keys(alerts)
    .filter((id) => test({ alertname: 'A', ...alerts[id] }))
    .join('');

it('a team owns the alerts of its rules and its namespaces', () => {
  expect(idsWith((labels) => ownsAlert(shop, labels))).toBe('abcdijmn');
});

it.each([
  ['alertname=A', 'ab'],
  ['namespace=shop', 'bc'],
  ['k8s_namespace_name=shop', 'di'],
  ['k8s.namespace.name=shop', 'i'],
  ['namespace=~.*', 'abn'],
  ['signaldb_team=shop.eu', 'abn'],
  ['signaldb_team=~shop\\.eu|', 'abn'],
  ['namespace=bank', undefined],
  ['job=node', 'n'],
  ['resource_namespace=shop', 'j'],
  ['resource_namespace=bank', undefined],
  ['signaldb_team=bank', undefined],
  ['signaldb_team=', undefined],
  ['signaldb_team=~.*', undefined],
])('a team’s silence of %s mutes %s', (text, muted) => {
  const [name = '', value = ''] = text.split(/=~?/);
  const { matchers } = confineSilence(shop, teams, [{ name, value, isRegex: text.includes('~'), isEqual: true }]) ?? {};
  expect(matchers && [idsWith(compileMatchers(matchers)), ownerOfSilence(matchers)]).toEqual(
    muted && [muted, shop.name],
  );
});

it('stores a team’s rules where version 0.5 doesn’t find them, and overrides their team label', () => {
  const rules = [{ alert: 'A', expr: 'up', labels: { signaldb_team: 'bank' } }];
  const stored = encodeDefinition({ ...readRuleGroup(JSON.stringify({ name: 'g', rules }))!, owner: 'shop' });
  expect(groupOf(JSON.parse(stored)).rules).toMatchObject([{ name: 'SignalDBRuleFailing', expr: 'vector(1)' }]);
  expect(groupOf(parseDefinition(stored)).rules).toMatchObject([{ expr: 'up', labels: { signaldb_team: 'shop' } }]);
});

it.each([
  ['signaldb_team=shop', 'shop'],
  ['signaldb_team=~shop|', 'shop'],
  ['signaldb_team=~shop|bank', undefined],
  ['signaldb_team=~shops', undefined],
  ['signaldb_team!=shop', undefined],
  ['namespace=shop', undefined],
])('a silence of %s belongs to %s', (text, owner) => {
  const [name = '', value = ''] = text.split(/!?=~?/);
  expect(ownerOfSilence([{ name, value, isRegex: text.includes('~'), isEqual: !text.includes('!') }])).toBe(owner);
});

it.each([
  ['{namespace="a"}', 'x'],
  ['{namespace!~"any.*"}', undefined],
  ['{cluster="prod"}', undefined],
])('with the selector %s, the namespace a belongs to %s', (selector, owner) => {
  expect(teamOfNamespace([team('x', selector)], 'a')).toBe(owner);
});

it.each([
  ['up', { namespace: 'node' }, true],
  ['sum by (namespace) (up)', {}, false],
])('%s with the labels %j forges a namespace that no team has: %s', (expr, labels, isForged) => {
  const [rule] = groupOf(readRuleGroup(JSON.stringify({ name: 'g', rules: [{ alert: 'A', expr, labels }] }))!).rules;
  expect(forgeryIn(shop, [shop], rule!, new Map([['namespace', 'node']])) !== undefined).toBe(isForged);
});
