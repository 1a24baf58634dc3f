import type { Field } from '@grafana/data';
import { clamp, durationMs, interpolate, type Json, numberOf, objectOf, stringOf } from '@signaldb/dashboards';
import { sampleValue } from '../data/frames.ts';
import { asSeries } from '../data/own-transformations.ts';
import { nameOf } from '../data/prepare.ts';
import type { PanelData } from './panel-data.ts';

/** `bound` is NaN if the name isn't a number. */
export interface Row {
  readonly name: string;
  readonly bound: number;
  readonly counts: Map<number, number>;
}

const rowsMax = 300;

/** Without a legend, a bucket has a name such as `{le="0.1"}`. */
const rowName = (field: Field): string =>
  field.labels?.__bucket ?? /^[\w:]*\{le="([^"]+)"\}$/.exec(nameOf(field))?.[1] ?? nameOf(field);

/** Each series is a row. Series of the same name are added up. */
function rowsOfSeries(series: readonly Field[][]): Row[] {
  const rows = [...Map.groupBy(series, ([, field]) => rowName(field!))].map(([name, all]) => {
    const counts = new Map<number, number>();
    for (const [time, field] of all)
      for (const [i, ms] of time!.values.entries()) counts.set(ms, (counts.get(ms) ?? 0) + (field!.values[i] || 0));
    return { name, bound: sampleValue(name || 'NaN'), counts };
  });
  return rows.every(({ bound }) => !Number.isNaN(bound)) ? rows.sort((a, b) => a.bound - b.bound) : rows;
}

/** Counts the samples of all series by their time and their value. */
function calculatedRows(
  series: readonly Field[][],
  stepMs: number,
  buckets: Json,
  limits: Record<'min' | 'max', number | undefined>,
): Row[] {
  const isLog = objectOf(buckets.scale).type === 'log';
  const base = Math.max(2, numberOf(objectOf(buckets.scale).log) ?? 2);
  const scaled = (value: number) => (isLog ? Math.log2(value) / Math.log2(base) : value);
  const [low, high] = [limits.min, limits.max]
    .map((limit) => scaled(limit ?? Number.NaN))
    .map((limit) => (Number.isFinite(limit) ? limit : undefined));
  const samples = series
    .flatMap(([time, field]) => field!.values.map((value, i) => [time!.values[i], scaled(value)] as const))
    .filter(([, value]) => Number.isFinite(value) && value >= (low ?? value) && value <= (high ?? value));
  if (samples.length === 0) return [];
  const [min, max] = samples.reduce(
    ([a, b], [, value]) => [Math.min(a!, value), Math.max(b!, value)],
    [low ?? Infinity, high ?? -Infinity],
  ) as [number, number];
  const given = Math.max(0, numberOf(buckets.value) ?? 0);
  const wanted =
    given && buckets.mode !== 'count' ? given : roundSize((max - min || Math.abs(max) || 1) / (given || 10));
  const size = Math.max(isLog ? 1 / (given || 1) : wanted, (max - min) / rowsMax);
  const first = Math.floor(min / size);
  const rows = Array.from({ length: Math.floor(max / size) - first + 1 }, (_, i): Row => {
    const bound = (first + i + 1) * size;
    return { name: '', bound: isLog ? base ** bound : bound, counts: new Map() };
  });
  for (const [ms, value] of samples) {
    const { counts } = rows[Math.floor(value / size) - first]!;
    const time = Math.ceil(ms / stepMs) * stepMs;
    counts.set(time, (counts.get(time) ?? 0) + 1);
  }
  return rows;
}

/** The next size of the form 1, 2 or 5 times a power of ten. */
export function roundSize(size: number): number {
  const power = 10 ** Math.floor(Math.log10(size));
  return power * ([1, 2, 5].find((digit) => digit * power >= size) ?? 10);
}

/** The width of a calculated column. It has a whole number of the query's steps, so that all count equally often. */
function columnMs({ panel, range, look }: PanelData, sampleMs: number): number {
  const { mode, value } = objectOf(panel.options.calculation?.xBuckets);
  const text = interpolate(stringOf(value), look.scope);
  const rangeMs = range.toMs - range.fromMs;
  const wantedMs =
    mode === 'count' ? rangeMs / clamp(numberOf(text) || 60, 1, 10_000) : Number(text) || durationMs(text);
  return sampleMs * Math.max(1, Math.ceil((wantedMs || rangeMs / 60) / sampleMs));
}

/** The rows of a heatmap, from the bottom. `labelAt` is the height within a row at which its name or bound lies. */
export function heatmapRows(data: PanelData): { rows: Row[]; stepMs: number; labelAt: 0 | 0.5 | 1 } {
  const { calculation, rowsFrame, yAxis } = data.panel.options;
  const series = asSeries(data.frames).map(({ fields }) => fields);
  // A native histogram has its own buckets, which the text of its query doesn't reveal.
  const calculate = data.panel.options.calculate && !series[0]?.[1]?.labels?.__bucket;
  const sampleMs = series[0]?.[0]?.config.interval ?? 60_000;
  const stepMs = calculate ? columnMs(data, sampleMs) : sampleMs;
  const limits = { min: numberOf(yAxis?.min), max: numberOf(yAxis?.max) };
  if (calculate)
    return { rows: calculatedRows(series, stepMs, objectOf(calculation?.yBuckets), limits), stepMs, labelAt: 1 };
  const rows = rowsOfSeries(series)
    .filter(({ bound }) => !(bound < (limits.min ?? -Infinity) || bound > (limits.max ?? Infinity)))
    .slice(0, rowsMax + 1);
  if (Number.isNaN(rows[0]?.bound) || rowsFrame?.layout === 'unknown') return { rows, stepMs, labelAt: 0.5 };
  return { rows, stepMs, labelAt: rowsFrame?.layout === 'ge' ? 0 : 1 };
}
