// What each account sees and may change of the rules, receivers and silences of teams.
import { text } from 'node:stream/consumers';
import { afterAll, beforeEach, expect, it } from '@jest/globals';
import { openAccess, policyTextsOf } from '@signaldb/access';
import { memoryDocuments } from '@signaldb/cluster/testing/memory-documents';
import {
  actionHandler,
  actionService,
  alertDeliveries,
  type DocumentRecord,
  manageSilences,
  previewRule,
  type RuleGroupsChange,
  type SilenceRequest,
} from '@signaldb/protocol';
import { entryOf, ownerOfSilence, parseDefinition, readRuleGroup } from '@signaldb/rules';
import { createHttpServer } from '../http/http-server.ts';
import { sendInnerRequest } from '../http/inner-requests.ts';
import { callerOf } from '../http/request.ts';
import { permit } from '../http/route-access.ts';
import { accountNamed, teams } from '../testing/team-accounts.ts';
import { testKey } from '../testing/test-routers.ts';
import type { RulesApiOptions } from './call.ts';
import { addRulesApi, stateHandlers } from './http-api.ts';

/** The owners of the stored objects, by the objects' names. */
const owners = Object.entries({ bank: 'bank', shared: undefined, shop: 'shop' });
const groupNamed = (name: string, labels = {}) => ({ name, rules: [{ alert: 'A', expr: 'up', labels }] });
const storedGroups = owners.map(([name, owner]) => ({
  ...entryOf('prometheus', 'all', {
    ...readRuleGroup(JSON.stringify(groupNamed(name)))!,
    owner,
    paused: name === 'bank' ? ['A'] : [],
  }),
  checkpoint: '',
}));
const matchersOf = (labels: object) =>
  Object.entries(labels).map(([name, value]) => ({ name, value, isRegex: false, isEqual: true }));
const silences = owners.map(([id, owner]) => ({
  ids: [id],
  matchers: matchersOf(owner ? { signaldb_team: owner } : { namespace: 'shop' }),
}));
const url = 'http://hook.invalid/secret';

const documents: DocumentRecord[] = [];
let groups = storedGroups;
/** What the control plane was asked to remove (-) and to store (+), and the runner to preview. */
let changes: string[];
let asked: SilenceRequest | undefined;

beforeEach(() => {
  const json = JSON.stringify({ name: 'on-call', kind: 'slack', url, matchers: matchersOf({ job: 'a' }) });
  documents.splice(
    0,
    Infinity,
    ...owners.map(([id, owner]) => ({ tenant: 'default', kind: 'receiver', id, owner, json })),
  );
  groups = storedGroups;
  changes = [];
  asked = undefined;
});

async function change({ remove, put }: RuleGroupsChange): Promise<number> {
  changes.push(...new Set(remove.map(({ name = '*' }) => `-${name}`)));
  for (const { name, definition } of put) {
    const { owner = 'nobody', paused } = parseDefinition(definition);
    changes.push(`+${name} of ${owner}${paused ? ' paused' : ''}`);
  }
  return remove.length;
}

const runner = actionService([
  actionHandler(
    previewRule,
    async ({ definition }) => void changes.push(`preview of ${parseDefinition(definition).owner}`),
  ),
  actionHandler(alertDeliveries, async () => ({ items: [], warnings: [] })),
  actionHandler(manageSilences, async (request) => {
    asked = request;
    return { items: request.kind === 'list' ? silences : ['id'], warnings: [] };
  }),
]);
const options = {
  access: { teams: () => teams },
  controlPlane: { documents: memoryDocuments(documents), rules: { list: async () => groups, change } },
  cluster: {
    membership: { services: () => [{ role: 'runner', metadata: { rules: '' } }] },
    clients: { get: () => runner },
  },
} as unknown as RulesApiOptions;
const app = createHttpServer({
  access: { ...openAccess(testKey()), teams: () => teams },
  requests: { answered() {}, failed() {} },
  onError() {},
});
app.get('/api/states', permit('reader', 'filtered'), stateHandlers(options)('rules'));
app.get('/api/policy', permit('reader', 'filtered'), async (_, reply) =>
  String(policyTextsOf(callerOf(reply).account, 'default')),
);
await addRulesApi(app, options);
afterAll(() => app.close());

async function send(account: string, request: string, payload?: object) {
  const [method, path] = request.split(' ') as ['GET', string];
  const caller = { account: accountNamed(account), signal: new AbortController().signal };
  const { status, body } = await sendInnerRequest(app, caller, {
    method,
    url: `/api/${path}`,
    ...(payload && { payload }),
  });
  return { status, body: await text(body) };
}

it.each([
  ['editor', ['bank', 'shared', 'shop']],
  ['shop', ['shared', 'shop']],
  ['bank:reader', ['bank', 'shared']],
  ['shop bank:reader', ['bank', 'shared', 'shop']],
])('%s sees the groups and receivers %j, but no URL', async (account, names) => {
  const get = async (path: string) => JSON.parse((await send(account, `GET ${path}`)).body);
  expect((await get('rules')).groups).toMatchObject(names.map((name) => ({ name })));
  const { receivers } = await get('receivers');
  expect(receivers).toMatchObject(names.map((id) => ({ id })));
  expect(JSON.stringify(receivers)).not.toContain('secret');
  const states: { rules: [Record<string, boolean>] }[] = (await get('states')).data.groups;
  expect(states.map(({ rules: [{ isPaused = false, isFiltered = false }] }) => [isPaused, isFiltered])).toEqual(
    names.map((name) => [name === 'bank', name === 'shared' && account !== 'editor']),
  );
});

const object = {
  kind: 'PrometheusRule',
  metadata: { namespace: 'bank', name: 'x' },
  spec: { groups: [groupNamed('new')] },
};

it.each<[account: string, request: string, outcome: string | number, body: object | undefined]>([
  ['shop', 'POST rules/all', '+new of shop', groupNamed('new')],
  ['shop', 'POST rules/all', '-shop +shop of shop', groupNamed('shop')],
  ['shop', 'POST rules/all', 403, groupNamed('bank')],
  ['shop', 'POST rules/all', 403, groupNamed('shared')],
  ['shop', 'POST prom/rules/all', 403, { name: 'bank', rules: [{ alert: 'A', expr: 'rate({a="b"}[1m])' }] }],
  ['shop', 'POST rules/other', '+bank of shop', groupNamed('bank')],
  ['shop', 'POST rules/all?owner=bank', 403, groupNamed('new')],
  ['shop', 'POST rules/console-shop', '+new of shop', groupNamed('new')],
  ['shop', 'POST rules/objectives-shop', '+new of shop', groupNamed('new')],
  ['shop', 'POST rules/objectives-bank', 403, groupNamed('new')],
  ['shop', 'POST rules/console-bank', 403, groupNamed('new')],
  ['shop', 'POST rules/all', 403, groupNamed('new', { namespace: 'bank' })],
  ['shop', 'POST rules/all', '+new of shop', groupNamed('new', { namespace: '{{ $labels.a }}' })],
  ['shop', 'POST rules', '+new of shop', object],
  ['shop', 'POST rule-preview?owner=bank', 403, groupNamed('new')],
  ['shop', 'POST rule-preview', 'preview of shop', groupNamed('new')],
  ['shop', 'POST rule-preview?owner=', 'preview of shop', groupNamed('new')],
  ['editor', 'POST rule-preview', 'preview of undefined', groupNamed('new')],
  ['editor', 'POST rule-preview?owner=bank', 'preview of bank', groupNamed('new')],
  ['editor', 'POST rules', '-* +new of bank', object],
  ['editor', 'POST rules/console-bank', '-new +new of nobody', groupNamed('new')],
  ['editor', 'POST rules/all', '-bank +bank of bank paused', groupNamed('bank')],
  ['editor', 'POST rules/all', '-bank +bank of bank', { name: 'bank', rules: [{ alert: 'B', expr: 'up' }] }],
  ['editor', 'POST rules/all', '-shop +shop of shop', { ...groupNamed('shop'), language: 'promql' }],
  ['editor', 'PATCH rules/all/shop?owner=', '+shop of nobody', undefined],
  ['editor', 'PATCH rules/all/bank?owner=shop', '+bank of shop paused', undefined],
  ['editor', 'PATCH rules/all/shop?owner=abroad', 400, undefined],
  ['shop', 'PATCH rules/all/shop?owner=', 403, undefined],
  ['shop', 'PATCH rules/all/shop?pause=A', '+shop of shop paused', undefined],
  ['shop', 'PATCH rules/all/shop?pause=B', 400, undefined],
  ['shop', 'PATCH rules/other/shop?pause=A', 404, undefined],
  ['shop', 'PATCH rules/all/shared?pause=A', 403, undefined],
  ['shop', 'PATCH rules/all/bank?resume=A', 404, undefined],
  ['bank', 'PATCH rules/all/bank?resume=A', '+bank of bank', undefined],
  ['shop bank:reader', 'DELETE rules/all', '-shop', undefined],
  ['shop', 'DELETE rules/all/bank', 403, undefined],
  ['shop', 'DELETE rules/all/shared', 403, undefined],
  ['shop', 'DELETE rules/other', 404, undefined],
  ['shop', 'DELETE prom/rules/all', 404, undefined],
  ['editor', 'DELETE rules/all', '-*', undefined],
])('%s: %s gives %s', async (account, request, outcome, body) => {
  const { status } = await send(account, request, body);
  expect(changes.join(' ') || status).toBe(outcome);
});

it.each([
  [249, 'shop', 'new', 200],
  [250, 'shop', 'new', 400],
  [250, 'shop', 'g0', 200],
  [250, 'bank', 'new', 200],
])('beside %i groups of shop, %s stores the group %s: %i', async (length, account, name, status) => {
  groups = Array.from({ length }, (_, i) => ({ ...storedGroups[2]!, name: `g${i}` }));
  expect(await send(account, 'POST rules/all', groupNamed(name))).toMatchObject({ status });
});

it.each([
  ['shop', 'PUT receivers/shop', {}, 200],
  ['shop', 'PUT receivers/shop', { url }, 403],
  ['shop', 'PUT receivers/shop', { alertsPerMessage: 100 }, 200],
  ['shop', 'PUT receivers/shop', { alertsPerMessage: 0 }, 400],
  ['shop', 'PUT receivers/shared', {}, 403],
  ['shop', 'PUT receivers/bank', {}, 404],
  ['shop', 'DELETE receivers/shop', {}, 200],
  ['shop', 'DELETE receivers/shared', {}, 403],
  ['shop bank:reader', 'DELETE receivers/bank', {}, 403],
  ['editor', 'PUT receivers/shared', {}, 200],
  ['editor', 'PUT receivers/shop?owner=', {}, 403],
  ['editor', 'POST receivers', { url }, 403],
  ['operator', 'PUT receivers/shop?owner=', { url }, 200],
  ['operator', 'POST receivers?owner=abroad', { url }, 400],
  ['operator', 'POST receivers', { url: `${url}#bearer_token=a` }, 200],
  ['operator', 'POST receivers', { url: `${url}#bearer_token=a&bearer_token_file=a` }, 400],
])('%s: %s with %j gives %i', async (account, request, fields, status) => {
  const before = JSON.stringify(documents);
  expect(await send(account, request, { name: 'renamed', ...fields })).toMatchObject({ status });
  expect(JSON.stringify(documents) !== before).toBe(status === 200);
});

it('keeps the owner, the URL and the matchers of a receiver that is renamed', async () => {
  await send('shop', 'PUT receivers/shop', { name: 'renamed' });
  const { owner, json } = documents.at(-1)!;
  expect([owner, JSON.parse(json)]).toMatchObject([
    'shop',
    { name: 'renamed', kind: 'slack', url, matchers: [{ name: 'job' }] },
  ]);
});

it.each([
  [99, 'POST receivers', 200],
  [100, 'POST receivers', 400],
  [100, 'PUT receivers/shop', 200],
])('with %i receivers, %s gives %i', async (count, request, status) => {
  while (documents.length < count) documents.push({ ...documents[0]!, id: `${documents.length}` });
  expect(await send('operator', request, { name: 'new', url })).toMatchObject({ status });
});

it.each([
  ['editor', '', { namespace: 'shop' }, undefined],
  ['editor', '?owner=shop', { job: 'a' }, 'shop'],
  ['shop', '', { job: 'a' }, 'shop'],
  ['shop', '', { namespace: 'shop' }, 'shop'],
  ['shop', '?owner=bank', { namespace: 'bank' }, 403],
  ['shop bank:reader', '', { namespace: 'bank' }, 403],
  ['shop bank', '', { namespace: 'shop' }, 'shop'],
  ['shop bank', '', { job: 'a' }, 400],
  ['editor', '', { deployment: '' }, 400],
  ['shop', '', { deployment: '', job: '' }, 400],
  ['shop', '', { deployment: '', job: 'a' }, 'shop'],
])('a silence by %s%s for %j gives %s', async (account, query, labels, outcome) => {
  const { status } = await send(account, `POST silences${query}`, { matchers: matchersOf(labels), duration: '1h' });
  expect(asked?.kind === 'create' ? ownerOfSilence(asked.matchers) : status).toBe(outcome);
});

it('passes on the start of a planned silence', async () => {
  const startsAtMs = Date.now() + 86_400_000;
  await send('editor', 'POST silences', {
    matchers: matchersOf({ job: 'a' }),
    startsAt: new Date(startsAtMs),
    duration: '1s',
  });
  expect(asked).toMatchObject({ startsAtMs, endsAtMs: startsAtMs + 1000 });
});

it.each([
  ['shop', 'shop', 200],
  ['shop', 'shared', 403],
  ['shop', 'bank', 404],
  ['shop bank:reader', 'bank', 403],
  ['editor', 'bank', 200],
])('%s ends or changes the silence %s: %i', async (account, id, status) => {
  expect(await send(account, `DELETE silences/${id}`)).toMatchObject({ status });
  expect(asked).toMatchObject({ kind: status === 200 ? 'end' : 'list', withShared: false });
  const changed = { id, matchers: matchersOf({ namespace: 'shop' }), duration: '1h' };
  expect(await send(account, 'POST v2/silences', changed)).toMatchObject({ status });
  expect(asked).toMatchObject(status === 200 ? { kind: 'update', id } : { kind: 'list' });
});

it.each([
  ['', 'shop'],
  ['ada', 'ada (shop)'],
  ['ada (shop)', 'ada (shop)'],
])('a silence that claims the author %j is by %j', async (claimed, createdBy) => {
  await send('shop', 'POST silences', { matchers: matchersOf({ job: 'a' }), duration: '1h', createdBy: claimed });
  expect(asked).toMatchObject({ createdBy });
});

it.each([
  ['operator', 'shop', true],
  ['shop bank:reader', 'bank', true],
  ['shop', 'bank', false],
  ['operator', 'abroad', false],
  ['editor', 'removed', false],
])('%s may query as the team %s: %s', async (account, team, isPermitted) => {
  expect(await send(account, `GET policy?as_team=${team}`)).toMatchObject(
    isPermitted ? { body: `{namespace="${team}"},{signaldb_team="${team}"}` } : { status: 403 },
  );
});
