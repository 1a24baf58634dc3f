// Columns of 64-bit integers, stored as pairs of 32-bit halves with the lower half first. They can be compared and read
// exactly.

/** Whether the value in row `a` is less than that in row `b`. */
export function isLess(pairs: Int32Array, a: number, b: number): boolean {
  const high = pairs[2 * a + 1]! - pairs[2 * b + 1]!;
  return high !== 0 ? high < 0 : pairs[2 * a]! >>> 0 < pairs[2 * b]! >>> 0;
}

/** The value in a row. */
export const longAt = (pairs: Int32Array, row: number): bigint =>
  (BigInt(pairs[2 * row + 1]!) << 32n) | BigInt(pairs[2 * row]! >>> 0);

/** Differences up to this value are exact in a double. */
const exactMax = 2 ** 53;

/**
 * Numbers that have the same order as the values. If all values are within 104 days (in nanoseconds) of the first one,
 * these are the exact differences; otherwise they are ranks.
 */
export function orderKeys(pairs: Int32Array, length: number): Float64Array {
  const base = length > 0 ? pairs[1]! : 0;
  const keys = new Float64Array(length);
  let isExact = true;
  for (let i = 0; i < length; i++) {
    const key = (pairs[2 * i + 1]! - base) * 4294967296 + (pairs[2 * i]! >>> 0);
    keys[i] = key;
    if (key > exactMax || key < -exactMax) isExact = false;
  }
  return isExact ? keys : ranks(pairs, length);
}

function ranks(pairs: Int32Array, length: number): Float64Array {
  const order = Int32Array.from({ length }, (_, i) => i).sort((a, b) =>
    isLess(pairs, a, b) ? -1 : isLess(pairs, b, a) ? 1 : 0,
  );
  const keys = new Float64Array(length);
  let rank = 0;
  for (let i = 1; i < length; i++) {
    if (isLess(pairs, order[i - 1]!, order[i]!)) rank++;
    keys[order[i]!] = rank;
  }
  return keys;
}
