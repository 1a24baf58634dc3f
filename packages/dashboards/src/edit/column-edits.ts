// A table's columns are hidden, renamed and ordered by its last transformation `organize`. Other options of one column
// or series are an override by its name.
import { entryOf, type Json, objectOf, objectsOf, stringOf } from '../json.ts';
import type { Override, Panel } from '../model.ts';
import { inCurrentForm, schemaOf, viewPath, withSetting } from './panel-edits.ts';
import { valueAt, withValue } from './update.ts';

/** A column of a table. `title` is empty if it has its own name. */
export interface Column {
  readonly name: string;
  readonly title: string;
  readonly isHidden: boolean;
}

const idOf = (step: Json): string => stringOf(step.id ?? step.spec?.id ?? step.group ?? step.kind);
const isOn = (step: Json): boolean => !(step.spec ?? step).disabled;
const withoutNames = { exclude: { names: ['__name__'] } };
const dropsNames = (step: Json): boolean =>
  JSON.stringify((step.spec ?? step).options) === JSON.stringify(withoutNames);
const makesTable = (step: Json): boolean =>
  dropsNames(step) || ['labelsToFields', 'merge', 'organize'].includes(idOf(step));
const stepOf = (panel: Panel, id: string, options: Json): Json =>
  schemaOf(panel) === 1 ? { id, options } : { kind: id, spec: { id, options } };

function withSteps(given: Json, panel: Panel, change: (steps: Json[]) => Json[]): Json {
  const json = inCurrentForm(given, panel);
  const path = [...panel.path, ...(schemaOf(panel) === 1 ? [] : ['spec', 'data', 'spec']), 'transformations'];
  return withValue(json, path, change(objectsOf(valueAt(json, path))));
}

/**
 * Adds the transformations that make one table, without times, of the results of instant queries. For other types they
 * are only switched off, because they have the user's titles and order of columns.
 */
export const withTableSteps = (json: Json, panel: Panel, isTable: boolean): Json =>
  withSteps(json, panel, (steps) => {
    if (isTable && steps.some((step) => makesTable(step) && isOn(step))) return steps;
    const disabled = schemaOf(panel) === 1 ? ['disabled'] : ['spec', 'disabled'];
    if (!isTable || steps.length > 0)
      return steps.map((step) => (makesTable(step) ? withValue(step, disabled, !isTable || undefined) : step));
    // The other languages return labels as columns.
    const first = panel.queries[0]?.language === 'traceql' ? [stepOf(panel, 'labelsToFields', {})] : [];
    return [...first, stepOf(panel, 'merge', {}), stepOf(panel, 'organize', { excludeByName: { Time: true } })];
  });

/** `merge` joins the rows whose common columns are equal, so the names of several queries' metrics are dropped before it. */
export function withJoinedMetrics(json: Json, panel: Panel): Json {
  const queries = panel.queries.filter(({ language, text }) => language === 'promql' && text);
  // The rows of a query for several metrics may differ only in their names.
  const needsNames = queries.some(({ text }) => /__name__|^\s*\{/.test(text));
  if (queries.length < 2 || needsNames || panel.transformations[0]?.id !== 'merge') return json;
  return withSteps(json, panel, (steps) => [stepOf(panel, 'filterFieldsByName', withoutNames), ...steps]);
}

/** The panel whose fields have the names that `columnsOf` takes. */
export function beforeColumns(panel: Panel): Panel {
  const index = panel.transformations.findLastIndex(({ id }) => id === 'organize');
  const transformations = index < 0 ? panel.transformations : panel.transformations.slice(0, index);
  return { ...panel, transformations, fieldConfig: { defaults: {}, overrides: [] } };
}

const organizeOf = ({ transformations }: Panel): Json =>
  transformations.findLast(({ id }) => id === 'organize')?.options ?? {};

/** The columns with these names, in the table's order. */
export function columnsOf(panel: Panel, names: readonly string[]): Column[] {
  const option = (key: string, name: string) => entryOf(objectOf(organizeOf(panel)[key]), name);
  const position = (name: string): number => option('indexByName', name) ?? Number.MAX_SAFE_INTEGER;
  return names
    .toSorted((a, b) => position(a) - position(b))
    .map((name) => ({
      name,
      title: stringOf(option('renameByName', name)),
      isHidden: !!option('excludeByName', name),
    }));
}

/** Stores the columns' order, titles and visibility. Overrides and sorting follow a renamed column. */
export function withColumns(given: Json, panel: Panel, columns: readonly Column[]): Json {
  const before = organizeOf(panel);
  const byName = (key: string, read: (column: Column, index: number) => unknown): Json => ({
    [key]: {
      ...objectOf(before[key]),
      ...Object.fromEntries(columns.map((column, i) => [column.name, read(column, i)])),
    },
  });
  const options = {
    ...before,
    ...byName('indexByName', (_, index) => index),
    ...byName('renameByName', ({ title }) => title),
    ...byName('excludeByName', ({ isHidden }) => isHidden),
  };
  const titles = new Map(
    columns.map(({ name, title }) => [entryOf(objectOf(before.renameByName), name) || name, title || name]),
  );
  const sortedBy = ['options', 'sortBy', 0, 'displayName'];
  const sortTitle = titles.get(valueAt(panel, sortedBy));
  const json = withOverrides(sortTitle ? withSetting(given, panel, sortedBy, sortTitle) : given, panel, (all) =>
    all.map((one) =>
      one.matcher?.id === 'byName' && titles.has(one.matcher.options)
        ? withValue(one, ['matcher', 'options'], titles.get(one.matcher.options))
        : one,
    ),
  );
  const hidesNames = columns.some(({ name, isHidden }) => name === '__name__' && isHidden);
  return withSteps(hidesNames ? withJoinedMetrics(json, panel) : json, panel, (steps) => {
    const index = steps.findLastIndex((step) => isOn(step) && idOf(step) === 'organize');
    if (index < 0) return [...steps, stepOf(panel, 'organize', options)];
    return steps.with(
      index,
      withValue(steps[index], schemaOf(panel) === 1 ? ['options'] : ['spec', 'options'], options),
    );
  });
}

function withOverrides(given: Json, panel: Panel, change: (overrides: Json[]) => Json[]): Json {
  const json = inCurrentForm(given, panel);
  const path = [...viewPath(panel), 'fieldConfig', 'overrides'];
  return withValue(json, path, change(objectsOf(valueAt(json, path))));
}

const isFor = ({ matcher }: Partial<Override>, name: string): boolean =>
  matcher?.id === 'byName' && matcher.options === name;

/** The value of an option, such as `custom.width`, that one column or series has for itself. */
export const overrideOf = ({ fieldConfig }: Panel, name: string, id: string): unknown =>
  fieldConfig.overrides.flatMap((one) => (isFor(one, name) ? one.properties : [])).findLast((one) => one.id === id)
    ?.value;

/** Sets such an option. `undefined` removes it. */
export const withOverride = (json: Json, panel: Panel, name: string, id: string, value: unknown): Json =>
  withOverrides(json, panel, (all) => {
    const kept = all.flatMap((one) => {
      if (!isFor(one, name)) return one;
      const properties = objectsOf(one.properties).filter((other) => other.id !== id);
      return properties.length > 0 ? { ...one, properties } : [];
    });
    return value === undefined
      ? kept
      : [...kept, { matcher: { id: 'byName', options: name }, properties: [{ id, value }] }];
  });
