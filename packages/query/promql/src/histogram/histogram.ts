// Native histograms. See https://prometheus.io/docs/specs/native_histograms/.
import { formatGeneral } from '../format-number.ts';

/** The buckets on one side of zero. Counts are absolute, not cumulative, and may be 0. */
export interface Buckets {
  /** Ascending. Histograms that share this array are combined faster. */
  readonly indexes: readonly number[];
  readonly counts: readonly number[];
}

/** Whether a histogram is a gauge, and otherwise whether the counter was reset since the previous sample. */
export type ResetHint = 'unknown' | 'reset' | 'not_reset' | 'gauge';

/** An immutable native histogram. */
export interface Histogram {
  /** From -4 to 8: bucket `i` ends at `2 ** (i / 2 ** schema)`. It is 0 with custom buckets. */
  readonly schema: number;
  /**
   * The ascending upper bounds of custom buckets: positive bucket `i` ends at `bounds[i]`, and one more at infinity. Such a
   * histogram has no zero bucket and no negative buckets.
   */
  readonly bounds: readonly number[] | undefined;
  readonly hint: ResetHint;
  readonly count: number;
  readonly sum: number;
  readonly zeroThreshold: number;
  readonly zeroCount: number;
  readonly positive: Buckets;
  readonly negative: Buckets;
}

class ConstructedHistogram implements Histogram {
  readonly schema: number;
  readonly bounds: Histogram['bounds'];
  readonly hint: ResetHint;
  readonly count: number;
  readonly sum: number;
  readonly zeroThreshold: number;
  readonly zeroCount: number;
  readonly positive: Buckets;
  readonly negative: Buckets;

  constructor(fields: Histogram) {
    this.schema = fields.schema;
    this.bounds = fields.bounds;
    this.hint = fields.hint;
    this.count = fields.count;
    this.sum = fields.sum;
    this.zeroThreshold = fields.zeroThreshold;
    this.zeroCount = fields.zeroCount;
    this.positive = fields.positive;
    this.negative = fields.negative;
  }
}

/**
 * Creates a histogram in code that runs for each sample. If the first objects of a literal survive one collection, as a
 * batch of samples does, V8 allocates all later ones in its old generation. They then keep their buckets alive until a
 * full collection, which doubles a query's CPU time. V8 doesn't do that to the objects of a constructor.
 */
export const histogramOf = (fields: Histogram): Histogram => new ConstructedHistogram(fields);

/** A bucket with its bounds. */
export interface Bucket {
  readonly lower: number;
  readonly upper: number;
  readonly count: number;
}

/** A side without buckets. */
export const noBuckets: Buckets = { indexes: [], counts: [] };

/** The square root of 2, its square root and so on, rounded as in Prometheus. */
const roots = [
  // biome-ignore lint/suspicious/noApproximativeNumericConstant: `Math.SQRT2` has another last digit
  1.414213562373095, 1.189207115002721, 1.0905077326652577, 1.0442737824274138, 1.0218971486541166, 1.0108892860517005,
  1.0054299011128027, 1.0027112750502025,
];
/** The bounds from 1 to 2 at the finest schema. As products of the roots, they have the same last digit as in Prometheus. */
const finestBounds = Array.from({ length: 256 }, (_, index) =>
  roots.reduce((bound, root, bit) => (index & (128 >> bit) ? bound * root : bound), 1),
);

/** The upper bound of a positive exponential bucket. */
export function exponentialBound(index: number, schema: number): number {
  const exponent = index / 2 ** schema;
  // The last bucket of finite values ends at the greatest float. The next one is for infinite observations.
  if (exponent === 1024) return Number.MAX_VALUE;
  const whole = Math.floor(exponent);
  return (finestBounds[(exponent - whole) * 256] ?? 2 ** (exponent - whole)) * 2 ** whole;
}

type Side = 'positive' | 'negative';

function sideBucket(histogram: Histogram, side: Side, position: number): Bucket {
  const { schema, bounds } = histogram;
  const index = histogram[side].indexes[position]!;
  const count = histogram[side].counts[position]!;
  if (bounds) return { lower: bounds[index - 1] ?? -Infinity, upper: bounds[index] ?? Infinity, count };
  const inner = exponentialBound(index - 1, schema);
  const outer = exponentialBound(index, schema);
  return side === 'positive' ? { lower: inner, upper: outer, count } : { lower: -outer, upper: -inner, count };
}

/** The buckets of one side, in the order of their indexes. */
export const sideBuckets = (histogram: Histogram, side: Side): Bucket[] =>
  histogram[side].indexes.map((_, position) => sideBucket(histogram, side, position));

/** The place of the first positive bucket in `bucketsOf`. */
const firstPositive = ({ negative, zeroCount }: Histogram): number => negative.counts.length + (zeroCount > 0 ? 1 : 0);

/** The length of `bucketsOf`. */
export const bucketCount = (histogram: Histogram): number =>
  firstPositive(histogram) + histogram.positive.counts.length;

/** The count of a bucket of `bucketsOf`. It costs far less than the bounds. */
export function countAt(histogram: Histogram, place: number): number {
  const { counts } = histogram.negative;
  if (place < counts.length) return counts[counts.length - 1 - place]!;
  const position = place - firstPositive(histogram);
  return position < 0 ? histogram.zeroCount : histogram.positive.counts[position]!;
}

/** A bucket of `bucketsOf`. */
export function bucketAt(histogram: Histogram, place: number): Bucket {
  const { zeroThreshold: edge, zeroCount, negative } = histogram;
  if (place < negative.counts.length) {
    const bucket = sideBucket(histogram, 'negative', negative.counts.length - 1 - place);
    return bucket.upper > -edge ? { ...bucket, upper: -edge } : bucket;
  }
  const position = place - firstPositive(histogram);
  if (position < 0) return { lower: -edge, upper: edge, count: zeroCount };
  const bucket = sideBucket(histogram, 'positive', position);
  return bucket.lower > 0 && bucket.lower < edge ? { ...bucket, lower: edge } : bucket;
}

/** All buckets in ascending order. The zero bucket is included if it has observations, and no other one overlaps it. */
export const bucketsOf = (histogram: Histogram): Bucket[] =>
  Array.from({ length: bucketCount(histogram) }, (_, place) => bucketAt(histogram, place));

/** Returns the buckets without the empty ones. */
export function compact(buckets: Buckets): Buckets {
  const { indexes, counts } = buckets;
  if (!counts.includes(0)) return buckets;
  return { indexes: indexes.filter((_, i) => counts[i] !== 0), counts: counts.filter((count) => count !== 0) };
}

/** Whether two lists have the same numbers. NaN equals NaN. */
export function sameNumbers(a: readonly number[] | undefined, b: readonly number[] | undefined): boolean {
  if (a === b) return true;
  return a !== undefined && a.length === b?.length && a.every((value, i) => Object.is(value, b[i]));
}

/** Whether two histograms have the same layout and the same counts. Hints and empty buckets don't matter. */
export function equalHistograms(a: Histogram, b: Histogram): boolean {
  const totals = (h: Histogram) => [h.schema, h.count, h.sum, h.zeroThreshold, h.zeroCount];
  const sameBuckets = (x: Buckets, y: Buckets) => sameNumbers(x.indexes, y.indexes) && sameNumbers(x.counts, y.counts);
  return (
    sameNumbers(totals(a), totals(b)) &&
    sameNumbers(a.bounds, b.bounds) &&
    sameBuckets(compact(a.positive), compact(b.positive)) &&
    sameBuckets(compact(a.negative), compact(b.negative))
  );
}

/** The size of a histogram without its buckets. */
export const histogramOverhead = 32;

/** The size of a histogram for the limit on samples, in units of 8 bytes. */
export const histogramSize = ({ positive, negative }: Histogram): number =>
  histogramOverhead + positive.counts.length + negative.counts.length;

/** Writes a histogram as a label's value, as in `{count:3, sum:4, (0.5,1]:1, (1,2]:2}`. */
export function formatHistogram(histogram: Histogram): string {
  // Unlike in the API's answers, a bucket keeps its bounds where the zero bucket overlaps it.
  const zero = { lower: -histogram.zeroThreshold, upper: histogram.zeroThreshold, count: histogram.zeroCount };
  const all = [...sideBuckets(histogram, 'negative').reverse(), zero, ...sideBuckets(histogram, 'positive')];
  const buckets = all.flatMap(({ lower, upper, count }) => {
    const open = (histogram.bounds ? lower === -Infinity : lower <= 0) ? '[' : '(';
    const close = histogram.bounds || upper >= 0 ? ']' : ')';
    return count === 0
      ? []
      : [`, ${open}${formatGeneral(lower)},${formatGeneral(upper)}${close}:${formatGeneral(count)}`];
  });
  return `{count:${formatGeneral(histogram.count)}, sum:${formatGeneral(histogram.sum)}${buckets.join('')}}`;
}
