import { expect, it } from '@jest/globals';
import { parseAccessFile } from './access-file.ts';
import { permissionsFor } from './oidc/oidc-claims.ts';
import { findTeam, ownerAfterChange, ownersOf, policyTextsOf } from './owners.ts';

const teams = ['shop', 'bank'].map((name) => ({ name, selectors: [`{namespace="${name}"}`] }));
const parse = (file: object) => parseAccessFile(JSON.stringify({ teams, ...file }), 'auth.json');
const entry = (rights: object) => ({ name: 'ada', tenants: ['t'], role: 'editor', ...rights });
const mappings = [
  { claims: { groups: 'shop' }, role: 'editor', teams: ['shop'] },
  { claims: { groups: 'bank' }, role: 'editor', teams: 'bank' },
  { claims: { groups: 'bank-reader' }, teams: ['bank'] },
  { claims: { groups: 'own' }, role: 'editor', selectors: ['{a="b"}'] },
  { claims: { groups: 'reader' } },
  { claims: { groups: 'editor' }, role: 'editor' },
].map((mapping) => ({ ...mapping, tenants: ['t'] }));
const { oidc } = parse({ oidc: { issuer: 'http://localhost', audience: 'x', mappings } });
const member = (groups: string) => ({ name: 'ada', ...permissionsFor({ groups: groups.split(' ') }, oidc!.mappings)! });

it.each<[string, { owner?: string } | undefined, string | undefined, string | RegExp | undefined]>([
  ['shop', undefined, undefined, 'shop'],
  ['shop', undefined, '', 'shop'],
  ['shop', undefined, 'bank', /not an editor in that team/],
  ['shop', { owner: 'shop' }, undefined, 'shop'],
  ['shop', { owner: 'shop' }, '', /only an editor without selectors/],
  ['shop', { owner: 'bank' }, 'shop', /another team/],
  ['shop', {}, undefined, undefined],
  ['shop', {}, 'shop', /only an editor without selectors/],
  ['shop bank', undefined, undefined, /one of: bank, shop/],
  ['shop bank', undefined, 'bank', 'bank'],
  ['shop bank-reader', { owner: 'bank' }, undefined, /another team/],
  ['shop reader', undefined, undefined, 'shop'],
  ['own', undefined, undefined, 'oidc:groups=own'],
  ['editor', undefined, undefined, undefined],
  ['editor', { owner: 'bank' }, undefined, 'bank'],
  ['editor', { owner: 'bank' }, '', undefined],
  ['editor', {}, 'shop', 'shop'],
])('a member of %s changes %j and names %j', (groups, stored, requested, expected) => {
  const change = () => ownerAfterChange(member(groups), 't', stored, requested);
  if (expected instanceof RegExp) expect(change).toThrow(expected);
  else expect(change()).toBe(expected);
});

it('lets a member read its teams’ rows and recorded series', () => {
  expect(policyTextsOf(member('shop'), 't')).toEqual(['{namespace="shop"}', '{signaldb_team="shop"}']);
  expect(policyTextsOf(member('shop reader'), 't')).toBeUndefined();
});

it('gives entries of one name the same owner only if they have the same selectors', () => {
  const load = (...values: string[]) =>
    parse({ tokens: values.map((value, i) => entry({ token: `a long token ${i}`, selectors: [`{a="${value}"}`] })) });
  expect([...load('x', 'x').tokens.values()].flatMap((token) => ownersOf({ ...token }, 't'))).toEqual([
    'account:ada',
    'account:ada',
  ]);
  const { tokens, teams = [] } = load('x', 'y');
  const owners = [...tokens.values()].flatMap((token) => ownersOf({ ...token }, 't'));
  expect(owners.map((owner) => findTeam(teams, 't', owner)?.selectors)).toEqual([['{a="x"}'], ['{a="y"}']]);
  expect(findTeam(teams, 'another', owners[0]!)).toBeUndefined();
});

it.each<[object, string]>([
  [{ certificates: [entry({ teams: [] })] }, 'teams is empty'],
  [{ certificates: [entry({ teams: null })] }, 'teams is empty'],
  [{ certificates: [entry({ teams: ['shopp'] })] }, 'Did you mean "shop"'],
  [{ certificates: [entry({ teams: ['shop'], role: 'sender' })] }, 'exclude each other'],
  [{ teams: [{ name: 'shop' }] }, 'selectors is missing'],
  [{ teams: [{ ...teams[0], name: 'account:ada' }] }, 'must have 1 to 63'],
  [{ teams: [teams[0], teams[0]] }, 'defined twice'],
])('rejects %j', (file, reason) => {
  expect(() => parse(file)).toThrow(reason);
});
