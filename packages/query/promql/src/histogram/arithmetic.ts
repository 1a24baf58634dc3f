// Arithmetic on histograms, bucket by bucket. Results have no empty buckets.
import { BucketsBuilder } from './buckets-builder.ts';
import { type Buckets, type Histogram, histogramOf, noBuckets, type ResetHint } from './histogram.ts';
import { align, haveSameLayout } from './layout.ts';

const builder = new BucketsBuilder();

function scaledBuckets(buckets: Buckets, factor: number, divisor: number): Buckets {
  const { indexes, counts } = buckets;
  for (let i = 0; i < indexes.length; i++) builder.add(indexes[i]!, (counts[i]! * factor) / divisor);
  return builder.take(buckets);
}

function scaled(histogram: Histogram, factor: number, divisor: number): Histogram {
  return histogramOf({
    schema: histogram.schema,
    bounds: histogram.bounds,
    hint: factor < 0 || divisor < 0 ? 'gauge' : histogram.hint,
    count: (histogram.count * factor) / divisor,
    sum: (histogram.sum * factor) / divisor,
    zeroThreshold: histogram.zeroThreshold,
    zeroCount: histogram.bounds ? 0 : (histogram.zeroCount * factor) / divisor,
    positive: divisor === 0 ? noBuckets : scaledBuckets(histogram.positive, factor, divisor),
    negative: divisor === 0 ? noBuckets : scaledBuckets(histogram.negative, factor, divisor),
  });
}

/** Multiplies all counts and the sum. A negative factor gives a gauge. */
export const multiply = (histogram: Histogram, factor: number): Histogram => scaled(histogram, factor, 1);

/** Divides all counts and the sum. Division by zero removes all buckets except the zero bucket. */
export const divide = (histogram: Histogram, divisor: number): Histogram => scaled(histogram, 1, divisor);

function signedBuckets(left: Buckets, sign: number, { indexes, counts }: Buckets): Buckets {
  let j = 0;
  for (let i = 0; i < left.indexes.length; i++) {
    const index = left.indexes[i]!;
    for (; j < indexes.length && indexes[j]! < index; j++) builder.add(indexes[j]!, sign * counts[j]!);
    const isInBoth = j < indexes.length && indexes[j] === index;
    builder.add(index, left.counts[i]! + (isInBoth ? sign * counts[j++]! : 0));
  }
  for (; j < indexes.length; j++) builder.add(indexes[j]!, sign * counts[j]!);
  return builder.take(left);
}

/** The hint of a sum. */
export function commonHint(a: ResetHint, b: ResetHint): ResetHint {
  if (a === 'gauge' || b === 'gauge') return 'gauge';
  return a === b ? a : 'unknown';
}

/** Adds a histogram to a compatible one, or subtracts it if the sign is -1. */
export function addSigned(
  left: Histogram,
  sign: 1 | -1,
  right: Histogram,
  hint: ResetHint = commonHint(left.hint, right.hint),
): Histogram {
  if (!haveSameLayout(left, right)) [left, right] = align([left, right]) as [Histogram, Histogram];
  return histogramOf({
    schema: left.schema,
    bounds: left.bounds,
    hint,
    count: left.count + sign * right.count,
    sum: left.sum + sign * right.sum,
    zeroThreshold: left.zeroThreshold,
    zeroCount: left.zeroCount + sign * right.zeroCount,
    positive: signedBuckets(left.positive, sign, right.positive),
    negative: signedBuckets(left.negative, sign, right.negative),
  });
}

/** Whether some histograms follow a counter reset and others don't, so that their sum is no valid counter. */
export const haveConflictingHints = (hints: readonly ResetHint[]): boolean =>
  hints.includes('reset') && hints.includes('not_reset');

/** The sum of two compatible histograms. */
export const add = (left: Histogram, right: Histogram): Histogram => addSigned(left, 1, right);

/** The difference of two compatible histograms, which is a gauge. */
export const subtract = (left: Histogram, right: Histogram): Histogram => addSigned(left, -1, right, 'gauge');
