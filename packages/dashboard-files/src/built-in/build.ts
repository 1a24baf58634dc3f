// Writes Grafana's JSON from short descriptions, so that a built-in dashboard can be copied, edited and exported.
import type { JsonObject } from '../read-json.ts';

export interface BuiltInDashboard {
  readonly uid: string;
  readonly title: string;
  readonly tags: readonly string[];
  /** It is listed if this PromQL or TraceQL selector finds something. */
  readonly needs: { readonly series: string } | { readonly spans: string };
  readonly json: JsonObject;
}

const sources = { prometheus: { type: 'prometheus' }, loki: { type: 'loki' }, tempo: { type: 'tempo' } } as const;
type Source = keyof typeof sources;

interface Panel extends JsonObject {
  readonly height: number;
}

/** Queries by their legends. */
type Queries = Readonly<Record<string, string>>;

interface Options {
  readonly source?: Source;
  readonly isStacked?: boolean;
  /** The values from which a figure is orange, and red. */
  readonly limits?: readonly [warning: number, critical: number];
  /** What a panel shows without a series. */
  readonly noValue?: string;
}

function panel(type: string, title: string, queries: Queries, source: Source, more: JsonObject = {}) {
  const targets = Object.entries(queries).map(([legendFormat, text], i) => ({
    refId: String.fromCharCode(65 + i),
    datasource: sources[source],
    ...(source === 'tempo' ? { queryType: 'traceql', query: text } : { expr: text }),
    legendFormat,
    ...more,
  }));
  return { type, title, datasource: sources[source], targets };
}

/** The palette would give errors any colour, also green. */
const levelColors = Object.entries({ 'error|critical|fatal': 'red', warn: 'orange', info: 'blue' }).map(
  ([names, fixedColor]) => ({
    matcher: { id: 'byRegexp', options: `/^(${names})$/` },
    properties: [{ id: 'color', value: { mode: 'fixed', fixedColor } }],
  }),
);

export function chart(title: string, unit: string, queries: Queries, options: Options = {}): Panel {
  const { source = 'prometheus', isStacked, noValue } = options;
  const hasBars = source === 'loki';
  const custom = {
    drawStyle: hasBars ? 'bars' : 'line',
    fillOpacity: isStacked ? 40 : 8,
    stacking: { mode: isStacked ? 'normal' : 'none' },
  };
  return {
    ...panel('timeseries', title, queries, source),
    fieldConfig: {
      defaults: { unit, noValue, min: 0, custom: { ...custom, showPoints: 'never' } },
      overrides: hasBars ? levelColors : [],
    },
    // Spans and lines are counted within each step, so short steps would show only noise.
    ...(source !== 'prometheus' && { maxDataPoints: 120 }),
    options: { tooltip: { mode: 'multi', sort: 'desc' } },
    height: 8,
  };
}

export function figure(title: string, unit: string, query: string, { limits, noValue }: Options = {}): Panel {
  const steps = [
    { value: null, color: limits ? 'green' : 'text' },
    ...(limits ?? []).map((value, i) => ({ value, color: i === 0 ? 'orange' : 'red' })),
  ];
  const defaults = { unit, noValue, color: { mode: 'thresholds' }, thresholds: { mode: 'absolute', steps } };
  return {
    ...panel('stat', title, { [title]: query }, 'prometheus', { instant: true, range: false }),
    fieldConfig: { defaults, overrides: [] },
    options: { graphMode: 'none', reduceOptions: { calcs: ['lastNotNull'] } },
    height: 4,
  };
}

/** A row for each value of `label`, with a column for each query. `link` is the URL of a row's value. */
export function table(
  title: string,
  label: string,
  columns: Readonly<Record<string, readonly [unit: string, query: string]>>,
  link?: string,
): Panel {
  const queries = Object.fromEntries(Object.entries(columns).map(([name, [, query]]) => [name, query]));
  const base = panel('table', title, queries, 'prometheus', { instant: true, range: false, format: 'table' });
  const renameByName = Object.fromEntries(
    Object.keys(columns).map((name, i) => [`Value #${base.targets[i]!.refId}`, name]),
  );
  const override = (name: string, id: string, value: unknown) => ({
    matcher: { id: 'byName', options: name },
    properties: [{ id, value }],
  });
  const overrides = Object.entries(columns).map(([name, [unit]]) => override(name, 'unit', unit));
  if (link) overrides.push(override(label, 'links', [{ title: 'Open', url: `${link}&\${__url_time_range}` }]));
  return {
    ...base,
    transformations: [
      { id: 'merge', options: {} },
      { id: 'organize', options: { excludeByName: { Time: true }, renameByName } },
    ],
    fieldConfig: { defaults: {}, overrides },
    height: 9,
  };
}

export const logs = (title: string, query: string): Panel => ({
  ...panel('logs', title, { '': query }, 'loki'),
  options: { showTime: true, wrapLogMessage: true, enableLogDetails: true, sortOrder: 'Descending' },
  height: 10,
});

export const traces = (title: string, query: string): Panel => ({
  ...panel('table', title, { '': query }, 'tempo', { limit: 20, tableType: 'traces' }),
  height: 10,
});

/** A choice of one value of a label. With `hasAll`, of several or all, which includes series without the label. */
export const labelVariable = (name: string, selector: string, hasAll = false): JsonObject => ({
  ...{ name, type: 'query', datasource: sources.prometheus, refresh: 2, sort: 1 },
  query: `label_values(${selector}, ${name})`,
  ...(hasAll && { multi: true, includeAll: true, allValue: '.*', current: { text: 'All', value: '$__all' } }),
});

const deployments = {
  name: 'Markers: deploy',
  datasource: { type: 'grafana', uid: '-- Grafana --' },
  enable: true,
  iconColor: 'purple',
  target: { type: 'tags', tags: ['deploy'] },
};

interface Description extends Omit<BuiltInDashboard, 'json'> {
  readonly variables: readonly JsonObject[];
  /** The panels of a line share its width. A string begins a row. */
  readonly lines: readonly (string | readonly Panel[])[];
}

export function dashboard({ variables, lines, needs, ...names }: Description): BuiltInDashboard {
  let y = 0;
  const panels = lines.flatMap((line): JsonObject[] => {
    if (typeof line === 'string')
      return [{ type: 'row', title: line, collapsed: false, panels: [], gridPos: { x: 0, y: y++, w: 24, h: 1 } }];
    const w = 24 / line.length;
    const placed = line.map(({ height: h, ...rest }, i) => ({ ...rest, gridPos: { x: i * w, y, w, h } }));
    y += line[0]!.height;
    return placed;
  });
  const json = {
    ...{ ...names, schemaVersion: 39, graphTooltip: 1, time: { from: 'now-1h', to: 'now' } },
    annotations: { list: [deployments] },
    templating: { list: variables },
    panels: panels.map((one, i) => ({ id: i + 1, ...one })),
  };
  return { ...names, needs, json };
}

/** The rate of a counter. */
export const rate = (selector: string): string => `rate(${selector}[$__rate_interval])`;
