// The functions over a window that need each of its samples.

/** The samples of a counter in a window. */
export interface CounterWindow {
  /** Oldest first. */
  readonly values: ArrayLike<number>;
  /** The seconds from the first and from the last sample to the end of the window. */
  readonly firstAge: number;
  readonly lastAge: number;
  readonly rangeSeconds: number;
}

/**
 * The increase of a counter per second. A value below the previous one means that the counter began again at 0. As in
 * Prometheus, the increase is extended to the ends of the window, but by half an interval only where samples are missing.
 * After that, the start is limited to the time at which the counter was 0.
 */
export function counterRate({ values, firstAge, lastAge, rangeSeconds }: CounterWindow): number {
  const first = values[0]!;
  let increase = values[values.length - 1]! - first;
  for (let i = 1; i < values.length; i++) if (values[i]! < values[i - 1]!) increase += values[i - 1]!;
  const sampled = firstAge - lastAge;
  if (values.length < 2) return 0;
  if (sampled === 0) return increase / rangeSeconds;
  const interval = sampled / (values.length - 1);
  const extension = (gap: number) => (gap < interval * 1.1 ? gap : interval / 2);
  const sinceZero = increase > 0 && first >= 0 ? sampled * (first / increase) : Infinity;
  const extended = sampled + Math.min(extension(rangeSeconds - firstAge), sinceZero) + extension(lastAge);
  return (increase * (extended / sampled)) / rangeSeconds;
}
