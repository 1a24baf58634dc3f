import { expect, it } from '@jest/globals';
import type { DocumentRecord, SilenceRequest } from '@signaldb/protocol';
import { tenantLabel } from '@signaldb/rules';
import type { RulesHost } from '../rules-host.ts';
import { hostWith, matchersOf, receiverDocument, scriptedReceiver, silenceDocument } from '../testing/saved-routes.ts';
import { answerSilences } from './silences.ts';

const dayMs = 86_400_000;
const endsAtMs = Date.now() + dayMs;
const ask = (host: RulesHost, request: object) =>
  answerSilences(
    host,
    { tenant: 'default', withShared: false, ...request } as SilenceRequest,
    new AbortController().signal,
  );
const create = (host: RulesHost, labels: object, more = {}) =>
  ask(host, { kind: 'create', matchers: matchersOf(labels), endsAtMs, createdBy: 'ada', comment: '', ...more });
const list = async (host: RulesHost, scope = {}) => (await ask(host, { kind: 'list', ...scope })).items;
const manager = scriptedReceiver('alertmanager', { 'GET silences': [], 'POST silences': { silenceID: 'posted' } });
const webhook = scriptedReceiver('webhook');

it.each([
  ['no receiver', true, [], []],
  ['a webhook', true, [webhook], []],
  ['only Alertmanager', false, [manager], []],
  ['Alertmanager and a webhook', true, [manager, webhook], []],
  ['Alertmanager and a saved receiver', true, [manager], [receiverDocument({})]],
])('with %s, the control plane stores a silence: %s', async (_, isSaved, receivers, saved) => {
  const documents: DocumentRecord[] = [...saved];
  await create(hostWith(documents, receivers), { signaldb_team: 'shop' });
  expect(documents.slice(saved.length)).toMatchObject(
    isSaved ? [{ owner: 'shop', expiresAtMs: endsAtMs + dayMs }] : [],
  );
});

it.each([
  ['is down', {}, [], 0],
  ['is down beside a webhook', {}, [webhook], 1],
  ['rejects it', { 'GET silences': [] }, [webhook], 0],
])('a new silence reports that Alertmanager %s', async (_, responses, others, saved) => {
  const documents: DocumentRecord[] = [];
  const host = hostWith(documents, [scriptedReceiver('alertmanager', responses), ...others]);
  expect(await create(host, { job: 'a' }).then(({ warnings }) => warnings.join(), String)).toContain('503');
  expect(documents).toHaveLength(saved);
});

it.each([
  ['active', undefined],
  ['pending', endsAtMs - 1],
])('ends a silence that is %s, and no other', async (state, startsAtMs) => {
  const host = hostWith([]);
  const [id] = (await create(host, { job: 'a' }, { startsAtMs })).items;
  expect(await list(host)).toMatchObject([{ id, state }]);
  await create(host, { job: 'b' });
  await expect(ask(host, { kind: 'end', id, tenant: 'other' })).rejects.toThrow('no such silence');
  await ask(host, { kind: 'end', id });
  expect(await list(host)).toMatchObject([{ state: 'active' }, { id, state: 'expired' }]);
});

it.each([
  ['default', false, ['own']],
  ['default', true, ['own', 'shared']],
  ['other', false, ['foreign']],
])('the tenant %s, with shared silences: %s, lists %j of Alertmanager', async (tenant, withShared, ids) => {
  const labels = { own: { [tenantLabel]: '' }, foreign: { [tenantLabel]: 'other' }, shared: {} };
  const silences = Object.entries(labels).map(([id, own]) => ({
    ...JSON.parse(silenceDocument(id, own, 0, endsAtMs).json),
    id,
    status: { state: 'active' },
  }));
  const host = hostWith([], [scriptedReceiver('alertmanager', { 'GET silences': silences })]);
  expect(await list(host, { tenant, withShared })).toMatchObject(ids.map((id) => ({ id })));
});

it.each([
  [249, 'shop', 'shop', 'created'],
  [250, 'shop', 'shop', 'the team has 250'],
  [250, 'bank', 'shop', 'created'],
  [999, '', '', 'created'],
  [1000, '', 'shop', 'the tenant has 1000'],
])('after %i current silences of %j, one of %j: %s', async (count, owner, team, outcome) => {
  // The first one has expired.
  const documents = Array.from({ length: count + 1 }, (_, i) =>
    silenceDocument(`${i}`, { signaldb_team: owner }, 0, i === 0 ? 1 : endsAtMs),
  );
  expect(await create(hostWith(documents), { signaldb_team: team }).then(() => 'created', String)).toContain(outcome);
});

it('extends a silence in place, but not for another tenant', async () => {
  const host = hostWith([silenceDocument('old', { job: 'a', [tenantLabel]: '' }, 0, endsAtMs - dayMs / 2)]);
  const update = { kind: 'update', id: 'old' };
  await expect(create(host, { job: 'a' }, { ...update, tenant: 'other' })).rejects.toThrow('no such silence');
  await create(host, { job: 'a' }, update);
  const [startsAt, endsAt] = [0, endsAtMs].map((ms) => new Date(ms).toISOString());
  expect(await list(host)).toMatchObject([{ id: 'old', startsAt, endsAt }]);
});
