/**
 * The `q`-quantile: the smallest value that is at least as large as a fraction `q` of the values. The engine's result
 * may differ by the fraction {@link quantileErrorMax}.
 */
export function quantile(values: readonly number[], q: number): number | undefined {
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.max(0, Math.ceil(q * sorted.length) - 1)];
}

/** The greatest relative error of a quantile. */
export const quantileErrorMax = 0.01;
