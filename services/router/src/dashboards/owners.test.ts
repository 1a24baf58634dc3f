// Each handler that changes a dashboard, a folder, an annotation or a search checks the owners of all that it affects.
import { expect, it } from '@jest/globals';
import { OwnerError } from '@signaldb/access';
import { accountNamed, teams } from '../testing/team-accounts.ts';
import * as annotations from './annotations.ts';
import type { Call } from './call.ts';
import * as dashboards from './dashboards.ts';
import * as folders from './folders.ts';
import { changedOwner, listOwners } from './owners.ts';
import * as searches from './saved-searches.ts';
import * as versions from './versions.ts';

const handlers = { ...annotations, ...dashboards, ...folders, ...searches, ...versions };
type Owners = Partial<
  Record<'dashboard' | 'deleted' | 'folder' | 'subfolder' | 'other' | 'annotation' | 'search', string | undefined>
>;

/** The dashboard is in the subfolder of the folder. `other` is another folder, from which a dashboard was `deleted`. */
function callOf(account: string, owners: Owners = {}, uid = '', body = {}): Call & { changes: object[] } {
  const changes: object[] = [];
  const named = (name: keyof Owners) => ({
    uid: name,
    title: name,
    owner: owners[name],
    source: 'api',
    version: 1,
    parentUid: '',
    tags: [],
  });
  const dashboard = { ...named('dashboard'), folderUid: 'subfolder' };
  const deleted = { ...named('deleted'), folderUid: 'other', deletedAtMs: 1 };
  async function change(changed: object): Promise<object> {
    changes.push(changed);
    return changed;
  }
  return {
    ...{ changes, teams, tenant: 'default', account: accountNamed(account), reply: { request: {} } },
    ...{ params: { uid, id: '1' }, query: {}, body: Buffer.from(JSON.stringify(body)) },
    store: { list: async () => [dashboard], get: async () => dashboard, put: change, remove: change },
    documents: { list: async () => [{ id: 'search', owner: owners.search, json: '{"version": 1}' }], change },
    library: {
      folders: async () => [named('folder'), named('other'), { ...named('subfolder'), parentUid: 'folder' }],
      archive: async (key: { uid: string }) => (key.uid === 'deleted' ? [deleted] : []),
      archived: async () => deleted,
      annotations: async () => [named('annotation')],
      change,
    },
  } as unknown as ReturnType<typeof callOf>;
}

const saving = (uid: string, folderUid?: string) => ({
  dashboard: { uid, title: 'New', panels: [] },
  overwrite: true,
  folderUid,
});
const search = { name: 'Errors', signal: 'logs', params: '' };

it.each([
  ['save', 'dashboard', '', saving('dashboard')],
  ['save', 'deleted', '', saving('deleted')],
  ['save', 'other', '', saving('dashboard', 'other')],
  ['remove', 'dashboard', 'dashboard', {}],
  ['restoreVersion', 'dashboard', 'dashboard', { version: 1 }],
  ['restoreDeleted', 'deleted', 'deleted', {}],
  ['purge', 'deleted', 'deleted', {}],
  ['createFolder', 'folder', '', { title: 'New', parentUid: 'folder' }],
  ['renameFolder', 'folder', 'folder', { title: 'New' }],
  ['moveFolder', 'other', 'folder', { parentUid: 'other' }],
  ['moveFolder', 'dashboard', 'folder', { parentUid: 'other' }],
  ['removeFolder', 'folder', 'folder', {}],
  ['removeFolder', 'subfolder', 'folder', {}],
  ['removeFolder', 'dashboard', 'folder', {}],
  ['addAnnotation', 'dashboard', '', { text: 'deployed', dashboardUID: 'dashboard' }],
  ['changeAnnotation', 'annotation', '', { text: 'deployed' }],
  ['removeAnnotation', 'annotation', '', {}],
  ['saveSearch', 'search', 'search', search],
  ['removeSearch', 'search', 'search', {}],
] as const)('%s checks the owner of "%s"', async (handler, object, uid, body) => {
  for (const [account, owner] of [
    ['shop', 'shop'],
    ['shop', undefined],
    ['editor', 'bank'],
  ] as const) {
    const call = callOf(account, { [object]: owner }, uid, body);
    await handlers[handler](call);
    expect(call.changes).toHaveLength(1);
  }
  const denied = callOf('shop bank:reader', { [object]: 'bank' }, uid, body);
  await expect(handlers[handler](denied)).rejects.toThrow(OwnerError);
  expect(denied.changes).toEqual([]);
});

it.each([
  ['restoreDeleted', { other: 'shop' }, { folderUid: 'other' }, 'deleted', {}],
  ['restoreDeleted', { other: 'bank' }, { folderUid: '' }, 'deleted', {}],
  ['removeFolder', { other: 'bank' }, { change: { uid: 'folder' } }, 'folder', {}],
  ['renameFolder', { folder: 'bank' }, { change: { kind: 'put-folder' } }, 'subfolder', { title: 'New' }],
  ['save', { subfolder: 'bank' }, { owner: undefined }, '', saving('dashboard', 'subfolder')],
  ['save', {}, { owner: 'shop' }, '', { ...saving('new'), overwrite: false }],
  ['saveSearch', { search: 'shop' }, { owner: 'shop' }, 'search', search],
  ['saveSearch', { search: 'bank' }, { owner: 'shop' }, 'new', search],
] as const)('%s by shop, with the owners %j, stores %j', async (handler, owners, expected, uid, body) => {
  const call = callOf('shop', owners, uid, body);
  await handlers[handler](call);
  expect(call.changes).toMatchObject([expected]);
});

it.each([
  [undefined, undefined, 'bank'],
  [undefined, 'shop', 'shop'],
  [{}, undefined, undefined],
  [{ owner: 'shop' }, undefined, undefined],
  [{ owner: 'shop' }, '', ''],
])('in a folder of bank, %j with the requested owner %j changes to %j', (stored, owner, expected) => {
  expect(changedOwner({ ...callOf('editor'), query: { owner } }, stored, { owner: 'bank' })).toBe(expected);
});

it.each([
  ['editor', ['bank', 'shop']],
  ['shop bank:reader', ['shop']],
])('%s may choose the owners %j', (account, owners) => {
  expect(listOwners(callOf(account))).toEqual({ owners });
  expect(() => changedOwner({ ...callOf(account), query: { owner: 'abroad' } }, undefined)).toThrow('team');
});

it.each([
  ['shop', undefined, 1],
  ['shop', 'shop', 1],
  ['shop', 'bank', 0],
  ['bank:reader', 'bank', 1],
  ['editor', 'bank', 1],
  ['shop editor', 'bank', 1],
])('%s lists a search of %s %i times', async (account, owner, count) => {
  expect((await searches.listSearches(callOf(account, { search: owner }))).searches).toHaveLength(count);
});
