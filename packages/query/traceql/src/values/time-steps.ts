/**
 * The time range of a metrics query, in nanoseconds since 1970. Without a step, the answer has one sample for the whole
 * range.
 */
export interface MetricsRange {
  readonly startNs: bigint;
  readonly endNs: bigint;
  readonly stepNs?: bigint;
}

/**
 * The times of the samples. Each sample includes the spans that start after the previous sample, up to its own time.
 */
export interface TimeSteps {
  readonly first: bigint;
  readonly stepNs: bigint;
  readonly count: number;
}

/**
 * Samples are at multiples of the step, from the last one before the start to the first one after the end, so that the
 * answer covers whole steps. Queries with overlapping times therefore have equal samples.
 */
export function timeSteps({ startNs, endNs, stepNs }: MetricsRange): TimeSteps {
  if (stepNs === undefined) return { first: endNs, stepNs: endNs - startNs, count: 1 };
  const [first, last] = [floorTo(startNs, stepNs), -floorTo(-endNs, stepNs)];
  return { first, stepNs, count: Number((last - first) / stepNs) + 1 };
}

/** The number of the step that contains a time, or undefined if it is outside. */
export function stepOf({ first, stepNs, count }: TimeSteps, timeNs: bigint): number | undefined {
  const step = Number(-floorTo(first - timeNs, stepNs) / stepNs);
  return step >= 0 && step < count ? step : undefined;
}

const floorTo = (value: bigint, unit: bigint): bigint => value - (((value % unit) + unit) % unit);
