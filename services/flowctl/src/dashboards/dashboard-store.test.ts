import { crc32 } from 'node:zlib';
import { expect, it } from '@jest/globals';
import { Status } from '@signaldb/grpc';
import { type DashboardPut, dashboardLimits, type LibraryChange, libraryLimits } from '@signaldb/protocol';
import { parseSnapshot, serializeSnapshot } from '../journal/snapshot-file.ts';
import { reduce } from '../state/reduce.ts';
import { stateToJson } from '../state/state-json.ts';
import { createMemoryMachine } from '../testing/memory-machine.ts';
import { createDashboardLibrary } from './dashboard-library.ts';
import { createDashboardStore } from './dashboard-store.ts';

function open() {
  const machine = createMemoryMachine();
  const clock = { ms: 5 };
  const options = { machine, now: () => clock.ms };
  const library = createDashboardLibrary(options);
  const change = (change: LibraryChange, tenant = 'a') => library.change({ tenant, change });
  const versions = async (uid?: string, tenant = 'a') =>
    (await library.archive({ tenant, uid })).map(({ version }) => version);
  return { machine, clock, library, change, versions, store: createDashboardStore(options) };
}

const dashboard = (more: Partial<DashboardPut> = {}): DashboardPut => ({
  ...{ tenant: 'a', source: 'api', origin: 'u', uid: 'u', title: 'Shop', tags: [], folder: '' },
  ...{ digest: '1', updatedBy: 'ann', format: 1, content: 'x', ...more },
});

it('lets one of two edits of a version win, and tells no watcher', async () => {
  const { machine, store } = open();
  const { id } = await store.put(dashboard());
  const edits = ['y', 'z'].map((content) => store.put(dashboard({ content, expectedVersion: 1 })));
  expect(await Promise.allSettled(edits)).toMatchObject([
    { value: { id, version: 2 } },
    { reason: { code: Status.ABORTED } },
  ]);
  expect(await store.get('a', 'u')).toMatchObject({ content: 'y' });
  expect(await store.get('b', 'u')).toBeNull();
  expect(machine.state.revision).toBe(0);
});

it('keeps a saved dashboard while a file with its uid is served', async () => {
  const { store } = open();
  const file = dashboard({ source: 'file', origin: '/u.json', content: 'of the file' });
  await store.put(dashboard());
  await store.put(file);
  expect(await store.put(file)).toMatchObject({ version: 1 });
  expect(await store.list('a')).toMatchObject([{ source: 'file' }]);
  expect(await store.remove(file)).toBe(1);
  expect(await store.get('a', 'u')).toMatchObject({ content: 'x' });
});

it('limits each tenant, and removes all of one', async () => {
  const { store } = open();
  const content = 'x'.repeat(dashboardLimits.storedChars);
  for (let i = 0; i < 15; i++) await store.put(dashboard({ origin: `u${i}`, uid: `u${i}`, content }));
  await expect(store.put(dashboard({ content }))).rejects.toThrow(/the tenant would have \d+ bytes/);
  await store.put(dashboard({ tenant: 'b', content }));
  expect(await store.remove({ tenant: 'a' })).toBe(15);
  expect(await store.list('b')).toHaveLength(1);
});

it('proposes no command that changes nothing', async () => {
  const { machine, store } = open();
  machine.propose = () => Promise.reject(new Error('proposed'));
  expect(await store.remove({ tenant: 'a' })).toBe(0);
  expect(stateToJson(machine.state)).not.toContain('dashboards');
});

it('opens the state of version 0.3, and keeps dashboards in snapshots', async () => {
  const body =
    '{"revision":3,"nextEpoch":4,"services":[],"logs":[],"schemas":[],"namespaces":[["default",[],[]]],"runs":[],"clusterKey":"","clusterId":"c","storeGeneration":1}';
  const file = Buffer.from(`signaldb-flowctl-snapshot 1 0 ${crc32(body).toString(16)} 0.3.0\n${body}`);
  expect(parseSnapshot('old', 0, file).state).toMatchObject({ revision: 3, dashboards: new Map() });
  const { machine, store } = open();
  await store.put(dashboard());
  expect(parseSnapshot('new', 0, serializeSnapshot({ lsn: 0, state: machine.state })).state).toEqual(machine.state);
});

it('continues a dashboard of a snapshot without libraries', () => {
  const record = { ...dashboard(), id: 3, version: 7, createdAtMs: 1, updatedAtMs: 2 };
  const body = JSON.stringify({ nextEpoch: 4, logs: [], namespaces: [], dashboards: [['["a","api","u"]', record]] });
  const { state } = parseSnapshot(
    'old',
    0,
    Buffer.from(`signaldb-flowctl-snapshot 1 0 ${crc32(body).toString(16).padStart(8, '0')} 0.4.0\n${body}`),
  );
  const [next, outcome] = reduce(state, { type: 'save-dashboard', dashboard: dashboard({ content: 'y' }), atMs: 9 });
  expect(outcome).toMatchObject({ value: { id: 3, version: 8, folderUid: '' } });
  expect(next.dashboardLibraries.get('a')?.archive).toEqual([record]);
});

it('keeps 20 earlier versions, and drops repeated ones first', async () => {
  const { store, versions } = open();
  for (let i = 1; i <= 50; i++) await store.put(dashboard({ digest: `${Math.min(i, 3)}` }));
  expect((await versions('u')).slice(-3)).toEqual([32, 2, 1]);
  for (let i = 51; i <= 80; i++) await store.put(dashboard({ digest: `${i}` }));
  expect(await versions('u')).toEqual(Array.from({ length: 20 }, (_, i) => 79 - i));
});

it('keeps a deleted dashboard for 30 days, and a restored one after that', async () => {
  const { store, versions, clock, change } = open();
  const other = dashboard({ uid: 'v', origin: 'v' });
  for (const one of [dashboard(), dashboard(), other]) await store.put(one);
  await expect(change({ kind: 'purge', uid: 'u' })).rejects.toThrow('not found');
  for (const one of [dashboard(), other]) await store.remove(one);
  clock.ms += libraryLimits.binMs;
  expect(await versions()).toEqual([1, 2]);
  expect(await store.put(other)).toMatchObject({ version: 2 });
  clock.ms++;
  expect([await versions(), await versions('u'), await versions('v')]).toEqual([[], [], [1]]);
  await store.remove({ tenant: 'a' });
  expect(await versions('v')).toEqual([]);
});

it('takes the space for versions from the largest tenants, and from the bin last', async () => {
  const { machine, store, versions } = open();
  const content = 'x'.repeat(dashboardLimits.storedChars);
  await store.put(dashboard({ uid: 'gone', origin: 'gone' }));
  await store.remove(dashboard({ origin: 'gone' }));
  for (const [tenant, count] of Object.entries({ small: 3, a: 21, b: 21 }))
    for (let i = 0; i < count; i++)
      await machine.propose({ type: 'save-dashboard', dashboard: dashboard({ tenant, content }), atMs: 5 });
  expect([await versions(), await versions('u', 'small')]).toEqual([[1], [2, 1]]);
  const [a, b] = [await versions('u'), await versions('u', 'b')];
  expect([a[0], b[0], a.length + b.length]).toEqual([20, 20, 29]);
});

it('rejects a folder within itself, and moves the dashboards of subfolders to the bin', async () => {
  const { store, library, change, versions } = open();
  const put = (uid: string, parentUid: string, version = 1) =>
    change({ kind: 'put-folder', folder: { uid, title: uid, parentUid, version } });
  await put('top', '');
  await put('inner', 'top');
  await expect(put('top', 'inner', 2)).rejects.toThrow('outside of this one');
  await expect(put('lost', 'none')).rejects.toThrow('must be a saved folder');
  for (const tenant of ['a', 'b']) await store.put(dashboard({ tenant, folderUid: 'inner' }));
  await change({ kind: 'remove-folder', uid: 'top' });
  expect([await library.folders({ tenant: 'a' }), await store.list('a'), await versions()]).toEqual([[], [], [1]]);
  expect(await library.archive({ tenant: 'a' })).toMatchObject([{ folder: 'top / inner' }]);
  expect(await store.list('b')).toHaveLength(1);
});

it.each([
  ['the tenant', undefined, 252],
  ['the team', 'shop', 63],
])(
  'rejects annotations beyond the limit of %s, also concurrent ones, and removes none',
  async (scope, owner, count) => {
    const { library, change } = open();
    const base = { id: 0, dashboardUid: '', panelId: 0, text: 'x'.repeat(8192), tags: [], createdBy: '', owner };
    const put = (more: object) =>
      change({ kind: 'put-annotation', annotation: { ...base, fromMs: 1, toMs: 1, ...more } });
    const outcomes = await Promise.allSettled(Array.from({ length: 260 }, (_, i) => put({ toMs: i + 1 })));
    expect(outcomes.filter(({ status }) => status === 'fulfilled')).toHaveLength(count);
    await expect(put({})).rejects.toThrow(`the annotations of ${scope} would exceed`);
    const kept = await library.annotations({ tenant: 'a', limit: 1000 });
    expect([kept[0]!.toMs, kept.at(-1)!.toMs]).toEqual([count, 1]);
    await put({ id: kept[0]!.id, text: 'shorter' });
  },
);

it('keeps the owner through a change that names none, as those of an older router do', async () => {
  const { store, library, change } = open();
  await store.put(dashboard({ owner: 'shop', folderUid: 'f' }));
  await store.remove(dashboard());
  expect(await store.put(dashboard())).toMatchObject({ owner: 'shop' });
  await change({ kind: 'put-folder', folder: { uid: 'f', title: 'Renamed', parentUid: '', version: 2 } });
  expect(await library.folders({ tenant: 'a' })).toMatchObject([{ owner: 'shop' }]);
  expect((await store.put(dashboard({ owner: '' }))).owner).toBeUndefined();
});

it('gives no owner to the folder of a file', async () => {
  const { store, library } = open();
  await store.put(dashboard({ source: 'file', origin: '/v.json', uid: 'v', folder: 'Platform' }));
  await store.put(dashboard({ owner: 'shop', folderUid: 'f', folder: 'Platform' }));
  expect(await library.folders({ tenant: 'a' })).toEqual([{ uid: 'f', title: 'Platform', parentUid: '', version: 1 }]);
});

it("keeps a team's bin and annotations while another team fills them", async () => {
  const { machine, library } = open();
  for (let i = 0; i < 22; i++) {
    const [uid, owner] = [`u${i}`, i === 0 ? 'shop' : 'flood'];
    const large = dashboard({ uid, origin: uid, owner, content: 'x'.repeat(dashboardLimits.storedChars) });
    await machine.propose({ type: 'save-dashboard', dashboard: large, atMs: 5 });
    await machine.propose({ type: 'bin-dashboard', tenant: 'a', uid, atMs: 5 });
  }
  expect((await library.archive({ tenant: 'a' })).slice(-2)).toMatchObject([{ uid: 'u4' }, { uid: 'u0' }]);
  const base = { id: 0, dashboardUid: '', panelId: 0, text: 'x'.repeat(8192), tags: [], createdBy: '', fromMs: 0 };
  // The journal of version 0.7 has such commands beyond the limit.
  for (let toMs = 1; toMs <= 260; toMs++) {
    const annotation = { ...base, toMs, owner: toMs === 1 ? 'shop' : 'flood' };
    await machine.propose({
      type: 'change-library',
      tenant: 'a',
      change: { kind: 'put-annotation', annotation },
      atMs: 5,
    });
  }
  expect((await library.annotations({ tenant: 'a', limit: 1000 })).slice(-2)).toMatchObject([
    { toMs: 10 },
    { toMs: 1 },
  ]);
});

it("gives a team a quarter of its tenant's dashboards and folders", async () => {
  const { store, change } = open();
  const content = 'x'.repeat(dashboardLimits.storedChars);
  const put = (uid: string, owner: string) => store.put(dashboard({ uid, origin: uid, owner, content }));
  const add = (uid: string, owner: string) =>
    change({ kind: 'put-folder', folder: { uid, title: uid, parentUid: '', version: 1, owner } });
  for (const uid of 'abc') await put(uid, 'flood');
  for (let i = 0; i < 250; i++) await add(`f${i}`, 'flood');
  for (const make of [put, add]) {
    await expect(make('d', 'flood')).rejects.toThrow('team');
    await make('d', 'shop');
  }
});
