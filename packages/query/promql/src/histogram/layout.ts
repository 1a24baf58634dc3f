// Histograms are compared and combined in a common layout: the coarsest schema, the widest zero bucket, and the custom
// bounds that all of them have.
import { type Buckets, exponentialBound, type Histogram, sameNumbers } from './histogram.ts';

/** What decides the bounds of a histogram's buckets. */
export type Layout = Pick<Histogram, 'schema' | 'bounds' | 'zeroThreshold'>;

export const haveSameLayout = (a: Layout, b: Layout): boolean =>
  a.schema === b.schema && a.zeroThreshold === b.zeroThreshold && sameNumbers(a.bounds, b.bounds);

/** Whether the histograms all have exponential buckets, or all have custom ones. Others can't be combined. */
export const areCompatible = (histograms: readonly Layout[]): boolean =>
  histograms.every(({ bounds }) => !bounds === !histograms[0]!.bounds);

/** Whether compatible histograms lose custom bounds when they are combined. */
export const haveDifferentBounds = (histograms: readonly Layout[]): boolean =>
  histograms.some(({ bounds }) => !sameNumbers(bounds, histograms[0]!.bounds));

/** Moves each bucket to another index, and adds up those that meet. `target` must keep the order. */
export function regroup({ indexes, counts }: Buckets, target: (index: number) => number): Buckets {
  const merged = { indexes: [] as number[], counts: [] as number[] };
  for (const [i, index] of indexes.map(target).entries()) {
    if (index === merged.indexes.at(-1)) merged.counts[merged.counts.length - 1]! += counts[i]!;
    else {
      merged.indexes.push(index);
      merged.counts.push(counts[i]!);
    }
  }
  return merged;
}

function withSchema(histogram: Histogram, schema: number): Histogram {
  if (schema === histogram.schema) return histogram;
  const target = (index: number) => ((index - 1) >> (histogram.schema - schema)) + 1;
  const { positive, negative } = histogram;
  return { ...histogram, schema, positive: regroup(positive, target), negative: regroup(negative, target) };
}

function withBounds(histogram: Histogram, bounds: readonly number[]): Histogram {
  let next = 0;
  const positive = regroup(histogram.positive, (index) => {
    const upper = histogram.bounds![index] ?? Infinity;
    while (next < bounds.length && bounds[next]! < upper) next++;
    return next;
  });
  return { ...histogram, bounds, positive };
}

/** The least threshold from `threshold` on that doesn't divide a bucket with observations. */
function thresholdBetweenBuckets(histogram: Histogram, threshold: number): number {
  if (threshold === histogram.zeroThreshold) return threshold;
  for (const { indexes, counts } of [histogram.positive, histogram.negative]) {
    for (const [i, index] of indexes.entries()) {
      if (exponentialBound(index - 1, histogram.schema) >= threshold) break;
      if (counts[i] !== 0) threshold = Math.max(threshold, exponentialBound(index, histogram.schema));
    }
  }
  return threshold;
}

function withZeroThreshold(histogram: Histogram, zeroThreshold: number): Histogram {
  if (zeroThreshold === histogram.zeroThreshold) return histogram;
  let { zeroCount } = histogram;
  const outside = ({ indexes, counts }: Buckets): Buckets => {
    let i = 0;
    while (i < indexes.length && exponentialBound(indexes[i]! - 1, histogram.schema) < zeroThreshold)
      zeroCount += counts[i++]!;
    return { indexes: indexes.slice(i), counts: counts.slice(i) };
  };
  const positive = outside(histogram.positive);
  const negative = outside(histogram.negative);
  return { ...histogram, zeroThreshold, zeroCount, positive, negative };
}

/** Converts compatible histograms to their common layout. */
export function align(histograms: readonly Histogram[]): readonly Histogram[] {
  const first = histograms[0]!;
  if (first.bounds) {
    if (!haveDifferentBounds(histograms)) return histograms;
    const shared = histograms.reduce((all, { bounds }) => {
      const own = new Set(bounds);
      return all.filter((bound) => own.has(bound));
    }, first.bounds);
    return histograms.map((histogram) => withBounds(histogram, shared));
  }
  if (histograms.every((h) => h.schema === first.schema && h.zeroThreshold === first.zeroThreshold)) return histograms;
  const schema = histograms.reduce((least, h) => Math.min(least, h.schema), first.schema);
  let threshold = histograms.reduce((greatest, h) => Math.max(greatest, h.zeroThreshold), 0);
  for (let previous = -1; previous < threshold;) {
    previous = threshold;
    for (const histogram of histograms) threshold = thresholdBetweenBuckets(histogram, threshold);
  }
  return histograms.map((histogram) => withSchema(withZeroThreshold(histogram, threshold), schema));
}

function hasDecreased(before: Buckets, after: Buckets): boolean {
  if (before.indexes === after.indexes) {
    const { counts } = before;
    for (let i = 0, later = after.counts; i < counts.length; i++) if (later[i]! < counts[i]!) return true;
    return false;
  }
  let j = 0;
  for (let i = 0; i < before.indexes.length; i++) {
    const index = before.indexes[i]!;
    while (j < after.indexes.length && after.indexes[j]! < index) j++;
    if ((after.indexes[j] === index ? after.counts[j]! : 0) < before.counts[i]!) return true;
  }
  return false;
}

const hasFewer = (before: Histogram, after: Histogram): boolean =>
  after.zeroCount < before.zeroCount ||
  hasDecreased(before.positive, after.positive) ||
  hasDecreased(before.negative, after.negative);

/** Whether a counter was reset between two samples: a count decreased, or the layout became finer. */
export function isReset(previous: Histogram, current: Histogram): boolean {
  if (current.hint === 'reset' || current.hint === 'not_reset') return current.hint === 'reset';
  if (current.count < previous.count || !current.bounds !== !previous.bounds) return true;
  if (haveSameLayout(previous, current)) return hasFewer(previous, current);
  const [before, after] = align([previous, current]) as [Histogram, Histogram];
  return after.schema !== current.schema || after.zeroThreshold !== current.zeroThreshold || hasFewer(before, after);
}
