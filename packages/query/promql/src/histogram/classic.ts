// Estimates from a classic histogram, which is one series of floats for each bucket.
import { quantileOutOfRange } from '../statistics.ts';

/** The buckets of a classic histogram at one time. The arrays may be longer than `length`. */
export interface ClassicBuckets {
  /** Distinct and ascending. */
  readonly bounds: Float64Array;
  /** Cumulative. */
  readonly counts: Float64Array;
  length: number;
}

/** Neighbouring counts that differ by less than this share of their sum differ only by rounding. */
const tolerance = 1e-12;

/** Raises each count that is less than the one before it. Reports each bucket that differs by more than rounding. */
export function makeMonotonic(
  { bounds, counts, length }: ClassicBuckets,
  onRaised: (bound: number, difference: number) => void,
): void {
  let previous = counts[0]!;
  for (let i = 1; i < length; i++) {
    const count = counts[i]!;
    const isRounding = Math.abs(count - previous) < tolerance * (Math.abs(count) + Math.abs(previous));
    if (isRounding || count < previous) counts[i] = previous;
    else previous = count;
    if (count < previous && !isRounding) onRaised(bounds[i]!, previous - count);
  }
}

/** Estimates a quantile from monotonic buckets. A first bucket with a positive bound begins at zero. */
export function classicQuantile(quantile: number, { bounds, counts, length }: ClassicBuckets): number {
  const fixed = quantileOutOfRange(quantile);
  if (fixed !== undefined) return fixed;
  const last = length - 1;
  if (last < 1 || bounds[last] !== Infinity || counts[last] === 0) return NaN;
  const rank = quantile * counts[last]!;
  let i = 0;
  while (i < last && !(counts[i]! >= rank)) i++;
  if (i === last) return bounds[last - 1]!;
  if (i === 0 && bounds[0]! <= 0) return bounds[0]!;
  const lower = i > 0 ? bounds[i - 1]! : 0;
  const before = i > 0 ? counts[i - 1]! : 0;
  return lower + (bounds[i]! - lower) * ((rank - before) / (counts[i]! - before));
}

/** Estimates the share of the observations between two values. */
export function classicFraction(from: number, to: number, { bounds, counts, length }: ClassicBuckets): number {
  const total = counts[length - 1]!;
  if (bounds[length - 1] !== Infinity || total === 0 || Number.isNaN(from) || Number.isNaN(to)) return NaN;
  if (from >= to) return 0;
  const rankOf = (value: number): number => {
    let lower = bounds[0]! > 0 ? 0 : -Infinity;
    let before = 0;
    for (let i = 0; i < length; i++) {
      const upper = bounds[i]!;
      if (lower >= value) return before;
      if (upper > value)
        return lower === -Infinity ? counts[i]! : before + ((counts[i]! - before) * (value - lower)) / (upper - lower);
      lower = upper;
      before = counts[i]!;
    }
    return total;
  };
  return (Math.min(rankOf(to), total) - Math.min(rankOf(from), total)) / total;
}
