import { expect, it } from '@jest/globals';
import { Field, Float32, Int32, List, Struct, Utf8 } from 'apache-arrow';
import { batchOf } from '../testing/batches.ts';
import { packBatches } from './pack.ts';
import { rowGroupCutter, sizesOfRows } from './row-groups.ts';

const times = (count: number, bytes: number): number[] => Array(count).fill(bytes);

it.each<[name: string, sizes: number[], groups: number[]]>([
  ['short rows by their number', times(140_000, 300), [70_000, 70_000]],
  ['rows of 1 kB at 64 MiB', times(100_000, 1000), [50_000, 50_000]],
  ['long rows at 16 MiB', times(450, 100_000), [150, 150, 150]],
  ['a huge row from its neighbours', [10, 10, 30e6, 10], [2, 1, 1]],
])('divides %s', (_, sizes, expected) => {
  const rows = Int32Array.from(sizes.keys());
  const cut = rowGroupCutter({ totalBytes: sizes.reduce((a, b) => a + b), eachRow: () => Float64Array.from(sizes) });
  expect(cut(rows).map(({ length }) => length)).toEqual(expected);
});

it('measures strings at any depth, and lists of numbers', () => {
  const event = new Struct([new Field('text', new Utf8(), true)]);
  const batch = batchOf({
    n: [new Int32(), [1, 2, 3]],
    text: [new Utf8(), ['é', null, '']],
    events: [new List(new Field('element', event, true)), [[], [{ text: 'abc' }, { text: 'de' }], null]],
    vector: [new List(new Field('element', new Float32(), true)), [null, [], [1, 2, 3]]],
  });
  const sizes = sizesOfRows(packBatches([batch], batch.schema));
  expect([sizes.totalBytes, ...sizes.eachRow()]).toEqual([19, 2, 5, 12]);
});
