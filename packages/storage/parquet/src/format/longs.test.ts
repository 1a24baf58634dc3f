import { describe, expect, it } from '@jest/globals';
import { isLess, longAt, orderKeys } from './longs.ts';

const [min, max] = [-(2n ** 63n), 2n ** 63n - 1n];
const now = 1_766_000_000_000_000_000n;
const pairsOf = (values: readonly bigint[]): Int32Array => new Int32Array(BigInt64Array.from(values).buffer);
const sign = (difference: number | bigint): number => (difference < 0 ? -1 : difference > 0 ? 1 : 0);

describe('64-bit integers in halves', () => {
  it.each<[string, bigint[]]>([
    ['close together', [now, now + 1n, now - 1n, now, now + 2n ** 32n]],
    ['far from the first one', [1n, now, now + 1n, now + 2n, now - 1n, now]],
    ['at the ends of their range', [min, max, min + 1n, max - 1n, 0n, -1n, 1n, 2n ** 32n, 2n ** 32n - 1n]],
  ])('compare exactly: %s', (_, values) => {
    const pairs = pairsOf(values);
    const keys = orderKeys(pairs, values.length);
    values.forEach((a, i) => {
      expect(longAt(pairs, i)).toBe(a);
      values.forEach((b, k) => {
        expect(isLess(pairs, i, k)).toBe(a < b);
        expect(sign(keys[i]! - keys[k]!)).toBe(sign(a - b));
      });
    });
  });
});
