// Adds, changes, moves and removes rows. A row is known by the index of its grid.
import { type Json, listOf, objectOf } from '../json.ts';
import type { Section } from '../model.ts';
import { readDashboard } from '../read/dashboard.ts';
import { type EditedGrid, gridsOf, withGrids, withRows } from './grids.ts';
import { freeId, withItem } from './layout-edits.ts';
import { valueAt, withAppended, withMembers, withValue } from './update.ts';

/** The grids of a dashboard, from top to bottom. */
export const rowsOf = (json: Json): EditedGrid[] => gridsOf(json, readDashboard(json));

function layoutOf(json: Json) {
  const dashboard = readDashboard(json);
  const grids = gridsOf(json, dashboard);
  // Old rows, and those of schema 2, contain their panels. The others are in one list with them.
  const isFlat = dashboard.schema === 1 && grids[0]!.section!.path[dashboard.path.length] !== 'rows';
  return { dashboard, grids, isFlat };
}

/** Adds an empty row at the end, or a tab if the dashboard has tabs. */
export function withNewRow(json: Json, title: string): Json {
  const { dashboard, isFlat } = layoutOf(json);
  const { path, schema, layout } = dashboard;
  if (isFlat) {
    const row = { id: freeId(json), type: 'row', title, collapsed: false, gridPos: { y: 100_000 }, panels: [] };
    const added = withAppended(json, [...path, 'panels'], row);
    return withRows(added, path, rowsOf(added));
  }
  if (schema === 1) return withAppended(json, [...path, 'rows'], { title, showTitle: true, panels: [] });
  const kind = layout.kind === 'tabs' ? 'TabsLayoutTab' : 'RowsLayoutRow';
  const row = { kind, spec: { title, layout: { kind: 'GridLayout', spec: { items: [] } } } };
  if (layout.kind !== 'grid') return withAppended(json, [...path, 'layout', 'spec', layout.kind], row);
  const top = { kind, spec: { title: '', hideHeader: true, layout: valueAt(json, [...path, 'layout']) } };
  return withValue(json, [...path, 'layout'], { kind: 'RowsLayout', spec: { rows: [top, row] } });
}

/** Changes the given members of a row. */
export function withRow(
  json: Json,
  index: number,
  { title, isCollapsed, repeat }: Partial<Pick<Section, 'title' | 'isCollapsed' | 'repeat'>>,
): Json {
  const { dashboard, grids, isFlat } = layoutOf(json);
  const written = dashboard.schema === 1 ? repeat : { mode: 'variable', value: repeat };
  const changed = withMembers(json, grids[index]!.section!.path, {
    ...(title !== undefined && { title }),
    ...(isCollapsed !== undefined && { [isFlat ? 'collapsed' : 'collapse']: isCollapsed }),
    ...(repeat !== undefined && { repeat: repeat ? written : undefined }),
  });
  return isFlat ? withRows(changed, dashboard.path, rowsOf(changed)) : changed;
}

function withEmptyCopy(json: Json, index: number): Json {
  const { dashboard, grids, isFlat } = layoutOf(json);
  const { path } = grids[index]!.section!;
  if (isFlat) {
    const added = withNewRow(json, '');
    const rows = rowsOf(added);
    return withRows(added, dashboard.path, rows.slice(0, -1).toSpliced(index + 1, 0, rows.at(-1)!));
  }
  const rowPath = dashboard.schema === 2 ? path.slice(0, -1) : path;
  const empty = withValue(
    valueAt(json, rowPath),
    dashboard.schema === 2 ? ['spec', 'layout', 'spec', 'items'] : ['panels'],
    [],
  );
  const listPath = rowPath.slice(0, -1);
  return withValue(json, listPath, listOf(valueAt(json, listPath)).toSpliced(Number(rowPath.at(-1)) + 1, 0, empty));
}

/** Adds a copy of a row and its panels below it. */
export function withDuplicateRow(json: Json, index: number): Json {
  const { dashboard, grids } = layoutOf(json);
  const { section, items } = grids[index]!;
  const empty = withRow(withEmptyCopy(json, index), index + 1, { ...section, title: `${section!.title} (copy)` });
  return items.reduce((before, item) => {
    const { path } = dashboard.panels.find(({ id }) => id === item.id)!;
    return withItem(before, index + 1, objectOf(valueAt(json, path)), { ...item, id: freeId(before) });
  }, empty);
}

/** Exchanges two rows, with their panels. */
export function withSwappedRows(json: Json, a: number, b: number): Json {
  const { dashboard, grids, isFlat } = layoutOf(json);
  if (isFlat) return withRows(json, dashboard.path, grids.with(a, grids[b]!).with(b, grids[a]!));
  const [first, second] = [grids[a]!.section!.path, grids[b]!.section!.path];
  return withValue(withValue(json, first, valueAt(json, second)), second, valueAt(json, first));
}

/** Removes a row. Its panels join those of the row above, or else of the row below. */
export function withoutRow(json: Json, index: number): Json {
  const { dashboard, grids } = layoutOf(json);
  const { items, section } = grids[index]!;
  if (grids.length === 1)
    return dashboard.schema === 2
      ? withValue(json, [...dashboard.path, 'layout'], valueAt(json, [...section!.path, 'layout']))
      : withMembers(json, section!.path, { showTitle: false, collapse: false, repeat: undefined });
  const to = index > 0 ? index - 1 : 1;
  const below = items.map((item) => ({ ...item, box: { ...item.box, y: item.box.y + 100_000 } }));
  const emptied = withGrids(
    json,
    dashboard,
    new Map([
      [index, []],
      [to, [...grids[to]!.items, ...below]],
    ]),
  );
  const { path } = rowsOf(emptied)[index]!.section!;
  return withValue(emptied, dashboard.schema === 2 ? path.slice(0, -1) : path, undefined);
}
