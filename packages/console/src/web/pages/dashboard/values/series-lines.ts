// The series of a `timeseries` panel on one axis of times, with their gaps and stacks.
import type { DataFrame, Field } from '@grafana/data';
import { entryOf, type Json, numberOf, objectOf } from '@signaldb/dashboards';
import uPlot from 'uplot';

/** Null is a gap. Undefined is a time that only other series have. */
export type Values = (number | null | undefined)[];

export interface Line {
  readonly frame: DataFrame;
  readonly field: Field;
  readonly custom: Json;
  /** As the tooltip shows them. */
  readonly values: Values;
  /** As they are drawn. */
  readonly tops: Values;
  /** In a stack, the sum of the series below. */
  readonly bottoms?: number[] | undefined;
}

/** What stands for a missing sample. */
const gapOf = ({ config }: Field): number | null =>
  config.nullValueMode === 'null as zero' || config.noValue === '0' ? 0 : null;

/** The times and values of a frame with one series, with nulls where its line is interrupted. */
function withGaps({ fields: [time, field] }: DataFrame): [number[], Values] {
  const { spanNulls, insertNulls, drawStyle } = objectOf(field!.config.custom);
  const stepMs = time!.config.interval ?? Infinity;
  const gap = gapOf(field!);
  const bridgedMs = spanNulls === true ? Infinity : numberOf(insertNulls) || Math.max(stepMs, numberOf(spanNulls) ?? 0);
  const rows = [...time!.values.keys()].filter((row) => Number.isFinite(time!.values[row]));
  const [times, values]: [number[], Values] = [[], []];
  for (const row of rows.sort((a, b) => time!.values[a] - time!.values[b])) {
    const [ms, value, before = ms] = [time!.values[row], field!.values[row], times.at(-1)];
    if (spanNulls === true && !Number.isFinite(value)) continue;
    if (ms - before > bridgedMs) {
      const inset = Math.min(stepMs, (ms - before) / 2);
      times.push(before + inset, ms - inset);
      values.push(gap, gap);
    }
    times.push(ms);
    values.push(Number.isFinite(value) ? value : gap);
  }
  // A bar's width follows from the least distance within its series, so a lone sample needs a neighbour.
  const isPadded = drawStyle === 'bars' && times.length > 0 && stepMs < Infinity;
  return isPadded
    ? [
        [...times, times.at(-1)! + stepMs],
        [...values, null],
      ]
    : [times, values];
}

/**
 * Gives a series a value at the times that only others have. Within its gaps and beyond its ends, it has none. Between
 * two samples, a layer of a stack has the height of its line, so that the layers above it don't dip.
 */
function completed(times: readonly number[], column: Values, field: Field): Values {
  const { drawStyle, stacking, lineInterpolation } = objectOf(field.config.custom);
  const values = Array.from(column);
  if (drawStyle === 'bars') return values;
  const isLayer = ['normal', 'percent'].includes(objectOf(stacking).mode) && drawStyle !== 'points';
  let before = -1;
  for (let next = 0; next <= values.length; next++) {
    if (next < values.length && values[next] === undefined) continue;
    const [left, right] = [values[before], values[next]];
    for (let row = before + 1; row < next; row++) {
      if (typeof left !== 'number' || typeof right !== 'number') values[row] = gapOf(field);
      else if (isLayer) {
        const part = (times[row]! - times[before]!) / (times[next]! - times[before]!);
        values[row] = left + (right - left) * (entryOf({ stepAfter: 0, stepBefore: 1 }, lineInterpolation) ?? part);
      }
    }
    before = next;
  }
  return values;
}

/** Aligns frames that each have a time and a number. Series of one group, axis, style and sign are stacked. */
export function linesOf(
  frames: readonly DataFrame[],
  scaleOf: (field: Field) => string,
): { times: number[]; lines: Line[] } {
  if (frames.length === 0) return { times: [], lines: [] };
  const [times, ...columns] = uPlot.join(frames.map(withGaps) as uPlot.AlignedData[]) as [number[], ...Values[]];
  const sums = new Map<string, number[]>();
  const stacked = frames.map((frame, i) => {
    const field = frame.fields[1]!;
    const custom = objectOf(field.config.custom);
    const values = Array.from(columns[i]!);
    const first = values.find((value) => typeof value === 'number');
    const sign = custom.transform === 'negative-Y' ? -1 : 1;
    let tops = completed(times, values, field).map((value) =>
      custom.transform === 'constant' ? first : value && value * sign,
    );
    const { mode, group } = objectOf(custom.stacking);
    if ((mode !== 'normal' && mode !== 'percent') || custom.transform === 'constant')
      return { frame, field, custom, values, tops };
    const isNegative =
      tops.reduce((sum: number, value) => sum + Math.sign(value ?? 0), 0) < 0 || (sign < 0 && !tops.some(Boolean));
    // Any value names a group, also `false`.
    const style = [
      custom.drawStyle ?? 'line',
      custom.drawStyle === 'bars' ? '' : (custom.lineInterpolation ?? 'linear'),
    ];
    const key = JSON.stringify([group ?? 'A', mode, scaleOf(field), style, isNegative]);
    const bottoms = sums.get(key) ?? times.map(() => 0);
    sums.set(
      key,
      bottoms.map((sum, row) => sum + (tops[row] ?? 0)),
    );
    tops = tops.map((value, row) => (typeof value === 'number' ? value + bottoms[row]! : value));
    return { frame, field, custom, values, tops, bottoms, whole: mode === 'percent' ? key : undefined };
  });
  const lines = stacked.map(({ whole, ...line }): Line => {
    if (!whole) return line;
    const ratio = (value: number, row: number) => value / Math.abs(sums.get(whole)![row]!) || 0;
    return { ...line, tops: line.tops.map((top, row) => top && ratio(top, row)), bottoms: line.bottoms!.map(ratio) };
  });
  return { times, lines };
}
