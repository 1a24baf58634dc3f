/** A range of times in nanoseconds since 1970, including both ends. An absent end means that the range is open. */
export interface TimeRange {
  readonly min?: bigint | undefined;
  readonly max?: bigint | undefined;
}

export const allTime: TimeRange = {};

/** Whether two ranges overlap. */
export function overlaps(a: TimeRange, b: TimeRange): boolean {
  return (
    (a.min === undefined || b.max === undefined || a.min <= b.max) &&
    (a.max === undefined || b.min === undefined || a.max >= b.min)
  );
}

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

// Math.min and Math.max don't accept bigints.
function earlier(a: bigint, b: bigint): bigint {
  return [a, b].sort(compare)[0]!;
}

function later(a: bigint, b: bigint): bigint {
  return [a, b].sort(compare)[1]!;
}

function compare(a: bigint, b: bigint): number {
  return a < b ? -1 : 1;
}

/** The limits of signed 64-bit integers, in which times are stored. */
const [earliest, latest] = [-(2n ** 63n), 2n ** 63n - 1n];

/** The range, extended at both ends. An end that exceeds the range of stored times becomes open. */
export function widen({ min, max }: TimeRange, byNs: bigint): TimeRange {
  return {
    min: min === undefined || min - byNs < earliest ? undefined : min - byNs,
    max: max === undefined || max + byNs > latest ? undefined : max + byNs,
  };
}

export const nsPerMs = 1_000_000n;
