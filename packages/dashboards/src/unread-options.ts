// Grafana's options that change a value, a range or a selection, and that the console doesn't apply. Options that
// change only the appearance aren't listed.
import { entryOf, type Json, listOf, objectOf, objectsOf, stringOf } from './json.ts';
import type { Panel } from './model.ts';

type Form = Pick<Panel, 'type' | 'options' | 'fieldConfig' | 'transformations' | 'queries'>;

/** Whether an option of `custom` passes a test, in the defaults or in an override. */
const hasCustom = ({ fieldConfig: { defaults, overrides } }: Form, name: string, test: (value: unknown) => boolean) =>
  test(objectOf(defaults.custom)[name]) ||
  overrides.some(({ properties }) => properties.some(({ id, value }) => id === `custom.${name}` && test(value)));

const isScaled = (scale: unknown): boolean => (objectOf(scale).type ?? 'linear') !== 'linear';

/** For each type of panel: its options by name, each truthy if it would have an effect. */
const byType: Readonly<Record<string, (options: Json, panel: Form) => Json>> = {
  timeseries: ({ timeRegions }) => ({ timeRegions: listOf(timeRegions).length }),
  barchart: (_, panel) => ({
    scaleDistribution: hasCustom(panel, 'scaleDistribution', isScaled),
    transform: hasCustom(panel, 'transform', Boolean),
  }),
  heatmap: ({ calculate, calculation }) => ({
    'calculation.yBuckets.scale': calculate && calculation?.yBuckets?.scale?.type === 'symlog',
  }),
  table: (_, panel) => ({
    'footer.reducers': hasCustom(panel, 'footer', (footer) => listOf(objectOf(footer).reducers).length > 1),
  }),
  alertlist: ({ dashboardAlerts, folder, groupMode, groupBy, sortOrder, viewMode }) => ({
    dashboardAlerts,
    folder: objectOf(folder).title,
    groupBy: groupMode === 'custom' && listOf(groupBy).length,
    sortOrder: sortOrder > 3,
    viewMode: viewMode === 'stat',
  }),
  dashlist: ({ folderUID, folderId }) => ({ folderId: !folderUID && folderId }),
};

const handlers = /^(min|max|decimals|unit|displayName|color|threshold1|field\.(name|value|label)|__ignore|)$/;

/** The names of such options that a panel sets. */
export function unreadOptions(panel: Form): string[] {
  const set = {
    ...entryOf(byType, panel.type)?.(panel.options, panel),
    compareWith: panel.options.compareWith,
    'groupBy of a search': panel.queries.some(
      ({ target }) => target.queryType === 'traceqlSearch' && objectsOf(target.groupBy).some(({ tag }) => tag),
    ),
  };
  const mapped = panel.transformations
    .filter(({ id }) => id === 'configFromData' || id === 'rowsToFields')
    .flatMap(({ options }) => objectsOf(options.mappings).map(({ handlerKey }) => stringOf(handlerKey)));
  return [
    ...Object.entries(set).flatMap(([name, value]) => (value ? name : [])),
    ...mapped.filter((key) => !handlers.test(key)),
  ];
}
