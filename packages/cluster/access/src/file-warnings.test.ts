import { expect, it } from '@jest/globals';
import { parseAccessFile } from './access-file.ts';
import { entriesOf, expiriesOf } from './file-entries.ts';
import { warningsOf } from './file-warnings.ts';

const nowMs = Date.parse('2030-01-01');
const parse = (file: object) => parseAccessFile(JSON.stringify(file), 'auth.yaml');

/** Each selector is that of a team, and one account is in all of them. */
function warningsFor(selectors: string): string[] {
  const teams = selectors.split(' or ').map((selector, i) => ({ name: `t${i}`, selectors: [selector] }));
  const certificates = [{ name: 'ada', tenants: '*', teams: teams.map(({ name }) => name) }];
  return warningsOf(entriesOf(parse({ teams, certificates })), nowMs);
}

it.each([
  ['{namespace!="a|b"}', 'excludes nothing, because != compares the whole string. Write namespace!~"a|b"'],
  ['{namespace="a, b"}', 'Write namespace=~"a|b"'],
  ['{namespace="shop-*"}', 'Write namespace=~"shop-.*"'],
  ['{namespace="shop-.*"}', 'Write namespace=~"shop-.*"'],
  ['{namespace!~"kube-*"}', 'Write namespace!~"kube-.*"'],
  ['{namespace=~"a | b"}', 'Write namespace=~"a|b"'],
  ['{namespace="$team"}', 'variables'],
  ['{namespace="Shop"}', 'only the characters'],
  ['{namespaces="shop"}', 'Did you mean namespace?'],
  ['{resource.k8s.namespace.name="shop"}', 'leave out "resource."'],
  ['{namespace="a", k8s.namespace.name="b"}', 'must pass all matchers'],
  ['{namespace=~"shop|.*"}', 'every row'],
  ['{__name__=~"node_.*"}', 'of all namespaces'],
  ['{namespace!="a"} or {k8s_namespace_name!=""}', '"ada": {namespace!="a"} excludes "a", but'],
  ['{env="x", namespace!~"a|b"} or {env="x"}', 'excludes "a", but {env="x"} permits it'],
])('warns once of %s', (selectors, warning) =>
  expect(warningsFor(selectors)).toEqual([expect.stringContaining(warning)]),
);

it.each([
  '{namespace=~"shop|shop-.*"} or {job="node-exporter"}',
  '{namespace!="a", namespace!="b"} or {namespace="a", app="shared"}',
  String.raw`{namespace=~"shop\\d*|[a-z]*x{1,2}", name="a"}`,
  '{__name__=~"node_.*", job="node-exporter"}',
])('has no doubt about %s', (selectors) => expect(warningsFor(selectors)).toEqual([]));

it('warns of expiries, and reports the next one of a name', () => {
  const days = ['2030-01-05', '2029-01-01', '2031-01-01'];
  const file = parse({ tokens: days.map((expires) => ({ name: 'ci', token: expires, tenants: '*', expires })) });
  expect(warningsOf(entriesOf(file), nowMs).join()).toMatch(/^the token "ci" expires at 2030.*expired at 2029[^,]*$/);
  expect(expiriesOf(file, nowMs)).toEqual([[{ kind: 'token', account: 'ci' }, Date.parse('2030-01-05') / 1000]]);
});
