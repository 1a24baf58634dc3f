import {
  type Json,
  type JsonPath,
  numberOf,
  objectOf,
  objectsOf,
  placedObjectsOf,
  stringOf,
  stringsOf,
} from '../json.ts';
import type { Annotation, Box, Dashboard, Panel, Section } from '../model.ts';
import { boxOf, PanelReader } from './panel.ts';
import { readQuery, refIdAt, type SourceTypes, sourceType } from './sources.ts';
import { readVariable } from './variable.ts';

type ReadPanel = (json: Json, path: JsonPath, box: Box) => Panel;

/** The parts of a dashboard that differ between the schemas. */
export type SchemaParts = Omit<Dashboard, 'path' | 'title' | 'description' | 'tags' | 'links' | 'timeSettings'>;

/** Reads the schema that has `panels`, or `rows` in its old form. */
export function readSchema1(json: Json, root: JsonPath): SchemaParts {
  const variables = objectsOf(objectOf(json.templating).list);
  const inputs = objectsOf(json.__inputs);
  const types: SourceTypes = new Map([
    ...inputs.map(({ name, pluginId }) => [stringOf(name), stringOf(pluginId)] as const),
    ...variables.flatMap(({ type, name, query }) => (type === 'datasource' ? [[name, stringOf(query)] as const] : [])),
  ]);
  const reader = new PanelReader();
  const readPanel: ReadPanel = (written, path, box) => {
    // An export for other installations has the library panels in `__elements`.
    const uid = objectOf(written.libraryPanel).uid;
    const library = uid && Object.values(json.__elements ?? {}).find((element) => objectOf(element).uid === uid);
    const panel = library ? { ...objectOf(objectOf(library).model), id: written.id } : written;
    return reader.read(panel, queriesOf(panel, path, types), { path, boxPath: path, box });
  };
  const hasOldRows = objectsOf(json.rows).length > 0 && objectsOf(json.panels).length === 0;
  const sections = hasOldRows ? oldRows(json, root, readPanel) : rows(json, root, readPanel);
  // An import asks for the value of a constant, and offers the one in `__inputs`.
  const withInput = (query: unknown) => inputs.find(({ name }) => query === `\${${stringOf(name)}}`)?.value ?? query;
  return {
    schema: 1,
    uid: stringOf(json.uid),
    from: stringOf(objectOf(json.time).from),
    to: stringOf(objectOf(json.time).to),
    refresh: stringOf(json.refresh),
    variables: variables.map((spec) =>
      readVariable(spec, stringOf(spec.type) || 'query', sourceType(spec.datasource, types), withInput(spec.query)),
    ),
    annotations: placedObjectsOf(objectOf(json.annotations).list, [...root, 'annotations', 'list']).map(
      ([spec, path]) =>
        annotationOf(spec, { ...spec, ...objectOf(spec.target) }, path, sourceType(spec.datasource, types)),
    ),
    layout: { kind: 'rows', sections },
    panels: reader.panels,
  };
}

/** Grafana's own data source has had several names. */
function storedOf({ datasource, builtIn, query }: Json, target: Json, source: string): Annotation['stored'] {
  const names = [source, datasource, datasource?.uid, query?.datasource?.name];
  if (!builtIn && !names.some((name) => name === 'grafana' || name === '-- Grafana --')) return undefined;
  const isByTags = target.type ? target.type === 'tags' : !builtIn;
  return {
    ...(isByTags && { tags: stringsOf(target.tags) }),
    matchesAny: target.matchAny === true,
    limit: numberOf(target.limit) || 100,
  };
}

/** Reads an annotation of either schema. */
export const annotationOf = (spec: Json, target: Json, path: JsonPath, source: string): Annotation => ({
  name: stringOf(spec.name),
  color: stringOf(spec.iconColor) || 'red',
  isEnabled: spec.enable !== false,
  isHidden: spec.hide === true,
  filter: objectOf(spec.filter),
  query: readQuery(target, path, source, 'Anno', false),
  stored: storedOf(spec, target, source),
});

function queriesOf(panel: Json, path: JsonPath, types: SourceTypes) {
  const shared = sourceType(panel.datasource, types);
  return placedObjectsOf(panel.targets, [...path, 'targets']).map(([target, targetPath], index) => {
    const own = sourceType(target.datasource, types);
    // The panel's data source applies to all queries, unless it is mixed.
    const type = own === '__expr__' ? own : shared || own;
    return readQuery(target, targetPath, type, stringOf(target.refId) || refIdAt(index), target.hide === true);
  });
}

/** Old versions of Grafana saved the copies of repeated panels and rows too. */
const isOriginal = ([json]: [Json, JsonPath]): boolean => !json.repeatPanelId && !json.repeatRowId;

const sectionOf = (row: Json, path: JsonPath, hasHeader: boolean, panels: readonly Panel[]): Section => ({
  path,
  title: stringOf(row.title),
  hasHeader,
  isCollapsed: hasHeader && (row.collapsed ?? row.collapse) === true,
  repeat: stringOf(row.repeat),
  layout: { kind: 'grid', panels },
});

/** A collapsed row holds its panels. An open one has those that lie below it. */
function rows(json: Json, root: JsonPath, readPanel: ReadPanel): Section[] {
  const placed = (list: unknown, path: JsonPath) => {
    let y = 0;
    const items = placedObjectsOf(list, [...path, 'panels']).filter(isOriginal);
    const boxed = items.map(([panel, panelPath]) => {
      const grid = objectOf(panel.gridPos);
      y = numberOf(grid.y) ?? y;
      return { panel, path: panelPath, box: boxOf(grid.x, y, grid.w ?? 6, grid.h ?? 3) };
    });
    return boxed.sort((a, b) => a.box.y - b.box.y || a.box.x - b.box.x);
  };
  let panels: Panel[] = [];
  const sections = [sectionOf({}, root, false, panels)];
  for (const { panel, path, box } of placed(json.panels, root)) {
    if (panel.type !== 'row') panels.push(readPanel(panel, path, box));
    else {
      panels = placed(panel.panels, path).map((inner) => readPanel(inner.panel, inner.path, inner.box));
      sections.push(sectionOf(panel, path, true, panels));
    }
  }
  return sections;
}

/** Panels have a `span` of 12 columns and a height in pixels, and wrap within their row. */
function oldRows(json: Json, root: JsonPath, readPanel: ReadPanel): Section[] {
  const all = placedObjectsOf(json.rows, [...root, 'rows']).filter(isOriginal);
  const hasHeaders = all.some(([row]) => row.showTitle || row.collapse || row.repeat);
  let [x, y, bottom] = [0, 0, 0];
  return all.map(([row, rowPath]) => {
    [x, y] = [0, bottom];
    const items = placedObjectsOf(row.panels, [...rowPath, 'panels']).filter(isOriginal);
    const panels = items.map(([panel, path]) => {
      const pixels = Math.max(90, numberOf(panel.height) || numberOf(row.height) || 250);
      const { w, h } = boxOf(0, 0, Math.floor((numberOf(panel.span) || 4) * 2), Math.ceil(pixels / 38));
      if (x + w > 24) [x, y] = [0, bottom];
      const box = { x, y, w, h };
      x += w;
      bottom = Math.max(bottom, y + h);
      return readPanel(panel, path, box);
    });
    return sectionOf(row, rowPath, hasHeaders, panels);
  });
}
