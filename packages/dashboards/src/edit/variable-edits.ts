// Adds, changes, moves and removes variables. A variable is known by its index in the dashboard's list.
import { isObject, type Json, type JsonPath, listOf, objectOf, stringOf } from '../json.ts';
import type { Language, Variable } from '../model.ts';
import { readDashboard } from '../read/dashboard.ts';
import { sorts } from '../read/variable.ts';
import { namesIn } from '../variables/interpolate.ts';
import { gridsOf } from './grids.ts';
import { sourceTypes } from './panel-edits.ts';
import { valueAt, withAppended, withMembers, withValue } from './update.ts';

function listPath(json: Json): JsonPath {
  const { schema, path } = readDashboard(json);
  return schema === 1 ? [...path, 'templating', 'list'] : [...path, 'variables'];
}

const isSchema2 = (json: Json): boolean => readDashboard(json).schema === 2;

/** The variables of the whole dashboard, without those of single rows. */
export function variablesOf(json: Json): { variable: Variable; index: number }[] {
  const list = listOf(valueAt(json, listPath(json)));
  return readDashboard(json).variables.flatMap((variable) => {
    const index = list.findIndex((one) => one === variable.spec || objectOf(one).spec === variable.spec);
    return index < 0 ? [] : { variable, index };
  });
}

/** A variable's query or values as text, in whichever form they are written. */
export function definitionOf({ query }: Variable): string {
  if (!isObject(query)) return query;
  if (typeof query.type !== 'number') return stringOf(query.query ?? query.queryText ?? query.rawSql);
  return query.type === 0 ? 'label_names()' : `label_values(${[query.stream, query.label].filter(Boolean).join(', ')})`;
}

/** Sets members of a variable. They have the names and values of schema 1. */
export function withVariable(json: Json, index: number, members: Json): Json {
  if (!isSchema2(json)) return withMembers(json, [...listPath(json), index], members);
  return withMembers(json, [...listPath(json), index, 'spec'], {
    ...members,
    ...('hide' in members && { hide: ['dontHide', 'hideLabel', 'hideVariable'][members.hide] }),
    ...('sort' in members && { sort: sorts[members.sort] }),
    ...('refresh' in members && { refresh: ['never', 'onDashboardLoad', 'onTimeRangeChanged'][members.refresh] }),
  });
}

/** Where a variable's choices come from. */
export interface Definition {
  readonly type: string;
  readonly language: Language;
  readonly text: string;
}

/** Replaces the source of a variable's choices, and forgets the saved ones. */
export function withDefinition(json: Json, index: number, { type, language, text }: Definition): Json {
  const before = variablesOf(json).find((one) => one.index === index)!.variable;
  const group = sourceTypes[language];
  const hasSource = type === 'query' || type === 'adhoc';
  const keepsSource = before.type === type && before.language === language;
  const cleared = { current: { text: '', value: '' }, options: [], definition: type === 'query' ? text : undefined };
  if (type === 'textbox' || type === 'constant') cleared.current = { text, value: text };
  if (!isSchema2(json)) {
    const source = !keepsSource && { datasource: hasSource ? { type: group } : undefined };
    return withVariable(json, index, { ...cleared, ...source, type, query: text });
  }
  const kind = `${type === 'textbox' ? 'Text' : type[0]!.toUpperCase() + type.slice(1)}Variable`;
  const source = keepsSource ? objectOf(before.spec.query) : { kind: 'DataQuery', group, version: 'v0' };
  const query = type === 'query' ? { ...source, spec: { __legacyStringValue: text } } : text;
  const typed = withMembers(json, [...listPath(json), index], { kind, group: type === 'adhoc' ? group : undefined });
  return withVariable(typed, index, { ...cleared, query });
}

/** Adds a variable with a free name and an empty query. */
export function withNewVariable(json: Json): { json: Json; index: number } {
  const { variables } = readDashboard(json);
  let number = 1;
  while (variables.some(({ name }) => name === `variable${number}`)) number++;
  const spec = { name: `variable${number}`, label: '' };
  const index = listOf(valueAt(json, listPath(json))).length;
  const added = withAppended(json, listPath(json), isSchema2(json) ? { spec } : { ...spec, type: 'custom' });
  const defined = withDefinition(added, index, { type: 'query', language: 'promql', text: '' });
  return { json: withVariable(defined, index, { refresh: 2, sort: 7 }), index };
}

/** Renames a variable, also where queries, titles and repeats use it. @throws RangeError for a name that can't be used */
export function withVariableName(json: Json, index: number, typed: string): Json {
  const name = typed.trim().replace(/^\$/, '');
  const before = variablesOf(json).find((one) => one.index === index)!.variable.name;
  if (name === before) return json;
  if (!/^(?!__|\d+$)\w+$/.test(name))
    throw new RangeError('A name consists of letters, digits and "_". It is no number, and does not begin with "__".');
  if (readDashboard(json).variables.some((other) => other.name === name))
    throw new RangeError(`Another variable has the name "${name}".`);
  const renamed = JSON.parse(JSON.stringify(json), (key, value) => {
    if (key === 'repeat' && value?.value === before) return { ...value, value: name };
    if (typeof value !== 'string') return value;
    if ((key === 'repeat' || key === 'variable') && value === before) return name;
    return value.replace(/(\$\{?|\[\[)(\w+)/g, (whole, start, used) => (used === before ? start + name : whole));
  });
  return withVariable(renamed, index, { name });
}

/** Exchanges the places of two variables. */
export function withSwappedVariables(json: Json, a: number, b: number): Json {
  const list = listOf(valueAt(json, listPath(json)));
  return withValue(json, listPath(json), list.with(a, list[b]).with(b, list[a]));
}

/** The names of the variables that a part of a dashboard's model uses. */
export function variablesIn(part: unknown): string[] {
  if (typeof part === 'string') return namesIn(part);
  const { repeat } = objectOf(part);
  return [...Object.values(part ?? {}).flatMap(variablesIn), ...(repeat ? [repeat.variable ?? repeat] : [])];
}

/** The titles and names of the panels, rows, variables, markers and links that use a variable. */
export function usesOf(json: Json, name: string): string[] {
  const dashboard = readDashboard(json);
  const rows = gridsOf(json, dashboard).map(({ title, section }) => ({ title, repeat: section?.repeat }));
  const others = dashboard.variables
    .filter((one) => one.name !== name)
    .map((one) => ({ ...one, title: `$${one.name}` }));
  const parts: Json[] = [...dashboard.panels, ...rows, ...others, ...dashboard.annotations, ...dashboard.links];
  return parts.filter((part) => variablesIn(part).includes(name)).map((part) => part.title || part.name || 'Untitled');
}

/** Queries that use the variable stay as they are. */
export const withoutVariable = (json: Json, index: number): Json =>
  withValue(json, [...listPath(json), index], undefined);
