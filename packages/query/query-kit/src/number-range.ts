import type { Values } from '@signaldb/columns';

type Ordering = '=' | '<' | '<=' | '>' | '>=';

const [longMin, longMax] = [-(2n ** 63n), 2n ** 63n - 1n];

/** The range of 64-bit integers, inclusive, for which a comparison with a number is true; undefined if it is empty. */
export function longRange(operator: Ordering, bound: bigint | number): { min: bigint; max: bigint } | undefined {
  if (typeof bound === 'number' && Number.isNaN(bound)) return undefined;
  const isWhole = typeof bound === 'bigint' || Number.isInteger(bound);
  if (operator === '=' && !isWhole) return undefined;
  const [below, above] = wholeNumbersAround(bound);
  const range = {
    min: operator === '>' ? (isWhole ? below + 1n : above) : operator === '>=' || operator === '=' ? above : longMin,
    max: operator === '<' ? (isWhole ? above - 1n : below) : operator === '<=' || operator === '=' ? below : longMax,
  };
  const min = range.min < longMin ? longMin : range.min;
  const max = range.max > longMax ? longMax : range.max;
  return min > max ? undefined : { min, max };
}

/** The greatest integer that isn't above a number, and the smallest that isn't below it. */
function wholeNumbersAround(bound: bigint | number): [bigint, bigint] {
  if (typeof bound === 'bigint') return [bound, bound];
  if (!Number.isFinite(bound)) return bound > 0 ? [longMax + 1n, longMax + 1n] : [longMin - 1n, longMin - 1n];
  return [BigInt(Math.floor(bound)), BigInt(Math.ceil(bound))];
}

/**
 * Marks the values from `min` to `max` with 1. Returns whether there are any. It compares 32-bit words, which is much
 * faster than BigInts.
 */
export function markLongs(
  { count, words }: Extract<Values, { kind: 'long' }>,
  { min, max }: { readonly min: bigint; readonly max: bigint },
  hits: Uint8Array,
): boolean {
  return markBetween(words, count, Float64Array.of(...wordsOf(min), ...wordsOf(max)), hits);
}

/** Has no branches. A difference may be rounded, but keeps its sign. */
function markBetween(words: Int32Array, count: number, bounds: Float64Array, hits: Uint8Array): boolean {
  const minHigh = bounds[0]!;
  const minLow = bounds[1]!;
  const maxHigh = bounds[2]!;
  const maxLow = bounds[3]!;
  let any = 0;
  for (let value = 1; value <= count; value++) {
    const high = words[2 * value + 1]!;
    const low = words[2 * value]! >>> 0;
    const hit =
      +((high - minHigh) * 2 ** 32 + (low - minLow) >= 0) & +((high - maxHigh) * 2 ** 32 + (low - maxLow) <= 0);
    hits[value]! |= hit;
    any |= hit;
  }
  return any === 1;
}

/** The signed upper word and the unsigned lower word of a 64-bit integer. */
const wordsOf = (value: bigint): [number, number] => [
  Number(BigInt.asIntN(32, value >> 32n)),
  Number(BigInt.asUintN(32, value)),
];

/** Marks the values for which a comparison with a number is true. It is never true for NaN. */
export function markDoubles(
  { count, doubles }: Extract<Values, { kind: 'double' }>,
  operator: Ordering,
  bound: bigint | number,
  hits: Uint8Array,
): boolean {
  let any = false;
  const passes = doubleTest(operator, bound);
  for (let value = 1; value <= count; value++) {
    if (!passes(doubles[value]!)) continue;
    hits[value] = 1;
    any = true;
  }
  return any;
}

function doubleTest(operator: Ordering, bound: bigint | number): (value: number) => boolean {
  const near = Number(bound);
  // JavaScript compares a double with a BigInt exactly. If the bound can be represented as a double, comparing doubles
  // is faster.
  const exact = typeof bound === 'number' || BigInt(near) === bound ? near : bound;
  switch (operator) {
    case '=':
      // biome-ignore lint/suspicious/noDoubleEquals: only == compares a number with a BigInt by value.
      return (value) => value == exact;
    case '<':
      return (value) => value < exact;
    case '<=':
      return (value) => value <= exact;
    case '>':
      return (value) => value > exact;
    case '>=':
      return (value) => value >= exact;
  }
}
