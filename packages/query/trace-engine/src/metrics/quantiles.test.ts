import { expect, it } from '@jest/globals';
import { seededRandom } from '@signaldb/traceql/reference';
import { exactMax, Quantiles, sharedMax } from './quantiles.ts';

it('counts numbers in buckets if there are very many, whether they are added or merged', () => {
  const numbers = Float64Array.from({ length: exactMax / 4 }, (_, i) => i % 1000);
  const other = new Quantiles();
  other.add(new Uint32Array(numbers.length), numbers);
  expect(other.bytes).toBeGreaterThanOrEqual(8 * numbers.length);
  for (const [parts, take] of [
    [exactMax, (all: Quantiles) => all.add(new Uint32Array(numbers.length).fill(7), numbers)],
    [sharedMax, (all: Quantiles) => all.merge(other, Int32Array.of(7))],
  ] as const) {
    for (const [more, median, greatest] of [
      [0, 499, 999],
      [1, 498, 996],
    ] as const) {
      const all = new Quantiles();
      for (let part = 0; part < parts / numbers.length + more; part++) take(all);
      const found: number[][] = [];
      all.read([0, 0.5, 1], (...one) => found.push(one));
      expect(found).toEqual([
        [7, 0, 0],
        [7, 1, median],
        [7, 2, greatest],
      ]);
    }
  }
});

it('finds the same quantiles whether numbers are added or merged, few or many', () => {
  const random = seededRandom(1);
  for (const lengths of [[10], [400], [10, 400], [400, 10, 0, 30]]) {
    const [added, merged] = [new Quantiles(), new Quantiles()];
    // The other object's cell 1 is left out.
    const newCells = Int32Array.of(3, -1, 0, 4);
    for (const length of [50, ...lengths]) {
      const cells = Uint32Array.from({ length }, () => random(4));
      const numbers = Float64Array.from({ length }, () => random(1000) - 500);
      const wanted = [...cells.keys()].filter((i) => newCells[cells[i]!]! >= 0);
      added.add(
        Uint32Array.from(wanted, (i) => newCells[cells[i]!]!),
        Float64Array.from(wanted, (i) => numbers[i]!),
      );
      const other = new Quantiles();
      other.add(cells, numbers);
      merged.merge(other, newCells);
    }
    const read = (quantiles: Quantiles) => {
      const found: string[] = [];
      quantiles.read([0, 0.3, 0.99, 1], (...one) => found.push(one.join()));
      return found.sort();
    };
    const expected = read(added);
    expect(expected).toHaveLength(12);
    expect(read(merged)).toEqual(expected);
  }
});
