import type { Dashboard, Panel } from './model.ts';
import { unreadOptions } from './unread-options.ts';

/** The panel types that the console draws, after old ones are replaced. */
export const panelTypes = [
  ...['timeseries', 'stat', 'gauge', 'bargauge', 'table', 'text', 'logs', 'piechart', 'heatmap', 'barchart'],
  ...['histogram', 'status-history', 'state-timeline', 'dashlist', 'alertlist'],
] as readonly string[];

/** The transformations that the console applies. */
export const transformationIds = [
  ...['organize', 'merge', 'joinByField', 'seriesToColumns', 'renameByRegex', 'sortBy', 'groupBy', 'reduce', 'limit'],
  ...['filterFieldsByName', 'filterFields', 'filterByRefId', 'filterFrames', 'filterByValue', 'calculateField'],
  ...['labelsToFields', 'seriesToRows', 'concatenate', 'convertFieldType', 'groupingToMatrix', 'transpose', 'order'],
  ...['rename', 'formatString', 'formatTime', 'ensureColumns', 'noop', 'extractFields'],
  ...['timeSeriesTable', 'prepareTimeSeries', 'joinByLabels', 'partitionByValues', 'rowsToFields', 'configFromData'],
] as readonly string[];

const matcherIds = [
  ...['byName', 'byNames', 'byRegexp', 'byRegexpOrNames', 'byType', 'byTypes', 'byFrameRefID', 'byValue'],
  ...['numeric', 'time', 'first', 'firstTimeField'],
];

/** What a panel uses and the console doesn't have. */
export function panelLacks(panel: Omit<Panel, 'lacks'>): string[] {
  const { type, queries, transformations, fieldConfig } = panel;
  const unknown = (kind: string, names: readonly string[], known: readonly string[]) =>
    names.filter((name) => !known.includes(name)).map((name) => `${kind} "${name}"`);
  const sources = queries.filter(({ language, isHidden }) => !language && !isHidden).map(({ source }) => source);
  const steps = transformations.map(({ id }) => id);
  const matchers = fieldConfig.overrides.map(({ matcher }) => matcher.id);
  return [
    ...new Set([
      ...unknown('panel type', [type], panelTypes),
      ...unknown('data source', sources, []),
      ...unknown('transformation', steps, transformationIds),
      ...unknown('override by', matchers, matcherIds),
      ...unknown('option', unreadOptions(panel), []),
    ]),
  ];
}

/** What a dashboard's panels and variables lack, each once. Empty if the console shows it whole. */
export const dashboardLacks = ({ panels, variables }: Dashboard): string[] => [
  ...new Set([...panels, ...variables].flatMap(({ lacks }) => lacks)),
];
