import { expect, it } from '@jest/globals';
import { type DashboardAnnotation, type DashboardRecord, dashboardLimits, libraryLimits } from '@signaldb/protocol';
import { changeLibrary, libraryOf } from './dashboard-library.ts';
import { withAnnotationLimits, withArchiveLimits } from './library-bounds.ts';
import { reduce } from './reduce.ts';
import { type FlowState, initialState, type LibraryRecord } from './state.ts';

const tenant = 't';
const folder = { uid: 'f', title: 'F', parentUid: '', version: 1 };
const annotation: DashboardAnnotation = {
  id: 1,
  dashboardUid: '',
  panelId: 0,
  fromMs: 0,
  toMs: 0,
  text: '',
  tags: [],
  createdBy: '',
};
const dashboard = {
  tenant,
  source: 'api',
  uid: 'd',
  origin: 'd',
  title: 'D',
  folder: '',
  content: '',
  tags: [],
} as unknown as DashboardRecord;

const librariesWith = (library: Partial<LibraryRecord>) =>
  new Map([[tenant, { folders: [], archive: [], annotations: [], ...library }]]);
const change = (library: Partial<LibraryRecord>, changed: Parameters<typeof changeLibrary>[1]['change']) =>
  changeLibrary(
    { ...initialState, dashboardLibraries: librariesWith(library) },
    { type: 'change-library', tenant, change: changed, atMs: 0 },
  );
const save = (state: FlowState, fields: Partial<DashboardRecord>) =>
  reduce(state, { type: 'save-dashboard', dashboard: { ...dashboard, ...fields }, atMs: 0 });

it.each([
  [undefined, 'shop'],
  ['bank', 'bank'],
  ['', undefined],
])('a change that names the owner %j gives the objects of shop to %s', (owner, expected) => {
  const stored = { folders: [{ ...folder, owner: 'shop' }], annotations: [{ ...annotation, owner: 'shop' }] };
  const changed = [
    ...libraryOf(change(stored, { kind: 'put-folder', folder: { ...folder, version: 2, owner } })[0], tenant).folders,
    ...libraryOf(change(stored, { kind: 'put-annotation', annotation: { ...annotation, owner } })[0], tenant)
      .annotations,
    ...save(save(initialState, { owner: 'shop' })[0], { owner })[0].dashboards.values(),
  ];
  expect(changed.map((one) => one.owner)).toEqual([expected, expected, expected]);
});

it.each([
  [{}, undefined],
  [{ source: 'api' }, 'shop'],
  [{ tenant: 'other' }, 'shop'],
  [{ folder: 'other' }, 'shop'],
])('beside a file’s dashboard with %j, a team’s new folder of the same title belongs to %s', (fields, owner) => {
  const dashboards = new Map([
    ['', { ...dashboard, uid: 'e', source: 'file', folder: 'f', ...fields } as DashboardRecord],
  ]);
  const [state] = save({ ...initialState, dashboards }, { owner: 'shop', folderUid: 'f' });
  expect(libraryOf(state, tenant).folders.map((one) => one.owner)).toEqual([owner]);
});

it.each([
  ['shop', 1, 'shop', true],
  ['shop', 0, 'shop', false],
  ['bank', 0, 'shop', true],
  [undefined, 0, undefined, true],
])('if %s has %i left of a team’s share, %s may add a folder or a dashboard: %s', (other, left, owner, fits) => {
  const filling = <T>(item: T, limit: number) =>
    Array.from({ length: dashboardLimits.teamShare * limit - left }, (_, i) => ({
      ...item,
      uid: `${i}`,
      owner: other,
    }));
  const folders = filling(folder, libraryLimits.tenantFolders);
  expect(change({ folders }, { kind: 'put-folder', folder: { ...folder, owner } })[1].ok).toBe(fits);
  const dashboards = new Map(filling(dashboard, dashboardLimits.tenantDashboards).map((one) => [one.uid, one]));
  expect(save({ ...initialState, dashboards }, { owner })[1].ok).toBe(fits);
});

// Each letter is the owner of an item that takes a quarter of the tenant's room. The oldest is first.
it.each([
  ['abbb', [0, 1, 2, 3]],
  ['abbbb', [0, 2, 3, 4]],
  ['aaabbb', [1, 2, 4, 5]],
])('of the annotations and deleted dashboards of %s, %j stay', (owners, kept) => {
  const text = 'x'.repeat(libraryLimits.annotations.tenantChars / 4 - 130);
  const content = 'x'.repeat(libraryLimits.archive.tenantChars / 4 - 2002);
  const libraries = librariesWith({
    annotations: Array.from(owners, (owner, id) => ({ ...annotation, id, owner, text })),
    archive: Array.from(owners, (owner, id) => ({ ...dashboard, id, uid: `${id}`, owner, content, deletedAtMs: 0 })),
  });
  const { annotations, archive } = withArchiveLimits(withAnnotationLimits(libraries)).get(tenant)!;
  expect([annotations.map(({ id }) => id), archive.map(({ id }) => id)]).toEqual([kept, kept]);
});
