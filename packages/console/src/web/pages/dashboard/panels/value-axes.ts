// The scales and axes of a `timeseries` panel, and its thresholds.
import {
  type Field,
  formattedValueToString,
  type GrafanaTheme2,
  getValueFormat,
  guessDecimals,
  roundDecimals,
} from '@grafana/data';
import { numberOf, objectOf, stringOf } from '@signaldb/dashboards';
import uPlot from 'uplot';
import { textOf } from '../data/prepare.ts';
import { faded, isTransparent } from './drawing.ts';
import { axisOf } from './plot.tsx';

export const binaryUnits = /^(bytes|bits|[kmgtp]bytes|bin[bB]ps|[KMGTP]i[bB]s)$/;
const powersOfTwo = Array.from({ length: 80 }, (_, i) => 2 ** (i - 10));

const customOf = (field: Field) => objectOf(field.config.custom);
const isPercentStack = (field: Field) => objectOf(customOf(field).stacking).mode === 'percent';

/** Series share a scale if their unit, range and axis are the same. */
export function scaleKey(field: Field): string {
  const { unit, min, max } = field.config;
  const { axisPlacement = 'auto', axisLabel, scaleDistribution, axisSoftMin, axisSoftMax } = customOf(field);
  const distribution = objectOf(scaleDistribution).type ?? 'linear';
  return JSON.stringify([
    unit,
    min,
    max,
    axisSoftMin,
    axisSoftMax,
    axisPlacement === 'right',
    axisLabel || '',
    distribution,
  ]);
}

export function scaleOf(field: Field): uPlot.Scale {
  const { axisSoftMin, axisSoftMax, axisCenteredZero, scaleDistribution, drawStyle, stacking } = customOf(field);
  const { type, log, linearThreshold } = objectOf(scaleDistribution);
  const { min, max } = isPercentStack(field) ? { min: undefined, max: 1 } : field.config;
  const base = log === 10 ? 10 : 2;
  if (type === 'log') {
    const range: uPlot.Range.Function = (_, low, high) => {
      const [first = 0, last = 0] = low > 0 && high >= low ? uPlot.rangeLog(low, high, base, false) : [1, base];
      const start = min && min > 0 && min < last! ? min : first!;
      return [Math.max(start, 1e-20), max && max > start ? max : last!];
    };
    return { distr: 3, log: base, range };
  }
  const side = (soft: unknown): uPlot.Range.Limit => ({
    pad: 0.1,
    soft: numberOf(soft) ?? 0,
    mode: numberOf(soft) === undefined ? 3 : 1,
  });
  const range: uPlot.Range.Function = (_, low, high) => {
    // The height of a bar or of a stack's layer has to show its value.
    const zero = drawStyle === 'bars' || ['normal', 'percent'].includes(objectOf(stacking).mode) ? [0] : [];
    const [least, most] = [min ?? Math.min(low ?? 0, ...zero), max ?? Math.max(high ?? 0, ...zero)];
    const fitted =
      least === 0 && most === 0 && !axisSoftMax
        ? [0, 1]
        : uPlot.rangeNum(least, Math.max(least, most), { min: side(axisSoftMin), max: side(axisSoftMax) });
    const [start, end] = [min ?? fitted[0]!, max ?? fitted[1]!];
    const reach = Math.max(Math.abs(start), Math.abs(end));
    if (axisCenteredZero && reach > 0) return [-reach, reach];
    // uPlot never finishes an axis whose ticks are closer than neighbouring floats.
    return end > start ? [start, Math.max(end, start + reach * 1e-13)] : [start, start + Math.max(1, Math.abs(start))];
  };
  return type === 'symlog'
    ? { distr: 4, log: base, asinh: Math.max(1e-9, numberOf(linearThreshold) || 1), range }
    : { range };
}

/** An axis for the first field of each scale. The first one is on the left and has the grid. */
export function axesOf(fields: readonly Field[]): uPlot.Axis[] {
  const shown = fields.filter((field) => customOf(field).axisPlacement !== 'hidden');
  const left = shown.find((field) => customOf(field).axisPlacement !== 'right');
  const axes = shown.slice(0, 6).map((field, i) => {
    const { axisPlacement, axisLabel, axisWidth, axisGridShow, scaleDistribution } = customOf(field);
    const isLinear = (objectOf(scaleDistribution).type ?? 'linear') === 'linear';
    const label = (value: number, step: number) =>
      isPercentStack(field)
        ? formattedValueToString(getValueFormat('percentunit')(value, 0))
        : textOf(field, value, (isLinear && guessDecimals(roundDecimals(step, 6))) || undefined);
    return axisOf({
      scale: scaleKey(field),
      side: field === left || axisPlacement === 'left' ? 3 : 1,
      space: (_plot, _axis, _min, _max, pixels) => (pixels < 150 ? 22 : 32),
      grid: { show: axisGridShow ?? i === 0 },
      values: (_plot, ticks, _axis, _space, step) => ticks.map((tick) => (tick === null ? '' : label(tick, step))),
      ...(axisLabel && { label: stringOf(axisLabel) }),
      ...(numberOf(axisWidth) && { size: numberOf(axisWidth)! }),
      ...(isLinear && !isPercentStack(field) && binaryUnits.test(field.config.unit ?? '') && { incrs: powersOfTwo }),
      ...(isLinear &&
        field.config.decimals === 0 &&
        /^(none|short|)$/.test(field.config.unit ?? '') && { incrs: wholeSteps }),
      // Every other tick would say "Yes" too.
      ...(isLinear && field.config.unit?.startsWith('bool') && { splits: [0, 1] }),
    });
  });
  return axes.length > 0 ? axes : [{ show: false }];
}

const wholeSteps = Array.from({ length: 20 }, (_, i) => [1, 2, 5].map((digit) => digit * 10 ** i)).flat();

/** The colour of each threshold, and the height in the canvas at which it starts. */
function thresholdHeights(plot: uPlot, field: Field, theme: GrafanaTheme2) {
  const { top, height } = plot.bbox;
  const { min = 0, max = 1 } = plot.scales[scaleKey(field)] ?? {};
  const [low, high] = [field.config.min ?? min, field.config.max ?? max];
  const { mode, steps = [] } = field.config.thresholds ?? {};
  return steps.map(({ value: written, color }) => {
    const value = mode === 'percentage' ? low + ((high - low) * written) / 100 : written;
    const y = value > max ? top - 5 : value >= min ? plot.valToPos(value, scaleKey(field), true) : top + height + 5;
    return { y, color: theme.visualization.getColorByName(color) };
  });
}

export function drawThresholds(plot: uPlot, field: Field, theme: GrafanaTheme2): void {
  const mode = stringOf(objectOf(customOf(field).thresholdsStyle).mode);
  const { ctx, bbox } = plot;
  const steps = thresholdHeights(plot, field, theme);
  for (const [i, { y, color }] of steps.entries()) {
    const end = steps[i + 1]?.y ?? bbox.top;
    ctx.fillStyle = faded(color, 0.15);
    if (mode.includes('area')) ctx.fillRect(bbox.left, end, bbox.width, y - end);
    if (i === 0 || !/line|dashed/.test(mode)) continue;
    ctx.strokeStyle = faded(isTransparent(color) ? steps[i - 1]!.color : color, 0.7);
    ctx.lineWidth = 1.5 * devicePixelRatio;
    ctx.setLineDash(mode.includes('dashed') ? [10, 10] : []);
    ctx.stroke(new Path2D(`M${bbox.left} ${y}h${bbox.width}`));
  }
}

/** A gradient that gives each height the colour of its value. */
export function schemeGradient(plot: uPlot, field: Field, theme: GrafanaTheme2, opacity: number): CanvasGradient {
  const { top, height } = plot.bbox;
  const gradient = plot.ctx.createLinearGradient(0, top + height, 0, top);
  const stop = (y: number, color: string) =>
    gradient.addColorStop(Math.min(1, Math.max(0, (top + height - y) / height || 0)), faded(color, opacity));
  if (field.config.color?.mode === 'thresholds')
    for (const [i, { y, color }] of thresholdHeights(plot, field, theme).entries()) {
      if (i > 0) stop(y, theme.visualization.getColorByName(field.config.thresholds!.steps[i - 1]!.color));
      stop(y, color);
    }
  else
    for (let y = 0; y <= 10; y++)
      stop(
        top + (height * y) / 10,
        field.display!(plot.posToVal(top + (height * y) / 10, scaleKey(field), true)).color ?? '#808080',
      );
  return gradient;
}
