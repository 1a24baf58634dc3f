// The functions over a window that need each of its samples.

/** The φ-quantile of sorted values, interpolated between the two nearest. */
export function quantileOfSorted(quantile: number, sorted: Float64Array): number {
  if (quantile > 1) return Infinity;
  const rank = quantile * (sorted.length - 1);
  const lower = Math.floor(rank);
  const weight = rank - lower;
  return sorted[lower]! * (1 - weight) + sorted[Math.min(lower + 1, sorted.length - 1)]! * weight;
}

/** The increase of a counter per second. A value below the previous one means that the counter began again at 0. */
export function counterRate(values: Float64Array, rangeSeconds: number): number {
  let increase = values.at(-1)! - values[0]!;
  for (let i = 1; i < values.length; i++) if (values[i]! < values[i - 1]!) increase += values[i - 1]!;
  return increase / rangeSeconds;
}
