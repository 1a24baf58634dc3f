// Statistics of the floats `values[from]` to `values[to - 1]`. Sums are compensated (Kahan and Neumaier).

/** Returns what was lost by rounding when `a + b` gave `sum`. */
export function roundingError(a: number, b: number, sum: number): number {
  if (!Number.isFinite(sum)) return 0;
  return Math.abs(a) >= Math.abs(b) ? a - sum + b : b - sum + a;
}

/** A sum that keeps its rounding errors and adds them at the end. */
export class CompensatedSum {
  #sum = 0;
  #error = 0;

  add(value: number): void {
    const sum = this.#sum + value;
    this.#error += roundingError(this.#sum, value, sum);
    this.#sum = sum;
  }

  get value(): number {
    return this.#sum + this.#error;
  }
}

/** A function of at least one float. */
export type Statistic = (values: Float64Array, from: number, to: number) => number;

/** The compensated sum. */
export function sumOf(values: Float64Array, from: number, to: number): number {
  let sum = 0;
  let error = 0;
  for (let i = from; i < to; i++) {
    const next = sum + values[i]!;
    error += roundingError(sum, values[i]!, next);
    sum = next;
  }
  return sum + error;
}

/** The mean. It is finite for finite values, even if their sum overflows. */
function meanOf(values: Float64Array, from: number, to: number): number {
  const count = to - from;
  const sum = sumOf(values, from, to);
  if (Number.isFinite(sum)) return sum / count;
  // Division by a power of two is exact.
  const scale = 2 ** Math.ceil(Math.log2(count));
  const scaled = values.subarray(from, to).map((value) => value / scale);
  return (sumOf(scaled, 0, count) / count) * scale;
}

/** The least value. It is NaN only if all values are. */
function minOf(values: Float64Array, from: number, to: number): number {
  let least = values[from]!;
  for (let i = from + 1; i < to; i++) if (values[i]! < least || Number.isNaN(least)) least = values[i]!;
  return least;
}

/** The greatest value. It is NaN only if all values are. */
function maxOf(values: Float64Array, from: number, to: number): number {
  let greatest = values[from]!;
  for (let i = from + 1; i < to; i++) if (values[i]! > greatest || Number.isNaN(greatest)) greatest = values[i]!;
  return greatest;
}

/** The population variance, by Welford's method. */
function varianceOf(values: Float64Array, from: number, to: number): number {
  const mean = new CompensatedSum();
  const squares = new CompensatedSum();
  for (let i = from; i < to; i++) {
    const deviation = values[i]! - mean.value;
    mean.add(deviation / (i - from + 1));
    squares.add(deviation * (values[i]! - mean.value));
  }
  return squares.value / (to - from);
}

const stddev: Statistic = (values, from, to) => Math.sqrt(varianceOf(values, from, to));

/** By the names of their aggregations. */
export const statistics = { sum: sumOf, avg: meanOf, min: minOf, max: maxOf, stdvar: varianceOf, stddev };

/** Returns the result for a quantile that isn't between 0 and 1, and `undefined` for any other. */
export function quantileOutOfRange(quantile: number): number | undefined {
  if (quantile >= 0 && quantile <= 1) return undefined;
  return quantile * Infinity;
}

/** A quantile, interpolated between the two nearest values. NaN counts as the least value. */
export function quantileOf(quantile: number, values: Float64Array, from: number, to: number): number {
  const fixed = quantileOutOfRange(quantile);
  if (fixed !== undefined) return fixed;
  const sorted = values.slice(from, to).sort();
  // `sort` puts NaN last.
  let nans = 0;
  while (nans < sorted.length && Number.isNaN(sorted[sorted.length - 1 - nans])) nans++;
  const rank = quantile * (sorted.length - 1);
  const lower = Math.floor(rank);
  if (lower < nans) return NaN;
  const upper = Math.min(lower + 1, sorted.length - 1);
  const weight = rank - lower;
  // An infinite neighbour times 0 would be NaN.
  if (weight === 0) return sorted[lower - nans]!;
  return sorted[lower - nans]! * (1 - weight) + sorted[upper - nans]! * weight;
}
