// The places of panels, in one form for all schemas: a list of grids, each with its items. Edits change this form,
// and `withGrids` writes it back.
import { type Json, type JsonPath, listOf, objectOf } from '../json.ts';
import type { Box, Dashboard, Layout, Section } from '../model.ts';
import { valueAt, withMembers, withValue } from './update.ts';

export interface Item {
  readonly id: number;
  readonly box: Box;
  /** The panel in schema 1, and its layout item in schema 2. */
  readonly json: Json;
}

export interface EditedGrid {
  /** The titles of its rows and tabs. */
  readonly title: string;
  readonly section: Section | undefined;
  /** In an automatic grid, only the order of the panels counts. */
  readonly isAutomatic: boolean;
  readonly items: readonly Item[];
}

const inReadingOrder = (a: Item, b: Item) => a.box.y - b.box.y || a.box.x - b.box.x;

/** Moves items up into the free space, and down where they overlap. */
export function settled(items: readonly Item[]): Item[] {
  const bottoms = new Array<number>(24).fill(0);
  const moved = items.toSorted(inReadingOrder).map((item) => {
    const { x, w, h } = item.box;
    const y = Math.max(...bottoms.slice(x, x + w));
    bottoms.fill(y + h, x, x + w);
    return { ...item, box: { x, y, w, h } };
  });
  return moved.sort(inReadingOrder);
}

export function gridsOf(json: Json, { schema, layout }: Dashboard): EditedGrid[] {
  function within(inner: Layout, titles: readonly string[], section?: Section): EditedGrid[] {
    if (inner.kind !== 'grid') return inner.sections.flatMap((one) => within(one.layout, [...titles, one.title], one));
    const isAutomatic = inner.columns !== undefined;
    const items = inner.panels.map(({ id, box, boxPath }, y) => ({
      id,
      box: isAutomatic ? { ...box, y } : box,
      json: objectOf(valueAt(json, schema === 1 ? boxPath : boxPath.slice(0, -1))),
    }));
    return [{ title: titles.filter(Boolean).join(' / '), section, isAutomatic, items: settled(items) }];
  }
  return within(layout, []);
}

/** Old versions of Grafana saved the copies of repeated panels and rows. The model has no place for them. */
const copiesIn = (list: unknown) =>
  listOf(list).filter((panel) => objectOf(panel).repeatPanelId || objectOf(panel).repeatRowId);

/** Rows and panels are in one list, and their `y` counts from the top of the dashboard. */
export function withRows(json: Json, root: JsonPath, grids: readonly EditedGrid[]): Json {
  let top = 0;
  const panels = grids.flatMap(({ section, items }) => {
    const rowY = section!.hasHeader ? top++ : top;
    const placed = items.map(({ id, box, json: panel }) => ({
      ...panel,
      id,
      gridPos: { ...objectOf(panel.gridPos), ...box, y: top + box.y },
    }));
    if (!section!.isCollapsed) top += Math.max(0, ...items.map(({ box }) => box.y + box.h));
    if (!section!.hasHeader) return placed;
    const written = objectOf(valueAt(json, section!.path));
    const row = { ...written, gridPos: { x: 0, w: 24, h: 1, ...objectOf(written.gridPos), y: rowY } };
    const copies = copiesIn(written.panels);
    if (section!.isCollapsed) return [{ ...row, panels: [...placed, ...copies] }];
    return [written.panels ? { ...row, panels: copies } : row, ...placed];
  });
  return withMembers(json, root, { panels: [...panels, ...copiesIn(valueAt(json, [...root, 'panels']))] });
}

/** The panels of an old row wrap in their order. */
function withOldRow(json: Json, { section, items }: EditedGrid, { panels }: Dashboard): Json {
  const path = [...section!.path, 'panels'];
  const placed = items.map(({ id, box, json: panel }) => {
    const before = panels.find((one) => one.id === id);
    const stays = before?.box.h === box.h && section!.path.every((key, i) => before.path[i] === key);
    return { ...panel, id, ...(before?.box.w !== box.w && { span: box.w / 2 }), ...(!stays && { height: box.h * 38 }) };
  });
  return withValue(json, path, [...placed, ...copiesIn(valueAt(json, path))]);
}

function withLayoutItems(json: Json, { section, isAutomatic, items }: EditedGrid, root: JsonPath): Json {
  const path = [...(section?.path ?? root), 'layout'];
  const placed = items.map(({ box, json: item }) => {
    const { x: _x, y: _y, width: _width, height: _height, ...spec } = objectOf(item.spec);
    if (isAutomatic) return { ...item, kind: 'AutoGridLayoutItem', spec };
    return { ...item, kind: 'GridLayoutItem', spec: { x: box.x, y: box.y, width: box.w, height: box.h, ...spec } };
  });
  const { kind = 'GridLayout' } = objectOf(valueAt(json, path));
  return withValue(withMembers(json, path, { kind }), [...path, 'spec', 'items'], placed);
}

/** Writes the grids that `gridsOf` has returned, in which some have other items. */
export function withGrids(json: Json, dashboard: Dashboard, changes: ReadonlyMap<number, readonly Item[]>): Json {
  const { schema, path } = dashboard;
  const grids = gridsOf(json, dashboard).map((grid, i) => ({ ...grid, items: settled(changes.get(i) ?? grid.items) }));
  const changed = grids.filter((_, i) => changes.has(i));
  if (schema === 2) return changed.reduce((result, grid) => withLayoutItems(result, grid, path), json);
  if (grids[0]!.section!.path[path.length] !== 'rows') return withRows(json, path, grids);
  return changed.reduce((result, grid) => withOldRow(result, grid, dashboard), json);
}
