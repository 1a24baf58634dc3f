// The bars of a `barchart`, and the buckets of a `histogram`.
import { type DataFrame, type Field, FieldType } from '@grafana/data';
import { clamp, numberOf } from '@signaldb/dashboards';
import { formatSecond } from '../../../model/format.ts';
import { fieldOf, isNumber, isTime, sampleValue } from '../data/frames.ts';
import { mayBeDrawn, nameOf, textOf } from '../data/prepare.ts';
import { roundSize } from './heatmap-rows.ts';
import type { PanelData } from './panel-data.ts';

/** Each series has a value for each category. */
export interface Bars {
  readonly categories: readonly string[];
  readonly series: readonly {
    readonly name: string;
    readonly frame: DataFrame;
    readonly field: Field;
    readonly values: readonly number[];
  }[];
  readonly isStacked: boolean;
  readonly isShares?: boolean;
  /** Values beyond a soft limit widen the axis. */
  readonly limits?: Partial<Record<'min' | 'max' | 'softMin' | 'softMax', number | undefined>>;
  format(field: Field, value: number): string;
}

const [categoriesMax, seriesMax] = [300, 50];
const joinedName = '__bar';

const numbersOf = (frames: readonly DataFrame[]) =>
  frames
    .flatMap((frame) =>
      frame.fields
        .filter((field) => isNumber(field) && mayBeDrawn(field))
        .map((field) => ({ name: nameOf(field), frame, field })),
    )
    .slice(0, seriesMax);

/**
 * The first column of strings names the bars. This adds a column that joins all varying ones, if bars would have equal
 * names, or if the columns are a query's labels, whose order is only that of the alphabet.
 */
function withJoinedNames({ frames, panel }: PanelData): readonly DataFrame[] {
  const stringsOf = ({ fields }: DataFrame) => fields.filter(({ type }) => type === FieldType.string);
  const varying = new Set(
    frames
      .flatMap(stringsOf)
      .filter(({ values }) => new Set(values).size > 1)
      .map(({ name }) => name),
  );
  const areLabels = panel.transformations.length === 0 && panel.queries[0]?.language !== 'sql';
  const repeats = frames.some((frame) => new Set(stringsOf(frame)[0]?.values).size < frame.length);
  if (panel.options.xField || !(areLabels || repeats)) return frames;
  return frames.map((frame) => {
    const parts = stringsOf(frame).filter(({ name }) => varying.has(name));
    if (parts.length === 0) return frame;
    const values = parts[0]!.values.map((_, row) => parts.map((part) => textOf(part, part.values[row])).join(' '));
    const display = (text: unknown) => ({ text: String(text), numeric: Number.NaN });
    return { ...frame, fields: [...frame.fields, fieldOf(joinedName, FieldType.string, values, { display })] };
  });
}

function categoryBars(data: PanelData): Bars {
  const frames = withJoinedNames(data);
  const { stacking } = data.panel.options;
  const xField = data.panel.options.xField || joinedName;
  const keyOf = ({ fields }: DataFrame) =>
    fields.find((field) => field.name === xField || nameOf(field) === xField) ??
    fields.find(({ type }) => type === FieldType.string) ??
    fields.find(isTime);
  const keyed = numbersOf(frames).flatMap((one) =>
    keyOf(one.frame) && keyOf(one.frame) !== one.field ? { ...one, key: keyOf(one.frame)! } : [],
  );
  const first = keyed[0]?.key;
  const all = frames.length === 1 ? (first?.values ?? []) : [...new Set(keyed.flatMap(({ key }) => key.values))];
  const keys =
    first && isTime(first) ? all.toSorted((a, b) => a - b).slice(-categoriesMax) : all.slice(0, categoriesMax);
  const series = keyed.map((one) => ({
    ...one,
    values: keys.map(
      (key, i) => one.field.values[frames.length === 1 && !isTime(one.key) ? i : one.key.values.indexOf(key)] ?? 0,
    ),
  }));
  const { min, max, custom } = series[0]?.field.config ?? {};
  const isShares = stacking === 'percent';
  return {
    categories: keys.map((key) => (isTime(first!) ? formatSecond(key).slice(5, 16) : textOf(first!, key))),
    series,
    isShares,
    limits: {
      min: numberOf(min),
      max: numberOf(max),
      softMin: numberOf(custom?.axisSoftMin),
      softMax: numberOf(custom?.axisSoftMax),
    },
    isStacked: isShares || stacking === 'normal',
    format: textOf,
  };
}

function histogramBars({ frames, panel }: PanelData): Bars {
  const { bucketCount, bucketSize, bucketOffset, combine } = panel.options;
  const all = numbersOf(frames);
  const isStacked = !!combine || (all[0]?.field.config.custom?.stacking?.mode ?? 'none') !== 'none';
  const common = { isStacked, format: (_: Field, count: number) => String(+count.toPrecision(4)) };
  if (all.length > 1 && all.every(({ name }) => !Number.isNaN(sampleValue(name)))) {
    // The series are buckets already.
    const values = all.map(({ field }) => field.values.reduce((sum, count) => sum + (count || 0), 0));
    return { ...common, categories: all.map(({ name }) => name), series: [{ ...all[0]!, name: 'Count', values }] };
  }
  const samples = all.flatMap(({ field }) => field.values.filter(Number.isFinite));
  const [min, max] = [
    samples.reduce((a, b) => Math.min(a, b), Infinity),
    samples.reduce((a, b) => Math.max(a, b), -Infinity),
  ];
  if (samples.length === 0) return { ...common, categories: [], series: [] };
  const size = Math.max(
    numberOf(bucketSize) ||
      roundSize((max - min || Math.abs(max) || 1) / clamp(numberOf(bucketCount) ?? 30, 1, categoriesMax)),
    (max - min) / categoriesMax,
    1e-300,
  );
  const offset = numberOf(bucketOffset) ?? 0;
  // 0.3 / 0.1 is slightly less than 3.
  const bucketOf = (value: number) => Math.floor((value - offset) / size + 1e-9);
  const first = bucketOf(min);
  const categories = Array.from({ length: bucketOf(max) - first + 1 }, (_, i) =>
    textOf(all[0]!.field, offset + (first + i) * size),
  );
  const series = all.map((one) => {
    const values = categories.map(() => 0);
    for (const value of one.field.values.filter(Number.isFinite)) values[bucketOf(value) - first]!++;
    return { ...one, values };
  });
  return { ...common, categories, series };
}

/** The bars of all series that the legend lists. */
export const barsOf = (data: PanelData): Bars => (data.panel.type === 'histogram' ? histogramBars : categoryBars)(data);

/** The bars that are drawn. Shares are those of the series that aren't hidden. */
export function shownBars(bars: Bars, hidden: ReadonlySet<string>): Bars {
  const series = bars.series.filter(({ name }) => !hidden.has(name));
  if (!bars.isShares) return { ...bars, series };
  const totals = bars.categories.map((_, i) => series.reduce((sum, { values }) => sum + (values[i] || 0), 0));
  return {
    ...bars,
    series: series.map((one) => ({ ...one, values: one.values.map((value, i) => value / totals[i]! || 0) })),
    limits: { max: 1 },
    format: (_, value) => `${Math.round(value * 100)}%`,
  };
}

/** The ends and ticks of the axis of values. `stepFor` rounds up the distance of ticks for an axis of a given length. */
export function barAxis({ categories, series, isStacked, limits = {} }: Bars, stepFor: (length: number) => number) {
  const ends = categories.flatMap((_, i) => {
    const values = series.map((one) => one.values[i]!).filter(Number.isFinite);
    return isStacked
      ? [1, -1].map((sign) => values.reduce((sum, value) => sum + (value * sign > 0 ? value : 0), 0))
      : values;
  });
  const least = limits.min ?? Math.min(limits.softMin ?? 0, ...ends);
  const most = Math.max(least, limits.max ?? Math.max(limits.softMax ?? 0, ...ends));
  const step = stepFor(most - least || 1);
  const min = limits.min ?? Math.floor(least / step) * step;
  const max = limits.max !== undefined && most > min ? most : (Math.floor(most / step) + 1) * step;
  const first = Math.ceil(min / step - 1e-9);
  return {
    min,
    max,
    ticks: Array.from({ length: Math.floor(max / step + 1e-9) - first + 1 }, (_, i) => (first + i) * step),
  };
}
