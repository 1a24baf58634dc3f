import { expect, it } from '@jest/globals';
import type { RuleStore, Ticket } from '@signaldb/protocol';
import { entryOf, parseDefinition, readRuleGroup, ruleOfHistory } from '@signaldb/rules';
import { ClusterStorage, type StorageOptions } from './cluster-storage.ts';
import { checkOwnLabels, objectOwners, restricted } from './owners.ts';
import { teams } from './testing/saved-routes.ts';

const tenant = 'default';
const access = { teams: () => teams };
const restrictions = [{ tenant, selectors: ['{namespace="shop"}', '{signaldb_team="shop"}'] }];

it.each([
  [undefined, 0, {}],
  [undefined, 1, { hidesTeams: true }],
  ['shop', 2, { restrictions }],
])('a PromQL ticket of the owner %s among %i teams gets %j', async (owner, count, added) => {
  const ticket = { kind: 'promql', tenant } as Ticket;
  const sent: Ticket[] = [];
  async function answer(one: Ticket) {
    sent.push(one);
    return { batches: [], outcome: { status: 'COMPLETE', reasons: [] } };
  }
  const host = {
    access: { teams: () => teams.slice(0, count) },
    membership: { services: () => [{}] },
    clients: new Map(),
    querier: { answer },
  };
  const options = { host, owner, config: {}, signal: new AbortController().signal } as unknown as StorageOptions;
  await new ClusterStorage(options).run(ticket, {});
  expect(sent).toEqual([{ ...ticket, ...added, origin: expect.anything() }]);
});

it.each([
  [undefined, {}],
  ['shop', { restrictions }],
])('a ticket of another language of the owner %s gets %j', (owner, added) => {
  const ticket = { kind: 'sql', tenant } as Ticket;
  expect(restricted(access, ticket, owner)).toEqual({ ...ticket, ...added });
});

it.each(['removed', 'abroad'])('stops the rules of the owner %s', (owner) => {
  expect(() => restricted(access, { kind: 'promql', tenant } as Ticket, owner)).toThrow('lacks its owner');
});

it.each([
  [undefined, 'bank', true],
  ['shop', 'shop', true],
  ['shop', 'bank', false],
])('a rule of %s may set the namespace %s: %s', (owner, namespace, isAllowed) => {
  const rule = { ...ruleOfHistory('Down'), labels: { namespace } };
  const check = () => checkOwnLabels(access, { tenant, owner }, rule, ['namespace', namespace]);
  if (isAllowed) expect(check).not.toThrow();
  else expect(check).toThrow('outside the selectors');
});

const stored = entryOf('file', 'rules', {
  ...readRuleGroup('{name: a, rules: [{alert: A, expr: up}]}')!,
  owner: 'former',
});

it.each([
  ['file', { objectNamespace: 'shop' }, 'shop'],
  ['file', {}, undefined],
  ['file', { objectNamespace: 'lost' }, 'former'],
  ['file', { objectNamespace: 'lost', name: 'a' }, 'former'],
  ['file', { objectNamespace: 'lost', name: 'b' }, 'namespace:lost'],
  ['file', { objectNamespace: 'lost', namespace: 'others' }, 'namespace:lost'],
  ['kubernetes', { objectNamespace: 'lost' }, 'namespace:lost'],
  ['kubernetes', { objectNamespace: 'ops' }, undefined],
])('an object from the source %s at %j belongs to %s', async (source, place, owner) => {
  const ownerOf = objectOwners(access, { list: async () => [stored] } as unknown as RuleStore, source, { ops: '*' });
  expect(await ownerOf({ tenant, namespace: 'rules', ...place })).toBe(owner);
});

it('confines an object to its namespace only while teams exist', async () => {
  const confined = entryOf('file', 'rules', { ...parseDefinition(stored.definition), owner: 'namespace:web' });
  const store = { list: async () => [confined] } as unknown as RuleStore;
  const place = { tenant, namespace: 'rules', objectNamespace: 'web' };
  expect(await objectOwners({ teams: () => [] }, store, 'file', {})(place)).toBeUndefined();
  expect(await objectOwners(access, store, 'file', { web: '*' })(place)).toBeUndefined();
  const owner = await objectOwners(access, store, 'file', { '*': '*' })(place);
  expect(restricted(access, { kind: 'sql', tenant } as Ticket, owner).restrictions).toEqual([
    { tenant, selectors: ['{namespace="web"}', '{signaldb_team="namespace:web"}'] },
  ]);
});
