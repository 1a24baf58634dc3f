// Arithmetic on histograms, bucket by bucket. Results have no empty buckets.
import { type Statistic, sumOf } from '../statistics.ts';
import { type Buckets, compact, type Histogram, noBuckets, type ResetHint, sameNumbers } from './histogram.ts';
import { align } from './layout.ts';

function mapCounts(histogram: Histogram, hint: ResetHint, map: (count: number) => number): Histogram {
  const side = ({ indexes, counts }: Buckets) => compact({ indexes, counts: counts.map(map) });
  return {
    schema: histogram.schema,
    bounds: histogram.bounds,
    hint,
    count: map(histogram.count),
    sum: map(histogram.sum),
    zeroThreshold: histogram.zeroThreshold,
    zeroCount: histogram.bounds ? 0 : map(histogram.zeroCount),
    positive: side(histogram.positive),
    negative: side(histogram.negative),
  };
}

/** Multiplies all counts and the sum. A negative factor gives a gauge. */
export const multiply = (histogram: Histogram, factor: number): Histogram =>
  mapCounts(histogram, factor < 0 ? 'gauge' : histogram.hint, (count) => count * factor);

/** Divides all counts and the sum. Division by zero removes all buckets except the zero bucket. */
export function divide(histogram: Histogram, divisor: number): Histogram {
  const dividend = divisor === 0 ? { ...histogram, positive: noBuckets, negative: noBuckets } : histogram;
  return mapCounts(dividend, divisor < 0 ? 'gauge' : histogram.hint, (count) => count / divisor);
}

function combineBuckets(sides: readonly Buckets[], column: Float64Array, statistic: Statistic): Buckets {
  let { indexes } = sides[0]!;
  if (sides.some((side) => !sameNumbers(side.indexes, indexes))) {
    const all = new Set<number>();
    for (const side of sides) for (const index of side.indexes) all.add(index);
    indexes = [...all].sort((a, b) => a - b);
  }
  const cursors = sides.map(() => 0);
  const counts = indexes.map((index) => {
    for (let i = 0; i < sides.length; i++) {
      const side = sides[i]!;
      column[i] = side.indexes[cursors[i]!] === index ? side.counts[cursors[i]!++]! : 0;
    }
    return statistic(column, 0, sides.length);
  });
  return compact({ indexes, counts });
}

function commonHint(histograms: readonly Histogram[]): ResetHint {
  if (histograms.some(({ hint }) => hint === 'gauge')) return 'gauge';
  const { hint } = histograms[0]!;
  return histograms.every((histogram) => histogram.hint === hint) ? hint : 'unknown';
}

/** Whether some histograms follow a counter reset and others don't, so that their sum is no valid counter. */
export const haveConflictingHints = (histograms: readonly Histogram[]): boolean =>
  histograms.some(({ hint }) => hint === 'reset') && histograms.some(({ hint }) => hint === 'not_reset');

/** Applies a statistic to each bucket, and to the counts and sums, of compatible histograms. */
export function combine(histograms: readonly Histogram[], statistic: Statistic, hint?: ResetHint): Histogram {
  const aligned = align(histograms);
  const column = new Float64Array(aligned.length);
  const total = (field: 'count' | 'sum' | 'zeroCount') => {
    for (let i = 0; i < aligned.length; i++) column[i] = aligned[i]![field];
    return statistic(column, 0, column.length);
  };
  const side = (name: 'positive' | 'negative') => {
    const sides = aligned.map((histogram) => histogram[name]);
    return combineBuckets(sides, column, statistic);
  };
  const { schema, bounds, zeroThreshold } = aligned[0]!;
  return {
    schema,
    bounds,
    hint: hint ?? commonHint(histograms),
    count: total('count'),
    sum: total('sum'),
    zeroThreshold,
    zeroCount: total('zeroCount'),
    positive: side('positive'),
    negative: side('negative'),
  };
}

/** The sum of two compatible histograms. */
export const add = (left: Histogram, right: Histogram): Histogram => combine([left, right], sumOf);

/** The difference of two compatible histograms, which is a gauge. */
export const subtract = (left: Histogram, right: Histogram): Histogram =>
  combine([left, right], (counts) => counts[0]! - counts[1]!, 'gauge');
