import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Int64, Utf8 } from 'apache-arrow';
import { addBitColumns, bitColumnValues, readFooter } from '../index.ts';
import { batchOf, encode } from '../testing/batches.ts';
import { type DuckDbReader, openDuckDbReader } from '../testing/duckdb-reader.ts';

let reader: DuckDbReader;
beforeAll(async () => {
  reader = await openDuckDbReader();
});
afterAll(() => reader.close());

/** The row groups don't end at whole bytes. */
const rowGroupRowsMax = 1003;
const rows = 2500;

async function fileWith(names: readonly string[]): Promise<Buffer> {
  const numbers = Array.from({ length: rows }, (_, i) => i);
  const batch = batchOf({
    n: [new Int64(), numbers.map(BigInt)],
    text: [new Utf8(), numbers.map((i) => (i % 3 ? `text ${i}` : null))],
  });
  const file = encode([batch], { rowGroupRowsMax })[0]!.bytes;
  return Buffer.concat([file, ...addBitColumns(await readFooter(file), file.length, names)!]);
}

/** Sets the bits of the rows for which `isSet` is true. */
async function change(file: Buffer, name: string, isSet: (row: number) => boolean): Promise<void> {
  const bits = new Uint8Array(Math.ceil(rows / 8));
  for (let row = 0; row < rows; row++) if (isSet(row)) bits[row >> 3]! |= 1 << (row & 7);
  for (const { offset, bytes } of bitColumnValues(await readFooter(file), name, bits)!) file.set(bytes, offset);
}

it('adds columns whose values can be changed again and again', async () => {
  const file = await fileWith(['first', 'second']);
  const sizes =
    'SELECT count(*)::INTEGER, count(text)::INTEGER, count_if("first")::INTEGER, count_if("second")::INTEGER FROM FILE';
  expect(await reader.query(file, sizes)).toEqual([[2500, 1666, 0, 0]]);
  for (const step of [7, 2, 501]) {
    await change(file, 'second', (row) => row % step === 0);
    const found = await reader.query(file, 'SELECT n::INTEGER FROM FILE WHERE "second" AND NOT "first" ORDER BY n');
    expect(found.flat()).toEqual(Array.from({ length: Math.ceil(rows / step) }, (_, i) => i * step));
  }
});

it('adds nothing to the files of other programs, and knows the files that lack a column', async () => {
  const file = await fileWith(['first']);
  const footer = await readFooter(file);
  expect(addBitColumns({ ...footer, created_by: 'parquet-mr version 1.15.2' }, file.length, ['first'])).toBeUndefined();
  expect(bitColumnValues(footer, 'second', new Uint8Array(313))).toBeUndefined();
});
