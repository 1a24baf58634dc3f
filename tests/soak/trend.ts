/** The development of a value over time. */
export interface Trend {
  /** The median after the warm-up. */
  readonly level: number;
  /** How much the value grew after the warm-up, according to the median slope between all pairs of times. */
  readonly growth: number;
  /** Whether the growth is significant and exceeds the limit. */
  readonly isGrowing: boolean;
}

export interface TrendOptions {
  /** Growth up to this share of the level doesn't count. */
  readonly shareMax: number;
  /** Growth up to this amount doesn't count either: a small value may double without any harm. In the unit of the value. */
  readonly amountMax: number;
}

/** The medians of this many parts of the time are compared, so that outliers and similar neighbours don't matter. */
const stretches = 12;

/** In a hundred series without a trend, the Mann-Kendall statistic exceeds this once. */
const significant = 2.33;

/**
 * Decides whether a value levels off. The Mann-Kendall test says whether it grows at all, and the Theil-Sen slope by
 * how much. Both are based on medians and signs, so single outliers change nothing.
 * @param warmUpShare the share of the time in which caches fill and everything happens for the first time
 */
export function trendOf(values: readonly number[], { shareMax, amountMax }: TrendOptions, warmUpShare = 1 / 3): Trend {
  const medians = mediansOf(values.slice(Math.floor(values.length * warmUpShare)));
  const slopes: number[] = [];
  let sign = 0;
  for (const [i, early] of medians.entries()) {
    for (const [j, late] of medians.slice(i + 1).entries()) {
      slopes.push((late - early) / (j + 1));
      sign += Math.sign(late - early);
    }
  }
  const n = medians.length;
  const deviation = Math.sqrt((n * (n - 1) * (2 * n + 5)) / 18);
  const level = median(medians);
  const growth = n < 2 ? 0 : median(slopes) * (n - 1);
  const isLarge = growth > Math.max(amountMax, level * shareMax);
  return { level, growth, isGrowing: isLarge && (sign - 1) / deviation > significant };
}

function mediansOf(values: readonly number[]): number[] {
  const count = Math.min(stretches, values.length);
  const at = (stretch: number) => Math.floor((stretch * values.length) / count);
  return Array.from({ length: count }, (_, i) => median(values.slice(at(i), at(i + 1))));
}

/** NaN for an empty list. */
export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  return sorted.length % 2 === 1 ? sorted[middle]! : (sorted[middle - 1]! + sorted[middle]!) / 2;
}
