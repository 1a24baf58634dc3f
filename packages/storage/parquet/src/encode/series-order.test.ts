import { expect, it } from '@jest/globals';
import { Int32, Int64 } from 'apache-arrow';
import { batchOf, encode } from '../testing/batches.ts';
import { integer, randomOf } from '../testing/random-table.ts';

it('sorts by series whose labels have more combinations than a key holds', () => {
  const random = randomOf(1);
  const series = Array.from({ length: 500 }, () => [2, 3, 400, 400, 400, 400].map((count) => integer(random, count)));
  const rows = Array.from({ length: 1500 }, () => [...series[integer(random, 500)]!, integer(random, 5)]);
  const labels = [5, 4, 3, 2, 1, 0].map((i) => [`label${i}`, [new Int32(), rows.map((row) => row[i])]] as const);
  const batch = batchOf({ ...Object.fromEntries(labels), time: [new Int64(), rows.map((row) => BigInt(row[6]!))] });
  const [file] = encode([batch], { order: { seriesBy: ['label'], time: 'time' }, sourceRows: true });
  const compare = (a: number, b: number) => rows[a]!.reduce((found, value, i) => found || value - rows[b]![i]!, 0);
  expect([...file!.sourceRows!]).toEqual([...rows.keys()].sort(compare));
});
