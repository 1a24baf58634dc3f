// Copies a panel to another dashboard. The copy is written from the model, because the schemas may differ, and the
// original may depend on its dashboard's data sources or library panels.
import type { Json } from '../json.ts';
import type { Panel, Variable } from '../model.ts';
import { readDashboard } from '../read/dashboard.ts';
import { withBox, withNewPanel } from './layout-edits.ts';
import { schemaOf, sourceTypes, viewPath, withRepeat, writtenQuery } from './panel-edits.ts';
import { withEdits } from './panel-types.ts';
import { withMembers } from './update.ts';
import { definitionOf, variablesIn, withDefinition, withNewVariable, withVariable } from './variable-edits.ts';

function withContent(given: Json, copy: Panel, original: Panel): Json {
  const { description, links, options, fieldConfig, transformations, interval, maxDataPoints, timeFrom, timeShift } =
    original;
  const queries = original.queries.map(({ target: { datasource: _, ...target }, ...query }) =>
    writtenQuery(schemaOf(copy), {
      ...query,
      target,
      source: query.language ? sourceTypes[query.language] : query.source,
    }),
  );
  const common = { description, links, transparent: original.isTransparent };
  const queryOptions = { interval, maxDataPoints, timeFrom, timeShift, hideTimeOverride: original.hidesTime };
  const json = withMembers(given, viewPath(copy), { options, fieldConfig });
  const mixed = new Set(original.queries.map(({ language }) => language)).size > 1 && {
    datasource: { type: 'datasource', uid: '-- Mixed --' },
  };
  if (schemaOf(copy) === 1)
    return withMembers(json, copy.path, { ...common, ...queryOptions, ...mixed, transformations, targets: queries });
  const spec = {
    queries,
    queryOptions,
    transformations: transformations.map((step) => ({ kind: step.id, spec: step })),
  };
  return withMembers(json, [...copy.path, 'spec'], { ...common, data: { kind: 'QueryGroup', spec } });
}

function withCopiedVariable(given: Json, variable: Variable): Json {
  const { name, type, language = 'promql', label, regex, sort, allValue, isMulti, hasAll, hide } = variable;
  const { current, auto, auto_count, auto_min } = variable.spec;
  const { json, index } = withNewVariable(given);
  return withVariable(withDefinition(json, index, { type, language, text: definitionOf(variable) }), index, {
    ...{ name, label, regex, sort, allValue, current, auto, auto_count, auto_min },
    ...{ multi: isMulti, includeAll: hasAll, hide: ['nothing', 'label', 'variable'].indexOf(hide) },
  });
}

/** Adds a panel of another dashboard, and those of its `variables` that the panel needs and this dashboard lacks. */
export function withCopiedPanel(given: Json, original: Panel, variables: readonly Variable[]): Json {
  const present = readDashboard(given).variables.map(({ name }) => name);
  const missing = variables.filter(({ name, type }) => !present.includes(name) && type !== 'datasource');
  const needed = new Set(variablesIn(original));
  for (const name of needed)
    for (const further of variablesIn(missing.find((one) => one.name === name))) needed.add(further);
  const prepared = missing.filter(({ name }) => needed.has(name)).reduce(withCopiedVariable, given);
  const { title, type, queries, box, repeat } = original;
  const { json, id } = withNewPanel(prepared, {
    title,
    type,
    unit: '',
    language: queries[0]?.language ?? 'promql',
    query: '',
  });
  return withEdits(
    withBox(json, id, { w: box.w, h: box.h }),
    id,
    (before, copy) => withContent(before, copy, original),
    (before, copy) => withRepeat(before, copy, repeat?.variable ?? ''),
  );
}
