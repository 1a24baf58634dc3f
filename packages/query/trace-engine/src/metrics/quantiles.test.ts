import { expect, it } from '@jest/globals';
import { seededRandom } from '@signaldb/traceql/reference';
import { Distributions, exactMax } from './quantiles.ts';

const random = seededRandom(1);
const fractions = [0, 0.01, 0.5, 0.99, 1];

/** The quantiles of values that are added in parts of a size, every second one through another object. */
function quantilesOf(values: Float64Array, partSize: number): number[] {
  const all = new Distributions();
  for (let from = 0, part = 0; from < values.length; from += partSize, part++) {
    const own = values.slice(from, from + partSize);
    if (part % 2 === 0) all.add(new Uint32Array(own.length).fill(7), own, 8);
    else {
      const other = new Distributions();
      other.add(new Uint32Array(own.length), own, 1);
      all.merge(7, other, 0);
    }
  }
  return fractions.map((q) => all.quantile(7, q));
}

const kinds: [string, () => number][] = [
  ['durations', () => random(1e9) * random(50)],
  ['negative numbers and fractions', () => (random(1e6) - 7e5) / 1e3],
  ['numbers of all sizes', () => (random(2) === 0 ? 1 : -1) * 10 ** (random(600) - 300)],
  ['infinite numbers and zeros', () => [0, -0, 1, Infinity, -Infinity][random(5)]!],
  ['equal numbers', () => 503],
];

it.each(kinds)('finds the same quantiles of %s, however they are divided', (_, next) => {
  for (const length of [1, exactMax, exactMax + 1, 5000]) {
    const values = Float64Array.from({ length }, next);
    const sorted = values.toSorted();
    const exact = fractions.map((q) => sorted[Math.max(0, Math.ceil(q * length) - 1)]! + 0);
    const found = quantilesOf(values, length);
    for (const partSize of [7, 999, 2000]) expect(quantilesOf(values.toReversed(), partSize)).toEqual(found);
    if (length <= exactMax) expect(found).toEqual(exact);
    for (const [i, value] of found.entries()) {
      expect(values.includes(value)).toBe(true);
      if (value !== exact[i]) expect((exact[i]! - value) / Math.abs(exact[i]!)).toBeLessThan(0.008);
    }
  }
});

it('merges parts when they take much memory', () => {
  const all = new Distributions();
  for (let i = 0; i < 90_000; i++) all.add(Uint32Array.of(0), Float64Array.of(i % 100), 1);
  expect(all.bytes).toBeLessThan(4 << 20);
  expect(fractions.map((q) => all.quantile(0, q))).toEqual([0, 0, 49, 98, 99]);
});
