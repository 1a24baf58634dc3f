import { expect, it } from '@jest/globals';
import { readRuleGroup } from '../files/read-rules.ts';
import { encodeDefinition, groupOf, parseDefinition } from '../files/rule-group.ts';
import { compileMatchers } from '../report/routing.ts';
import { foreignLabelOf, ownsAlert, teamOfNamespace } from './team-labels.ts';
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

it.each<[typeof shop, Record<string, string>, string | undefined]>([
  [shop, {}, undefined],
  [shop, { job: 'web', service_name: 'pay' }, undefined],
  [shop, { job: 'node', namespace: 'monitoring' }, undefined],
  [shop, { namespace: 'bank', k8s_namespace_name: 'shop' }, 'namespace="bank"'],
  [shop, { resource_k8s_namespace_name: 'kube-system' }, 'namespace="kube-system"'],
  [cart, { service_name: 'pay' }, 'service_name="pay"'],
  [cart, { service_name: 'all' }, undefined],
])('finds foreign labels: %j %j', (owner, labels, foreign) => {
  expect(foreignLabelOf(owner, teams, new Map(Object.entries(labels)))).toBe(foreign);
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
};
const idsWith = (test: (labels: Record<string, string>) => boolean) =>
  Object.keys(alerts)
    .filter((id) => test({ alertname: 'A', ...alerts[id] }))
    .join('');

it('a team owns the alerts of its rules and its namespaces', () => {
  expect(idsWith((labels) => ownsAlert(shop, labels))).toBe('abcd');
});

it.each([
  ['alertname=A', 'ab'],
  ['namespace=shop', 'bc'],
  ['k8s_namespace_name=shop', 'd'],
  ['namespace=~.*', 'ab'],
  ['signaldb_team=shop.eu', 'ab'],
  ['signaldb_team=~shop\\.eu|', 'ab'],
  ['namespace=bank', undefined],
  ['job=node', undefined],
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
