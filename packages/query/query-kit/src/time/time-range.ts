/** A range of Unix times in nanoseconds, including both ends. An absent end means that the range is open. */
export interface TimeRange {
  readonly min?: bigint | undefined;
  readonly max?: bigint | undefined;
}

/** A `TimeRange` that has both ends. */
export type BoundedRange = Readonly<Record<keyof TimeRange, bigint>>;

export const allTime: TimeRange = {};
export const nsPerMs = 1_000_000n;
export const nsPerSecond = 1_000_000_000n;
/** The limits of signed 64-bit integers, in which times are stored. */
export const [earliest, latest] = [-(2n ** 63n), 2n ** 63n - 1n];
/** The most steps of a range query, as in Prometheus and Loki. */
export const stepsMax = 11_000;

// Math.min and Math.max don't accept bigints.
const earlier = (a: bigint, b: bigint): bigint => (a < b ? a : b);
const later = (a: bigint, b: bigint): bigint => (a < b ? b : a);

/** Whether two ranges overlap. */
export function overlaps(a: TimeRange, b: TimeRange): boolean {
  return (
    (a.min === undefined || b.max === undefined || a.min <= b.max) &&
    (a.max === undefined || b.min === undefined || a.max >= b.min)
  );
}

/** Whether all times of `inner` are in `outer`. */
export const isWithin = (inner: BoundedRange, { min = earliest, max = latest }: TimeRange): boolean =>
  inner.min >= min && inner.max <= max;

/** The smallest range that contains both. */
export function hull(a: TimeRange, b: TimeRange): TimeRange {
  const min = a.min === undefined || b.min === undefined ? undefined : earlier(a.min, b.min);
  const max = a.max === undefined || b.max === undefined ? undefined : later(a.max, b.max);
  return { min, max };
}

/** The part that two ranges have in common. */
export function intersection(a: TimeRange, b: TimeRange): TimeRange {
  const min = a.min === undefined || b.min === undefined ? (a.min ?? b.min) : later(a.min, b.min);
  const max = a.max === undefined || b.max === undefined ? (a.max ?? b.max) : earlier(a.max, b.max);
  return { min, max };
}

/** The range, extended at both ends. An end that exceeds the range of stored times becomes open. */
export function widen({ min, max }: TimeRange, byNs: bigint): TimeRange {
  return {
    min: min === undefined || min - byNs < earliest ? undefined : min - byNs,
    max: max === undefined || max + byNs > latest ? undefined : max + byNs,
  };
}
