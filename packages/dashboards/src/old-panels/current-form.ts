// Grafana replaces old panel types when it opens a dashboard. The same happens here, so each kind is drawn in one way.
import { entryOf, type Json, listOf, numberOf, objectOf, objectsOf, stringOf } from '../json.ts';
import type { Transformation } from '../model.ts';
import { currentMappings, type Form, mappingsOf, overrideOf, reducerOf, thresholdsOf } from './form.ts';
import { aliasOverrides, fromGraph } from './graph.ts';

function fromSinglestat(panel: Json, form: Form): Form {
  const [gauge, sparkline] = [objectOf(panel.gauge), objectOf(panel.sparkline)];
  const isColored = panel.colorBackground || panel.colorValue || gauge.show;
  const defaults = {
    unit: stringOf(panel.format) || undefined,
    decimals: numberOf(panel.decimals),
    noValue: stringOf(panel.nullText) || undefined,
    mappings: mappingsOf(panel),
    thresholds: thresholdsOf(stringOf(panel.thresholds).split(','), listOf(panel.colors)),
    color: isColored ? { mode: 'thresholds' } : { mode: 'fixed', fixedColor: sparkline.lineColor ?? 'blue' },
    ...(gauge.show && { min: numberOf(gauge.minValue), max: numberOf(gauge.maxValue) }),
  };
  const options = {
    reduceOptions: {
      calcs: [reducerOf(stringOf(panel.valueName) || 'avg')],
      fields: panel.tableColumn ? `/^${stringOf(panel.tableColumn)}$/` : '',
    },
    textMode: panel.valueName === 'name' ? 'name' : 'auto',
    colorMode: panel.colorBackground ? 'background' : panel.colorValue ? 'value' : 'none',
    graphMode: sparkline.show ? 'area' : 'none',
    showThresholdMarkers: gauge.thresholdMarkers,
    showThresholdLabels: gauge.thresholdLabels,
    ...{ prefix: stringOf(panel.prefix), postfix: stringOf(panel.postfix) },
  };
  return { ...form, type: gauge.show ? 'gauge' : 'stat', options, fieldConfig: { defaults, overrides: [] } };
}

function columnProperties(style: Json): Json {
  const url = stringOf(style.linkUrl).replace(/\$\{?__cell_(\d+)(?::\w+)?\}?/g, '$${__data.fields[$1]}');
  const link = { title: style.linkTooltip, url: url.replace(/\$\{?__cell\b\}?/g, '$${__value.text}') };
  const isColored = style.colorMode && listOf(style.thresholds).length > 0;
  return {
    displayName: stringOf(style.alias) || undefined,
    unit: style.type === 'date' ? 'dateTimeAsIso' : style.type === 'string' ? 'string' : style.unit,
    decimals: numberOf(style.decimals),
    mappings: mappingsOf(style),
    links: style.link ? [link] : undefined,
    thresholds: isColored ? thresholdsOf(style.thresholds, listOf(style.colors)) : undefined,
    'custom.cellOptions': isColored ? { type: style.colorMode === 'value' ? 'color-text' : 'color-background' } : {},
    'custom.hidden': style.type === 'hidden',
  };
}

function fromOldTable(panel: Json, form: Form): Form {
  // The first style that matches a column applies, and the last override.
  const styles = objectsOf(panel.styles).toReversed();
  const overrides = styles.map((style) => overrideOf(stringOf(style.pattern), columnProperties(style)));
  const reducers = objectsOf(panel.columns).map(({ value }) => reducerOf(stringOf(value)));
  const steps: Readonly<Record<string, Transformation>> = {
    timeseries_to_rows: { id: 'seriesToRows', options: {} },
    timeseries_to_columns: { id: 'joinByField', options: {} },
    timeseries_aggregations: { id: 'reduce', options: { reducers } },
  };
  const step = entryOf(steps, panel.transform) ?? { id: 'merge', options: {} };
  const fieldConfig = { defaults: {}, overrides };
  return { type: 'table', options: {}, fieldConfig, transformations: [...form.transformations, step] };
}

function fromOldPie(panel: Json, form: Form): Form {
  const legend = objectOf(panel.legend);
  const options = {
    pieType: panel.pieType,
    reduceOptions: { calcs: [reducerOf(stringOf(panel.valueName) || 'current')] },
    legend: {
      showLegend: legend.show !== false,
      displayMode: 'table',
      placement: panel.legendType === 'Right side' ? 'right' : 'bottom',
      values: [legend.values && 'value', legend.percentage && 'percent'].filter(Boolean),
    },
  };
  const defaults = { unit: panel.format, decimals: numberOf(panel.decimals) };
  return { ...form, type: 'piechart', options, fieldConfig: { defaults, overrides: aliasOverrides(panel) } };
}

const bucketsOf = (size: unknown, count: unknown): Json =>
  size ? { mode: 'size', value: size } : { mode: 'count', value: count };

function fromOldHeatmap(panel: Json, form: Form): Form {
  const [color, yAxis] = [objectOf(panel.color), objectOf(panel.yAxis)];
  const options = {
    calculate: panel.dataFormat !== 'tsbuckets',
    calculation: {
      xBuckets: bucketsOf(panel.xBucketSize, panel.xBucketNumber),
      yBuckets:
        yAxis.logBase > 1
          ? { scale: { type: 'log', log: yAxis.logBase }, value: yAxis.splitFactor }
          : bucketsOf(panel.yBucketSize, panel.yBucketNumber),
    },
    rowsFrame: { layout: entryOf({ lower: 'ge', middle: 'unknown' }, panel.yBucketBound) },
    color: {
      mode: color.mode === 'opacity' ? 'opacity' : 'scheme',
      scheme: stringOf(color.colorScheme).replace('interpolate', ''),
      ...{ fill: color.cardColor, min: color.min, max: color.max },
    },
    yAxis: {
      unit: yAxis.format,
      decimals: yAxis.decimals,
      min: yAxis.min,
      max: yAxis.max,
      reverse: panel.reverseYBuckets,
    },
    legend: { show: objectOf(panel.legend).show === true },
  };
  return { ...form, options };
}

/** Before version 7, `stat`, `gauge` and `bargauge` had their field's options in `fieldOptions`. */
function fromFieldOptions(form: Form): Form {
  const old = objectOf(form.options.fieldOptions);
  const defaults = { ...objectOf(old.defaults), ...form.fieldConfig.defaults };
  const steps = defaults.thresholds ?? old.thresholds;
  if (Array.isArray(steps)) defaults.thresholds = { mode: 'absolute', steps };
  defaults.mappings = currentMappings(defaults.mappings ?? old.mappings);
  return { ...form, options: { reduceOptions: old, ...form.options }, fieldConfig: { ...form.fieldConfig, defaults } };
}

function writtenForm(panel: Json): Form {
  const compareWith = stringOf(panel.compareWith ?? panel.timeCompare);
  const config = objectOf(panel.fieldConfig);
  const defaults = objectOf(config.defaults);
  const overrides = objectsOf(config.overrides).map(({ matcher, properties }) => ({
    matcher: { id: stringOf(objectOf(matcher).id), options: objectOf(matcher).options },
    properties: objectsOf(properties).map(({ id, value }) => ({
      id: stringOf(id),
      value: id === 'mappings' ? currentMappings(value) : value,
    })),
  }));
  return {
    type: stringOf(panel.type),
    options: { ...objectOf(panel.options), ...(compareWith && { compareWith }) },
    fieldConfig: {
      defaults: { ...defaults, ...(defaults.mappings && { mappings: currentMappings(defaults.mappings) }) },
      overrides: overrides.filter(({ matcher }) => matcher.id),
    },
    transformations: objectsOf(panel.transformations)
      .filter(({ disabled, topic }) => !disabled && (topic ?? 'series') === 'series')
      .map(({ id, options, filter }) => ({ id: stringOf(id), options: objectOf(options), filter })),
  };
}

/** A panel's type, options and field configuration as today's Grafana has them. */
export function currentForm(panel: Json): Form {
  const form = writtenForm(panel);
  const { type, options } = form;
  if (type === 'graph') return fromGraph(panel, form);
  if (type === 'singlestat' || type === 'grafana-singlestat-panel') return fromSinglestat(panel, form);
  if (type === 'table-old' || (type === 'table' && panel.styles && form.fieldConfig.overrides.length === 0))
    return fromOldTable(panel, form);
  if (type === 'grafana-piechart-panel') return fromOldPie(panel, form);
  if (type === 'heatmap' && panel.dataFormat && !options.color) return fromOldHeatmap(panel, form);
  if (['text', 'dashlist', 'alertlist'].includes(type)) return { ...form, options: { ...panel, ...options } };
  return options.fieldOptions ? fromFieldOptions(form) : form;
}
