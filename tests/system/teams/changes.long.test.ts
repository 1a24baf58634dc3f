// The team `bank` tries to change the objects of the team `shop`, through every route that isn't a GET.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type Cluster, startCluster } from '../cluster.ts';

const editorIn = (...teams: string[]) => ({ tenants: ['default'], role: 'editor', teams });
const accounts = {
  admin: { tenants: '*', write: true },
  shop: editorIn('shop'),
  bank: editorIn('bank'),
  both: editorIn('shop', 'bank'),
};
const auth = {
  teams: ['shop', 'bank'].map((name) => ({ name, selectors: [`{namespace="${name}"}`] })),
  tokens: Object.entries(accounts).map(([name, rights]) => ({ name, token: `token-of-${name}`, ...rights })),
};

const dir = mkdtempSync(join(tmpdir(), 'signaldb-changes-'));
let cluster: Cluster;
/** The ids that the server has given to objects of `shop`. A request names one as `{annotation}`. */
const ids: Record<string, string> = {};

/** `request` is a method and a path. */
async function send(name: keyof typeof accounts, request: string, json?: object) {
  const withIds = (text: string) => text.replace(/\{(\w+)\}/g, (_, key) => ids[key]!);
  const [method, path] = withIds(request).split(' ') as [string, string];
  const response = await fetch(`http://127.0.0.1:${cluster.ports.routerHttp}${path}`, {
    method,
    headers: { authorization: `Bearer token-of-${name}`, ...(json && { 'content-type': 'application/json' }) },
    body: json ? withIds(JSON.stringify(json)) : null,
  });
  const text = await response.text();
  return { status: response.status, body: /^[[{]/.test(text) ? JSON.parse(text) : text };
}

async function done(...request: Parameters<typeof send>) {
  const { status, body } = await send(...request);
  if (status >= 300) throw new Error(`${request[0]} got ${status} for ${request[1]}: ${JSON.stringify(body)}`);
  return body;
}

const save = 'POST /api/dashboards/db';
const board = (uid: string, folderUid?: string) => ({
  dashboard: { uid, title: uid, panels: [] },
  folderUid,
  overwrite: true,
});
const folder = (uid: string, parentUid?: string) => ({ uid, title: uid, parentUid });
const search = { name: 'Errors', signal: 'logs', params: 'text=level:error' };

beforeAll(async () => {
  const processes = process.env.PROCESSES === 'five' ? 'five' : 'one';
  cluster = await startCluster({ dir, processes, ports: 'free', auth, ...(processes === 'five' && { runners: 1 }) });
  await cluster.ready(120_000);
  for (const shared of [folder('outer'), folder('inner', 'outer'), folder('teams')])
    await done('admin', 'POST /api/folders', shared);
  await done('admin', save, board('unowned'));
  await done('bank', save, board('of-bank', 'bank'));
  await done('shop', 'POST /api/folders', folder('shop', 'teams'));
  for (const one of [board('top'), board('top'), board('nested', 'inner'), board('binned', 'implied')])
    await done('shop', save, one);
  await done('shop', 'DELETE /api/dashboards/uid/binned');
  await done('shop', 'PUT /api/searches/errors', search);
  ids.annotation = (await done('shop', 'POST /api/annotations', { text: 'v2' })).id;
}, 180_000);

afterAll(async () => {
  await cluster?.stop('SIGKILL');
  rmSync(dir, { recursive: true, force: true });
});

type Attempt = readonly [request: string, body?: object];

const sameTitle = { dashboard: { title: 'top', panels: [] }, folderUid: undefined, overwrite: true };
const saves = [
  board('top'),
  board('top', 'bank'),
  sameTitle,
  board('binned'),
  board('new', 'shop'),
  board('of-bank', 'shop'),
];

/** Each gets 403. */
const attempts: readonly Attempt[] = [
  ...saves.flatMap((body): Attempt[] => [
    [save, body],
    ['POST /api/dashboards/import', body],
    [`POST /api/dashboards?overwrite=true&folderUid=${body.folderUid ?? ''}`, body.dashboard],
  ]),
  [`${save}?owner=shop`, board('new')],
  [`${save}?owner=shop`, board('of-bank')],
  [`${save}?owner=bank`, board('top')],
  [`${save}?owner=bank`, board('unowned')],
  [`${save}?owner=bank`, board('new', 'shop')],
  [`${save}?owner=`, board('top')],
  ['DELETE /api/dashboards/uid/top'],
  ['POST /api/dashboards/uid/top/restore', { version: 1 }],
  ['PATCH /api/dashboards/uid/binned/trash'],
  ['DELETE /api/dashboards/uid/binned/trash'],
  ['POST /api/folders?owner=bank', folder('new', 'shop')],
  ['POST /api/folders?owner=shop', folder('new')],
  ['PUT /api/folders/shop', { title: 'Renamed', overwrite: true }],
  ['PUT /api/folders/outer?owner=bank', { title: 'outer' }],
  ['POST /api/folders/bank/move', { parentUid: 'shop' }],
  ...['shop', 'implied', 'outer', 'teams'].flatMap((uid): Attempt[] => [
    [`DELETE /api/folders/${uid}`],
    [`POST /api/folders/${uid}/move`, { parentUid: 'bank' }],
  ]),
  ['PUT /api/searches/errors?owner=bank', search],
  ['PUT /api/searches/new?owner=shop', search],
  ['DELETE /api/searches/errors'],
  ['POST /api/annotations?owner=bank', { text: 'x', dashboardUID: 'top' }],
  ['POST /api/annotations?owner=shop', { text: 'x' }],
  ['POST /api/annotations/graphite?owner=shop', { what: 'x' }],
  ['PUT /api/annotations/{annotation}', { text: 'x' }],
  ['PATCH /api/annotations/{annotation}', { text: 'x' }],
  ['DELETE /api/annotations/{annotation}'],
];

const lists = ['/api/dashboards/search', '/api/dashboards/search?deleted=true', '/api/annotations'];
const everything = () => Promise.all(lists.map((path) => done('admin', `GET ${path}`)));

it("rejects each change of another team's objects", async () => {
  const before = await everything();
  for (const attempt of attempts)
    expect({ attempt, ...(await send('bank', ...attempt)) }).toMatchObject({ attempt, status: 403 });
  expect(await everything()).toEqual(before);
});

it("lists a team's saved searches only for those who see its rows", async () => {
  await done('admin', 'PUT /api/searches/errors', { ...search, name: ' Failures ' });
  for (const name of ['shop', 'admin'] as const)
    expect(await done(name, 'GET /api/searches')).toEqual({
      searches: [{ ...search, name: 'Failures', uid: 'errors', owner: 'shop' }],
    });
  for (const fault of [{ name: ' ' }, { signal: 'sql' }, { params: 'x'.repeat(30_000) }])
    expect(await send('bank', 'PUT /api/searches/own', { ...search, ...fault })).toMatchObject({ status: 400 });
  expect(await done('bank', 'GET /api/searches')).toEqual({ searches: [] });
  for (const status of [200, 404]) expect(await send('shop', 'DELETE /api/searches/errors')).toMatchObject({ status });
});

it('lets only one of two teams create a uid at the same time', async () => {
  for (const uid of ['a', 'b', 'c']) {
    const both = await Promise.all([send('shop', save, board(uid)), send('bank', save, board(uid))]);
    expect(both.map(({ status }) => status).sort()).toEqual([200, 403]);
  }
});

it('leaves a dashboard to all editors until an operator gives it an owner', async () => {
  expect((await done('bank', save, board('unowned'))).owner).toBeUndefined();
  expect(await send('admin', `${save}?owner=shpo`, board('unowned'))).toMatchObject({ status: 400 });
  for (const owner of ['bank', 'shop']) await done('admin', `${save}?owner=${owner}`, board('unowned'));
  for (const version of [1, 3])
    expect(await done('shop', 'POST /api/dashboards/uid/unowned/restore', { version })).toMatchObject({
      owner: 'shop',
    });
  expect((await done('bank', 'GET /api/dashboards/uid/unowned')).meta).toMatchObject({ owner: 'shop', canSave: false });
  await done('admin', `${save}?owner=`, board('unowned'));
  await done('bank', 'DELETE /api/dashboards/uid/unowned');
});

it('takes the owner of a new dashboard from the parameter or from its folder', async () => {
  expect(await done('bank', 'GET /api/owners')).toEqual({ owners: ['bank'] });
  expect(await send('both', save, board('chosen'))).toMatchObject({
    status: 400,
    body: { message: expect.stringContaining('bank, shop') },
  });
  expect(await done('both', `${save}?owner=shop`, board('chosen'))).toMatchObject({ owner: 'shop' });
  for (const name of ['both', 'admin'] as const)
    expect(await done(name, save, board(name, 'shop'))).toMatchObject({ owner: 'shop' });
});

it("restores a dashboard to the top level if its folder is now another team's", async () => {
  await done('shop', 'DELETE /api/folders/implied');
  await done('bank', 'POST /api/folders', folder('implied'));
  expect(await done('shop', 'PATCH /api/dashboards/uid/binned/trash')).toMatchObject({ owner: 'shop', folderUid: '' });
});
