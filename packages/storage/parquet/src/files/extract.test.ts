import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Field, Int32, List, Utf8 } from 'apache-arrow';
import { bytesReader, layOutExtract, ParquetError, readSelectedFooter } from '../index.ts';
import { batchOf, encode } from '../testing/batches.ts';
import { type DuckDbReader, openDuckDbReader } from '../testing/duckdb-reader.ts';

let reader: DuckDbReader;
beforeAll(async () => {
  reader = await openDuckDbReader();
});
afterAll(() => reader.close());

const numbers = Array.from({ length: 3000 }, (_, i) => i);
const batch = batchOf({
  list: [new List(new Field('element', new Int32(), true)), numbers.map((i) => [i, -1])],
  n: [new Int32(), numbers],
  text: [new Utf8(), numbers.map((i) => (i % 3 ? `text ${i % 5}` : null))],
});
// So many row groups that the footer takes a second read.
const original = encode([batch], { rowGroupRowsMax: 100 })[0]!.bytes;

async function everyOtherGroup(file: Uint8Array, columns: readonly string[]): Promise<Uint8Array> {
  const { footer } = await readSelectedFooter(bytesReader(file), () => new Set(columns));
  const { head, ranges, tail } = layOutExtract({ ...footer, row_groups: footer.row_groups.filter((_, i) => i % 2) });
  return Buffer.concat([head, ...ranges.map(({ start, end }) => file.subarray(start, end)), tail]);
}

it.each([[['n']], [['list', 'text']], [[]]])('has the columns %j of some row groups', async (columns) => {
  const expected = await reader.query(original, `SELECT ${columns.join() || 'NULL'} FROM FILE WHERE n // 100 % 2 = 1`);
  expect(await reader.query(await everyOtherGroup(original, columns))).toEqual(expected);
});

it('rejects a file whose chunks lie beyond its data', async () => {
  await expect(everyOtherGroup(original.subarray(2000), ['text'])).rejects.toThrow(ParquetError);
});
