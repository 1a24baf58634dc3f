// The panel type `graph` as a `timeseries`.
import { type Json, numberOf, objectOf, objectsOf, stringOf, stringsOf } from '../json.ts';
import type { Override } from '../model.ts';
import { type Form, overrideOf, reducerOf } from './form.ts';

const thresholdColors: Readonly<Record<string, string>> = { critical: 'red', warning: 'orange', ok: 'green' };

/** An axis as properties of an override. */
function axisProperties(axis: Json): Json {
  const log = numberOf(axis.logBase) ?? 1;
  return {
    unit: stringOf(axis.format) || undefined,
    decimals: numberOf(axis.decimals),
    min: numberOf(axis.min),
    max: numberOf(axis.max),
    'custom.axisLabel': stringOf(axis.label) || undefined,
    'custom.scaleDistribution': log > 1 ? { type: 'log', log } : undefined,
  };
}

/** The members that a panel and its `seriesOverrides` share, as properties of an override. */
function styleProperties(style: Json): Json {
  const given = <T>(value: unknown, result: T) => (value === undefined || value === null ? undefined : result);
  const drawStyle = style.bars ? 'bars' : style.lines ? 'line' : style.points && style.lines === false && 'points';
  const fill = style.bars ? 10 : numberOf(style.fillGradient) || numberOf(style.fill);
  const mode = style.stack ? (style.percentage ? 'percent' : 'normal') : 'none';
  return {
    'custom.drawStyle': drawStyle || undefined,
    'custom.lineWidth': style.lines === false && !style.bars ? 0 : numberOf(style.linewidth),
    'custom.fillOpacity': given(fill, fill! * 10),
    'custom.gradientMode': style.fillGradient ? 'opacity' : undefined,
    'custom.showPoints': given(style.points, style.points ? 'always' : 'never'),
    'custom.pointSize': given(style.pointradius, 2 + style.pointradius * 2),
    'custom.lineInterpolation': given(style.steppedLine, style.steppedLine ? 'stepAfter' : 'linear'),
    'custom.lineStyle': given(style.dashes, { fill: style.dashes ? 'dash' : 'solid' }),
    'custom.stacking': given(style.stack, { mode, group: stringOf(style.stack) || 'A' }),
    'custom.spanNulls': given(style.nullPointMode, style.nullPointMode === 'connected'),
    'custom.transform': style.transform,
    'custom.fillBelowTo': style.fillBelowTo,
    nullValueMode: style.nullPointMode === 'null as zero' ? style.nullPointMode : undefined,
  };
}

const fixed = (color: unknown): Json | undefined => (color ? { mode: 'fixed', fixedColor: color } : undefined);

/** The colours that a `graph` or an old pie chart gives to names. */
export const aliasOverrides = (panel: Json): Override[] =>
  Object.entries(objectOf(panel.aliasColors)).map(([name, color]) => overrideOf(name, { color: fixed(color) }));

function overridesOf(panel: Json, rightAxis: Json): Override[] {
  // Null takes away the limits and the scale of the left axis.
  const ofAxis = Object.entries(axisProperties(rightAxis)).map(([id, value]) => [id, value ?? null]);
  const onRight = { ...Object.fromEntries(ofAxis), 'custom.axisPlacement': 'right' };
  const ofSeries = objectsOf(panel.seriesOverrides).map((series) => {
    const hideFrom = { legend: series.legend === false, tooltip: !!series.hideTooltip, viz: !!series.hiddenSeries };
    return overrideOf(stringOf(series.alias), {
      ...styleProperties(series),
      ...(series.yaxis === 2 && onRight),
      color: fixed(series.color),
      'custom.hideFrom': Object.values(hideFrom).includes(true) ? hideFrom : undefined,
    });
  });
  const hidden = (reducer: string): Override => ({
    matcher: { id: 'byValue', options: { reducer, op: 'gte', value: 0 } },
    properties: [{ id: 'custom.hideFrom', value: { legend: true, tooltip: true, viz: false } }],
  });
  const { hideZero, hideEmpty } = objectOf(panel.legend);
  const ofLegend = [...(hideZero ? [hidden('allIsZero')] : []), ...(hideEmpty ? [hidden('allIsNull')] : [])];
  return [...aliasOverrides(panel), ...ofSeries, ...ofLegend];
}

function addThresholds(defaults: Json, panel: Json): void {
  const all = objectsOf(panel.thresholds).filter(({ value }) => numberOf(value) !== undefined);
  if (all.length === 0) return;
  const steps: Json[] = [{ value: null, color: 'transparent' }];
  for (const { op, value, colorMode, lineColor, fillColor } of all.toSorted((a, b) => a.value - b.value)) {
    const color = stringOf(thresholdColors[stringOf(colorMode)] ?? lineColor ?? fillColor) || 'red';
    if (op === 'lt') steps.at(-1)!.color = color;
    steps.push({ value: numberOf(value), color: op === 'lt' ? 'transparent' : color });
  }
  const modes = [all.some(({ line }) => line) && 'line', all.some(({ fill }) => fill) && 'area'];
  defaults.thresholds = { mode: 'absolute', steps };
  defaults.custom.thresholdsStyle = { mode: modes.filter(Boolean).join('+') || 'off' };
}

/** A `graph` draws bars of one value for each series, or a histogram, if its x axis says so. */
export function fromGraph(panel: Json, form: Form): Form {
  const [left = {}, right = {}] = objectsOf(panel.yaxes);
  const defaults: Json = { ...form.fieldConfig.defaults, color: { mode: 'palette-classic' }, custom: {} };
  const style = styleProperties({ lines: true, fill: 1, linewidth: 1, points: false, ...panel });
  for (const [id, value] of Object.entries({
    unit: 'short',
    ...style,
    ...axisProperties({ format: 'short', ...left }),
  }))
    if (value !== undefined) (id.startsWith('custom.') ? defaults.custom : defaults)[id.replace('custom.', '')] = value;
  defaults.decimals ??= numberOf(panel.decimals);
  defaults.links = objectsOf(form.options.dataLinks ?? defaults.links);
  if (left.show === false) defaults.custom.axisPlacement = 'hidden';
  addThresholds(defaults, panel);
  const [legend, tooltip, xAxis] = [objectOf(panel.legend), objectOf(panel.tooltip), objectOf(panel.xaxis)];
  const options = {
    legend: {
      showLegend: legend.show !== false,
      displayMode: legend.alignAsTable ? 'table' : 'list',
      placement: legend.rightSide ? 'right' : 'bottom',
      calcs: ['min', 'max', 'avg', 'current', 'total'].filter((name) => legend.values && legend[name]).map(reducerOf),
      width: numberOf(legend.sideWidth),
      sortBy: reducerOf(stringOf(legend.sort)),
      sortDesc: legend.sortDesc,
    },
    timeRegions: panel.timeRegions,
    bucketCount: numberOf(xAxis.buckets),
    tooltip: { mode: tooltip.shared === false ? 'single' : 'multi', sort: ['none', 'asc', 'desc'][tooltip.sort] },
  };
  const fieldConfig = { defaults, overrides: [...overridesOf(panel, right), ...form.fieldConfig.overrides] };
  if (xAxis.mode !== 'series')
    return { ...form, type: xAxis.mode === 'histogram' ? 'histogram' : 'timeseries', options, fieldConfig };
  const reduceOptions = { calcs: [reducerOf(stringsOf(xAxis.values)[0] ?? 'total')] };
  return { ...form, type: 'bargauge', options: { reduceOptions, displayMode: 'basic' }, fieldConfig };
}
