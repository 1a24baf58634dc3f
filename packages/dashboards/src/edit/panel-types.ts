// Each type of panel needs its results in a certain shape. Choosing a type sets the queries and options for it.
import { entryOf, type Json, objectOf, objectsOf } from '../json.ts';
import type { Panel, Query } from '../model.ts';
import { readDashboard } from '../read/dashboard.ts';
import { withJoinedMetrics, withTableSteps } from './column-edits.ts';
import { ownQueries, viewPath, withLanguage, withQuery, withSetting, withTypeName } from './panel-edits.ts';
import { valueAt } from './update.ts';

/** These types show one value for each series. */
const reducingTypes: readonly string[] = ['stat', 'gauge', 'bargauge', 'piechart'];
const tabularTypes = ['table', 'barchart'];

const reduceOptions = { calcs: ['lastNotNull'], fields: '', values: false };
const defaultOptions: Readonly<Record<string, Json>> = {
  stat: { reduceOptions },
  gauge: { reduceOptions },
  bargauge: { reduceOptions, orientation: 'horizontal' },
  piechart: { reduceOptions },
  logs: { showTime: true, wrapLogMessage: true, enableLogDetails: true },
  text: { mode: 'markdown', content: '' },
};

type Edit = (json: Json, panel: Panel) => Json;

/** Applies several edits to a panel. Each gets the panel as the one before has left it. */
export const withEdits = (json: Json, id: number, ...edits: readonly Edit[]): Json =>
  edits.reduce((before, edit) => edit(before, readDashboard(before).panels.find((panel) => panel.id === id)!), json);

/** Whether a query asks for one moment. */
export const isInstant = ({ target }: Query): boolean =>
  target.queryType !== 'range' &&
  (target.instant === true || target.queryType === 'instant' || target.metricsQueryType === 'instant');

/** The members of a target that ask for one moment or for a range. Each data source has its own. */
function timingOf({ language, text, textKey }: Query, instant: boolean): Json {
  const name = instant ? 'instant' : 'range';
  if (language === 'promql') return { instant, range: !instant, queryType: undefined };
  // In an instant query, only `$__auto` stands for the whole range.
  const widened = instant && { [textKey]: text.replace(/\[\s*\$\{?__interval\}?\s*\]/g, '[$$__auto]') };
  if (language === 'logql') return { queryType: name, instant: undefined, ...widened };
  return language === 'traceql' ? { metricsQueryType: name } : {};
}

/** Has a query ask for one moment or for a range. LogQL returns rows for the first, and series for the second. */
export function withTiming(json: Json, panel: Panel, query: Query, instant: boolean): Json {
  const changed = withQuery(json, query, timingOf(query, instant));
  if (query.language !== 'logql' || !reducingTypes.includes(panel.type)) return changed;
  return withSetting(changed, panel, ['options', 'reduceOptions', 'values'], instant);
}

const hasBuckets = ({ text }: Query): boolean =>
  /_bucket\b|\ble\b|histogram_over_time/.test(text) && !/histogram_quantile/.test(text);

function hasSeries({ language, text }: Query): boolean {
  if (language === 'traceql') return /\|\s*(rate|\w+_over_time)\s*\(/.test(text);
  return language === 'promql' || (language === 'logql' && !/^\s*\{/.test(text));
}

function shapeOf(query: Query, type: string): Json {
  const isTabular = tabularTypes.includes(type) && hasSeries(query);
  // One number for lines or spans should cover the whole range, and not its last step.
  if (query.language !== 'promql')
    return timingOf(query, isTabular || (reducingTypes.includes(type) && hasSeries(query)));
  const format = isTabular ? 'table' : type === 'heatmap' && hasBuckets(query) ? 'heatmap' : 'time_series';
  return { format, ...timingOf(query, isTabular || (reducingTypes.includes(type) && isInstant(query))) };
}

function withShapes(json: Json, panel: Panel, queries = ownQueries(panel)): Json {
  const known = queries.filter(({ language }) => language);
  const shaped = known.reduce((before, query) => withQuery(before, query, shapeOf(query, panel.type)), json);
  const hasRows = known.some((query) => query.language === 'sql' || (query.language === 'logql' && hasSeries(query)));
  if (reducingTypes.includes(panel.type) && known.length === panel.queries.length)
    return withSetting(shaped, panel, ['options', 'reduceOptions', 'values'], hasRows);
  if (panel.type !== 'heatmap') return shaped;
  return withSetting(shaped, panel, ['options', 'calculate'], !panel.queries.some(hasBuckets));
}

function withColumnsIfTable(json: Json, panel: Panel): Json {
  const query = panel.queries.find((one) => one.text && hasSeries(one));
  const needsSteps = panel.type === 'table' || (panel.type === 'barchart' && query?.language === 'traceql');
  return query && needsSteps ? withEdits(withTableSteps(json, panel, true), panel.id, withJoinedMetrics) : json;
}

/** Grafana saves "red from 80" with every panel, also where it is never shown. That is no choice of the author. */
function withColors(json: Json, panel: Panel, before: Panel): Json {
  const { thresholds, color, ...others } = panel.fieldConfig.defaults;
  const steps = objectsOf(objectOf(thresholds).steps);
  const wasShown =
    before.type !== 'timeseries' ||
    color?.mode === 'thresholds' ||
    (others.custom?.thresholdsStyle?.mode ?? 'off') !== 'off';
  const isChosen = steps.length > 0 && (wasShown || steps.length !== 2 || steps[1]!.value !== 80);
  const showsStates = /^stat(e|us)-/.test(panel.type) && !(isChosen && steps.length > 1);
  const isOfType = !color || ['palette-classic', 'thresholds', 'continuous-BlPu'].includes(color.mode);
  return withSetting(json, panel, ['fieldConfig', 'defaults'], {
    ...others,
    thresholds: isChosen ? thresholds : { mode: 'absolute', steps: [{ color: 'green', value: null }] },
    ...(isOfType ? showsStates && { color: { mode: 'continuous-BlPu' } } : { color }),
  });
}

/** Changes a panel's type, and adapts its queries, colours and options. */
export function withType(given: Json, before: Panel, type: string): Json {
  const keepsShape = type !== before.type && reducingTypes.includes(type) && reducingTypes.includes(before.type);
  const isBlank = ({ queries }: Panel): boolean => queries.every(({ language, text }) => language && !text);
  return withEdits(
    withTypeName(given, before, type),
    before.id,
    (json, panel) => (type === 'logs' && isBlank(panel) ? withLanguage(json, panel, 'logql') : json),
    (json, panel) =>
      withSetting(json, panel, ['options'], {
        ...entryOf(defaultOptions, type),
        ...objectOf(valueAt(json, [...viewPath(panel), 'options'])),
      }),
    (json, panel) => withColors(json, panel, before),
    (json, panel) =>
      tabularTypes.includes(before.type) && !tabularTypes.includes(type) && before.queries.some(hasSeries)
        ? withTableSteps(json, panel, false)
        : json,
    (json, panel) => (keepsShape ? json : withShapes(json, panel)),
    withColumnsIfTable,
  );
}

/** Sets a query's text. A new query, or one whose results are now of another kind, is adapted to the panel's type. */
export function withQueryText(given: Json, { id, type }: Panel, query: Query, text: string): Json {
  // The filters of Tempo's Search tab would take precedence over the text.
  const changed = withQuery(given, query, {
    [query.textKey]: text,
    ...(query.language === 'traceql' && { queryType: 'traceql' }),
  });
  const after = { ...query, text };
  if (query.language === 'logql' && isInstant(query) && query.text && hasSeries(after))
    return withQuery(changed, after, timingOf(after, true));
  const needsShape =
    type === 'heatmap' || tabularTypes.includes(type) || (reducingTypes.includes(type) && query.language !== 'promql');
  const isAlike =
    hasSeries(query) === hasSeries(after) && (type !== 'heatmap' || hasBuckets(query) === hasBuckets(after));
  if (!needsShape || (query.text && isAlike)) return changed;
  return withEdits(changed, id, (json, panel) => withShapes(json, panel, [after]), withColumnsIfTable);
}
