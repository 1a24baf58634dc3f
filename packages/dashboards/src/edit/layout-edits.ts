// Adds, moves, resizes and removes panels. Each function returns a copy of the dashboard's JSON.
import { clamp, type Json, objectOf } from '../json.ts';
import type { Box } from '../model.ts';
import { readDashboard } from '../read/dashboard.ts';
import { gridsOf, type Item, withGrids } from './grids.ts';
import { newPanel, type PanelContent } from './panel-edits.ts';
import { withEdits, withType } from './panel-types.ts';
import { valueAt, withValue } from './update.ts';

/** A panel with its grid. Its box counts from the top of that grid. @throws RangeError if there is no such panel */
export function placeOf(json: Json, id: number) {
  const dashboard = readDashboard(json);
  const grids = gridsOf(json, dashboard);
  const index = grids.findIndex(({ items }) => items.some((item) => item.id === id));
  if (index < 0) throw new RangeError(`the dashboard has no panel with the id ${id}`);
  const grid = grids[index]!;
  const item = grid.items.find((one) => one.id === id)!;
  return { dashboard, grids, index, grid, item, others: grid.items.filter((one) => one !== item) };
}

/** Beside the last item if there is room, and otherwise below all. */
export function atEnd(items: readonly Item[], { w, h }: Pick<Box, 'w' | 'h'>): Box {
  const last = items.at(-1)?.box;
  const isFree = last && last.x + last.w + w <= 24;
  return isFree ? { x: last.x + last.w, y: last.y, w, h } : { x: 0, y: 100_000, w, h };
}

/** An id that no panel and no row has. */
export function freeId(json: Json): number {
  const dashboard = readDashboard(json);
  const { path, panels } = dashboard;
  const elements = objectOf(valueAt(json, [...path, 'elements']));
  const rowIds = gridsOf(json, dashboard).map(({ section }) => section && valueAt(json, [...section.path, 'id']));
  const taken = new Set([...panels.map((panel) => panel.id), ...rowIds]);
  let id = Math.max(0, ...panels.map((panel) => (panel.id < 1e6 ? panel.id : 0))) + 1;
  while (taken.has(id) || Object.hasOwn(elements, `panel-${id}`)) id++;
  return id;
}

/** Adds a panel of schema 1, or an element of schema 2 with the layout item that `item.json` is the pattern for. */
export function withItem(json: Json, index: number, panel: Json, item: Item): Json {
  const dashboard = readDashboard(json);
  const { items } = gridsOf(json, dashboard)[index]!;
  if (dashboard.schema === 1)
    return withGrids(json, dashboard, new Map([[index, [...items, { ...item, json: panel }]]]));
  const name = `panel-${item.id}`;
  const added = { ...item, json: withValue(item.json, ['spec', 'element'], { kind: 'ElementReference', name }) };
  const withElement = withValue(json, [...dashboard.path, 'elements', name], withValue(panel, ['spec', 'id'], item.id));
  return withGrids(withElement, dashboard, new Map([[index, [...items, added]]]));
}

/** Adds a panel to a grid. The default is the first row or tab that shows each of its panels once. */
export function withNewPanel(given: Json, content: PanelContent, gridIndex?: number): { json: Json; id: number } {
  const before = readDashboard(given);
  const isEmpty = gridsOf(given, before).length === 0;
  const json = isEmpty ? withValue(given, [...before.path, 'layout'], { kind: 'GridLayout', spec: {} }) : given;
  const grids = gridsOf(json, readDashboard(json));
  const id = freeId(json);
  const index =
    gridIndex ??
    Math.max(
      0,
      grids.findIndex(({ section }) => !section?.repeat && !section?.isCollapsed),
    );
  const box = atEnd(grids[index]!.items, { w: 12, h: 8 });
  const added = withItem(json, index, newPanel(before.schema, id, content), { id, box, json: {} });
  return { json: withEdits(added, id, (edited, panel) => withType(edited, panel, content.type)), id };
}

/** Adds a copy of a panel: beside it if there is room, and otherwise below it. */
export function withDuplicate(json: Json, originalId: number): { json: Json; id: number } {
  const { dashboard, index, item, others } = placeOf(json, originalId);
  const { path } = dashboard.panels.find((panel) => panel.id === originalId)!;
  const { x, y, w, h } = item.box;
  const isTaken = others.some(
    ({ box }) => box.x < x + 2 * w && box.x + box.w > x + w && box.y < y + h && box.y + box.h > y,
  );
  const box = x + 2 * w <= 24 && !isTaken ? { ...item.box, x: x + w } : { ...item.box, y: y + h - 0.5 };
  const id = freeId(json);
  return { json: withItem(json, index, objectOf(valueAt(json, path)), { ...item, id, box }), id };
}

export function withoutPanel(json: Json, id: number): Json {
  const { dashboard, index, others } = placeOf(json, id);
  const changed = withGrids(json, dashboard, new Map([[index, others]]));
  if (dashboard.schema === 1) return changed;
  const { path } = dashboard.panels.find((panel) => panel.id === id)!;
  const isShared = dashboard.panels.some((panel) => panel.id !== id && panel.path.at(-1) === path.at(-1));
  return isShared ? changed : withValue(changed, path, undefined);
}

/**
 * Gives a panel another size or place. Panels that are in the way move down. Without `y`, a panel that comes into
 * another grid goes to its end.
 */
export function withBox(json: Json, id: number, wanted: Partial<Box>, gridIndex?: number): Json {
  const { dashboard, grids, index, item, others } = placeOf(json, id);
  const to = gridIndex ?? index;
  const neighbours = to === index ? others : grids[to]!.items;
  const { x, y, w, h } = { ...(to === index ? item.box : atEnd(neighbours, item.box)), ...wanted };
  const width = clamp(w, 1, 24);
  // The fraction puts it before the panels that begin at the same height.
  const box = { x: clamp(x, 0, 24 - width), y: wanted.y === undefined ? y : y - 0.5, w: width, h: clamp(h, 2, 100) };
  const moved = { ...item, box: grids[to]!.isAutomatic ? { ...item.box, x: 0, y: box.y } : box };
  return withGrids(
    json,
    dashboard,
    new Map([
      [index, others],
      [to, [...neighbours, moved]],
    ]),
  );
}

/** Exchanges the places of two panels of one grid. Neighbours in a line stay side by side. */
export function withSwapped(json: Json, id: number, otherId: number): Json {
  const { dashboard, index, grid } = placeOf(json, id);
  const [first, second] = grid.items.filter((item) => item.id === id || item.id === otherId);
  if (!first || !second) return json;
  const [a, b] = [first.box, second.box];
  const isInLine = a.y === b.y && a.x + a.w <= b.x;
  const at = (item: Item, x: number, y: number) => ({
    ...item,
    box: { ...item.box, x: clamp(x, 0, 24 - item.box.w), y },
  });
  const swapped = [at(second, a.x, a.y), at(first, isInLine ? b.x + b.w - a.w : b.x, b.y)];
  const rest = grid.items.filter((item) => item !== first && item !== second);
  return withGrids(json, dashboard, new Map([[index, [...rest, ...swapped]]]));
}
