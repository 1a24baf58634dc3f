// The simple options of panels. Each is one entry of a table, with its path in Grafana's JSON.
import { numberOf, objectOf, stringOf, stringsOf } from '@signaldb/dashboards';
import * as edit from '@signaldb/dashboards/edit';
import type { PanelEditing } from './editing.ts';
import { Choice, NumberField, Switch, Text } from './fields.tsx';

/** A switch is given by its default. The first of some choices is their default. */
type Kind = 'number' | 'text' | boolean | Readonly<Record<string, string>>;
type Option = readonly [name: string, path: string, kind: Kind];

const defaults = 'fieldConfig.defaults';
const custom = `${defaults}.custom`;
const reducers = { lastNotNull: 'Last', mean: 'Mean', min: 'Min', max: 'Max', sum: 'Total' };
const stackings = { none: 'Off', normal: 'Stacked', percent: 'Stacked to 100 %' };
const decimals: Option = ['Decimals', `${defaults}.decimals`, 'number'];
const limits: readonly Option[] = [
  ['Minimum', `${defaults}.min`, 'number'],
  ['Maximum', `${defaults}.max`, 'number'],
];
const orientation: Option = [
  'Orientation',
  'options.orientation',
  { auto: 'Automatic', horizontal: 'Horizontal', vertical: 'Vertical' },
];
const calculation: Option = [
  'Calculation',
  'options.reduceOptions.calcs.0',
  { ...reducers, firstNotNull: 'First', count: 'Count', diff: 'Difference' },
];
const otherUnit: Option = ['Unit by name, or a suffix', `${defaults}.unit`, 'text'];
const eachRow: Option = ['A value for each row', 'options.reduceOptions.values', false];
const noValue: Option = ['Text without data', `${defaults}.noValue`, 'text'];
const showValue: Option = [
  'Show values',
  'options.showValue',
  { auto: 'If they fit', always: 'Always', never: 'Never' },
];

/** By the type of the panel. */
export const displayOptions: Readonly<Record<string, readonly Option[]>> = {
  timeseries: [
    ['Style', `${custom}.drawStyle`, { line: 'Lines', bars: 'Bars', points: 'Points' }],
    ['Stacking', `${custom}.stacking.mode`, stackings],
    ...limits,
    ['Fill, in %', `${custom}.fillOpacity`, 'number'],
    ['Line width', `${custom}.lineWidth`, 'number'],
    ['Scale', `${custom}.scaleDistribution.type`, { linear: 'Linear', log: 'Logarithmic' }],
    ['Label of the axis', `${custom}.axisLabel`, 'text'],
    decimals,
    otherUnit,
    ['Tooltip', 'options.tooltip.mode', { single: 'One series', multi: 'All series' }],
    [
      'Draw thresholds',
      `${custom}.thresholdsStyle.mode`,
      { off: 'No', line: 'As lines', dashed: 'As dashed lines', area: 'As areas' },
    ],
    ['Connect gaps', `${custom}.spanNulls`, false],
  ],
  stat: [
    calculation,
    eachRow,
    decimals,
    otherUnit,
    ['Colour', 'options.colorMode', { value: 'Of the value', background: 'Of the background', none: 'None' }],
    ['Sparkline', 'options.graphMode', { area: 'Shown', none: 'Hidden' }],
    [
      'Shows',
      'options.textMode',
      { auto: 'Automatic', value: 'Value', value_and_name: 'Value and name', name: 'Name' },
    ],
    noValue,
  ],
  gauge: [calculation, eachRow, decimals, otherUnit, ...limits, noValue],
  bargauge: [calculation, eachRow, decimals, otherUnit, ...limits, orientation],
  piechart: [calculation, eachRow, decimals, otherUnit, ['Style', 'options.pieType', { pie: 'Pie', donut: 'Donut' }]],
  barchart: [orientation, ['Stacking', 'options.stacking', stackings], ...limits, showValue, decimals],
  histogram: [
    ['Size of a bucket', 'options.bucketSize', 'number'],
    ['Combine the series', 'options.combine', false],
  ],
  table: [decimals, otherUnit, noValue],
  heatmap: [
    [
      'Colours',
      'options.color.scheme',
      { Oranges: 'Oranges', Blues: 'Blues', Greens: 'Greens', Spectral: 'Spectral', Viridis: 'Viridis' },
    ],
    ['Count samples into buckets', 'options.calculate', false],
  ],
  logs: [
    ['Order', 'options.sortOrder', { Descending: 'Newest first', Ascending: 'Oldest first' }],
    ['Show times', 'options.showTime', false],
    ['Show labels', 'options.showLabels', false],
    ['Wrap lines', 'options.wrapLogMessage', false],
  ],
  text: [['Format', 'options.mode', { markdown: 'Markdown', html: 'HTML', code: 'Plain text' }]],
  'state-timeline': [showValue, ['Merge equal values', 'options.mergeValues', true]],
  'status-history': [showValue],
  dashlist: [
    ['Starred', 'options.showStarred', false],
    ['Recent', 'options.showRecentlyViewed', false],
    ['Title contains', 'options.query', 'text'],
    ['At most', 'options.maxItems', 'number'],
  ],
  alertlist: [
    ['Name contains', 'options.alertName', 'text'],
    ['Label matchers', 'options.alertInstanceLabelFilter', 'text'],
  ],
};

/** The fields of some options, in two columns. */
export function Options({ json, panel, options, onChange }: PanelEditing & { options: readonly Option[] }) {
  const fields = options.map(([name, written, kind]) => {
    const path = written.split('.').map((key) => (key === '0' ? 0 : key));
    const value = edit.valueAt(panel, path);
    function set(to: unknown): void {
      // Without a fill, a stack looks like separate lines, and bars are outlines.
      const needsFill =
        written.startsWith(custom) &&
        ['normal', 'percent', 'bars'].includes(String(to)) &&
        !panel.fieldConfig.defaults.custom?.fillOpacity;
      const filled = needsFill ? edit.withSetting(json, panel, `${custom}.fillOpacity`.split('.'), 40) : json;
      onChange(edit.withSetting(filled, panel, path, to));
    }
    if (typeof kind === 'boolean')
      return <Switch key={name} name={name} value={Boolean(value ?? kind)} onChange={set} />;
    if (kind === 'number') return <NumberField key={name} name={name} value={numberOf(value)} onChange={set} />;
    if (kind === 'text')
      return <Text key={name} name={name} value={stringOf(value)} onChange={(text) => set(text || undefined)} />;
    return (
      <Choice
        key={name}
        name={name}
        value={stringOf(value) || Object.keys(kind)[0]!}
        options={Object.entries(kind)}
        onChange={set}
      />
    );
  });
  return <div class="side-by-side">{fields}</div>;
}

/** Where the legend is, and which values it has. */
export function LegendOptions({ json, panel, onChange }: PanelEditing) {
  const legend = objectOf(panel.options.legend);
  const set = (members: object) =>
    onChange(edit.withSetting(json, panel, ['options', 'legend'], { ...legend, ...members }));
  const isHidden = legend.showLegend === false || legend.displayMode === 'hidden';
  const displayMode = legend.displayMode === 'table' ? 'table' : 'list';
  const key = panel.type === 'piechart' ? 'values' : 'calcs';
  const chosen = stringsOf(legend[key]);
  return (
    <>
      <div class="side-by-side">
        <Choice
          name="Place of the legend"
          value={isHidden ? '' : stringOf(legend.placement) || 'bottom'}
          options={Object.entries({ bottom: 'Below', right: 'Right', '': 'Hidden' })}
          onChange={(to) => set({ showLegend: to !== '', placement: to || 'bottom', displayMode })}
        />
        <Choice
          name="Form of the legend"
          value={displayMode}
          options={Object.entries({ list: 'List', table: 'Table' })}
          onChange={(to) => set({ displayMode: to })}
        />
      </div>
      <div class="row wrap">
        {Object.entries(key === 'values' ? { value: 'Value', percent: 'Percent' } : reducers).map(([id, name]) => (
          <Switch
            key={id}
            name={name}
            value={chosen.includes(id)}
            onChange={(isOn) => set({ [key]: isOn ? [...chosen, id] : chosen.filter((other) => other !== id) })}
          />
        ))}
      </div>
    </>
  );
}
