import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { createAccess } from '@signaldb/access';
import { actionHandler, actionService, alertDeliveries, manageSilences } from '@signaldb/protocol';
import type { GroupState } from '@signaldb/rules';
import { authConfig, createLogger } from '@signaldb/runtime';
import { deliveries, list } from '../rules/alertmanager-api.ts';
import type { RulesApiOptions } from '../rules/call.ts';
import { alertTestOf, hiddenError, permittedState } from '../rules/permitted-alerts.ts';
import { testKey } from '../testing/test-routers.ts';
import { createHttpServer } from './http-server.ts';
import { singleTenant } from './request.ts';
import { permit } from './route-access.ts';

const selectors = ['{namespace="shop"}', '{__name__="up"}'];
const accounts = {
  sender: { role: 'sender' },
  stranger: { write: true, tenants: ['other'] },
  'team-reader': { selectors },
  'team-editor': { role: 'editor', selectors },
  reader: { tenants: '*' },
  editor: { role: 'editor' },
  writer: { write: true },
  operator: { write: true, tenants: '*' },
};
const routes = [
  ['GET', '/filtered', permit('reader', 'filtered'), 'team-reader team-editor reader editor writer operator'],
  ['GET', '/shared', permit('reader', 'shared'), 'team-reader team-editor reader editor writer operator'],
  ['GET', '/denied', permit('reader', 'denied'), 'reader editor writer operator'],
  ['GET', '/undeclared', {}, 'reader editor writer operator'],
  ['POST', '/undeclared', {}, 'writer operator'],
  ['DELETE', '/undeclared', {}, 'writer operator'],
  ['POST', '/dashboard', permit('editor', 'shared'), 'team-editor editor writer operator'],
  ['POST', '/unfiltered', permit('editor', 'denied'), 'editor writer operator'],
  ['POST', '/rows', permit('writer', 'shared'), 'writer operator'],
  ['GET', '/cluster', permit('operator', 'denied'), 'operator'],
] as const;

const dir = mkdtempSync(join(tmpdir(), 'route-access-'));
const file = join(dir, 'accounts.json');
const tokens = Object.entries(accounts).map(([name, rest]) => ({
  name,
  token: `token-of-${name}`,
  tenants: ['acme'],
  ...rest,
}));
writeFileSync(file, JSON.stringify({ tokens }));
const access = createAccess({
  config: authConfig.parse({ file }),
  clusterKey: testKey(),
  logger: createLogger({ level: 'silent' }),
});
const ignore = () => {};
const app = createHttpServer({ access, requests: { answered: ignore, failed: ignore }, onError: ignore });
for (const [method, url, options] of routes)
  app.route({ method, url, ...options, handler: async (request) => singleTenant(request) });

const alerts = new Map(['shop', 'bank'].map((name) => [name, { labels: ['namespace', name] }]));
const state = { rules: new Map([['rule', { alerts, error: 'about bank' }]]) } as unknown as GroupState;
app.get('/alerts', permit('reader', 'filtered'), async (request) => {
  const rule = permittedState(state, alertTestOf(request)).rules.get('rule')!;
  return [...rule.alerts.keys(), rule.error];
});

const matcher = { name: 'namespace', value: 'shop', isEqual: true, isRegex: false };
const silences = [
  {},
  { value: 'bank' },
  { isEqual: false },
  { isRegex: true },
  { name: 'alertname' },
  ...['account:team-reader', 'bank'].map((value) => ({ name: 'signaldb_team', value })),
].map((change, i) => ({
  ids: [String(i)],
  matchers: [{ ...matcher, ...change }],
}));
const delivered = ['shop', 'bank'].map((namespace) => ({
  labels: { namespace },
  receivers: [
    { error: 'about bank', silencedBy: namespace === 'shop' ? ['4', '6'] : ['1'] },
    { owner: 'bank', silencedBy: [] },
  ],
}));
const runner = actionService([
  actionHandler(manageSilences, async () => ({ items: silences, warnings: [] })),
  actionHandler(alertDeliveries, async () => ({ items: delivered, warnings: [] })),
]);
const cluster = {
  membership: { services: () => [{ role: 'runner', metadata: { rules: '' } }] },
  clients: { get: () => runner },
};
for (const [name, handler] of Object.entries({ list, deliveries }))
  app.get(`/${name}`, permit('reader', 'filtered'), (request, reply) =>
    handler(request, reply, { cluster } as unknown as RulesApiOptions),
  );

afterAll(async () => {
  await app.close();
  await access.close();
  rmSync(dir, { recursive: true });
});

const headersOf = (name: string) => ({ authorization: `Bearer token-of-${name}`, 'x-scope-orgid': 'acme' });

it.each(routes)('%s %s admits the right accounts', async (method, url, _, admitted) => {
  for (const name of Object.keys(accounts)) {
    const { statusCode } = await app.inject({ method, url, headers: headersOf(name) });
    expect([name, statusCode]).toEqual([name, admitted.split(' ').includes(name) ? 200 : 403]);
  }
  expect((await app.inject({ method, url })).statusCode).toBe(401);
});

it.each([
  ['reader', ['shop', 'bank', 'about bank']],
  ['team-reader', ['shop', hiddenError]],
])('shows the %s its alerts and errors', async (name, shown) => {
  expect((await app.inject({ url: '/alerts', headers: headersOf(name) })).json()).toEqual(shown);
});

it('shows a team only its own silences and deliveries', async () => {
  const get = async (url: string) => (await app.inject({ url, headers: headersOf('team-reader') })).json();
  expect((await get('/list')).silences).toEqual([silences[0], silences[4], silences[5]]);
  expect((await get('/deliveries')).alerts).toEqual([
    { ...delivered[0], receivers: [{ error: hiddenError, silencedBy: ['4', '6'] }] },
  ]);
});
