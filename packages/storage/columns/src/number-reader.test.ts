import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, jest } from '@jest/globals';
import { bytesReader } from '@signaldb/parquet';
import { PageReader } from '@signaldb/parquet/scan';
import { batchOf, encode } from '@signaldb/parquet/testing/batches';
import { Cache } from '@signaldb/runtime/cache';
import { Field, Float64, Int64, List, Utf8 } from 'apache-arrow';
import { type Column, NumberReader, openRowGroups } from './index.ts';

const rows = Array.from({ length: 10_000 }, (_, i) => i);
const listOf = (i: number) => Array.from({ length: i % 4 }, (_, k) => (i % 7 === k ? null : BigInt(i % 90)));
const ownFile = encode([
  batchOf({
    plain: [new Int64(), rows.map((i) => BigInt(i) * -1_000_003n)],
    coded: [new Float64(), rows.map((i) => (i % 11) / 3)],
    sparse: [new Float64(), rows.map((i) => (i % 3 === 0 && i > 5000 ? i / 7 : null))],
    lists: [new List(new Field('element', new Int64(), true)), rows.map((i) => (i % 5 === 0 ? null : listOf(i)))],
    runs: [new Float64(), rows.map((i) => (i % 997 === 0 ? null : i % 200 < 90 ? i % 13 : i >> 6))],
    wide: [new Float64(), rows.map((i) => (i * i) % 5003)],
    text: [new Utf8(), rows.map(String)],
  }),
])[0]!.bytes;

const signed = () =>
  new NumberReader((view, start, count, into, at) => {
    for (let i = 0; i < count; i++) into[at + i] = Number(view.getBigInt64(start + 8 * i, true));
  });

function decodedRow({ lists: [offsets], codes, values }: Column, row: number): (number | null)[] {
  const numbers = values.kind === 'long' ? values.longs : values.kind === 'double' ? values.doubles : [];
  const own = codes.subarray(offsets?.[row] ?? row, offsets?.[row + 1] ?? row + 1);
  return Array.from(own, (code) => (code === 0 ? null : Number(numbers[code])));
}

function pagedRow(reader: NumberReader, row: number): (number | null)[] {
  reader.seek(row);
  const at = row - reader.from;
  const [start, end] = reader.isList ? [reader.offsets[at]!, reader.offsets[at + 1]!] : [at, at + 1];
  const numbers = new Float64Array(end - start);
  reader.copy(start, end, numbers, 0);
  return Array.from(numbers, (number, i) => (reader.nulls.includes(start + i) ? null : number));
}

/** Compares some rows of each column that can be read by pages, the last rows first. Returns these columns. */
async function compare(bytes: Uint8Array): Promise<string[]> {
  const [group] = await openRowGroups(bytesReader(bytes), { cache: new Cache({ bytesMax: 1 << 30 }), key: '' });
  const some = rows.filter((row) => row < group!.rows && row % 4096 < 400).reverse();
  const reader = signed();
  const readable: string[] = [];
  for (const [path, column] of await group!.read([...group!.leaves.keys()])) {
    if (!reader.open(column)) continue;
    readable.push(path);
    expect(some.map((row) => pagedRow(reader, row))).toEqual(some.map((row) => decodedRow(column, row)));
    expect(() => reader.seek(group!.rows)).toThrow(`it has only ${group!.rows} rows`);
    expect(reader.open(column)).toBe(false);
  }
  return readable;
}

it('reads the numbers of the decoded columns, with nulls and lists, in any order of pages', async () => {
  expect(await compare(ownFile)).toEqual(['plain', 'coded', 'sparse', 'lists', 'runs', 'wide']);
});

it.each(['plain', 'coded', 'sparse', 'runs', 'wide'])('copies many rows at once from a slice of %s', async (path) => {
  const [group] = await openRowGroups(bytesReader(ownFile), { cache: new Cache({ bytesMax: 1 << 30 }), key: '' });
  const slice = (await group!.readRows([path], 4001, 9000)).get(path)!;
  const reader = signed();
  expect(reader.open(slice)).toBe(true);
  const numbers = new Float64Array(4999);
  for (let row = 0, end = 0; row < numbers.length; row = end) {
    reader.seek(row);
    end = Math.min(row + 777, reader.to, numbers.length);
    reader.copy(row - reader.from, end - reader.from, numbers, row);
  }
  expect([...numbers]).toEqual(Array.from(numbers, (_, row) => decodedRow(slice, row)[0] ?? NaN));
});

it.each(['plain', 'coded', 'sparse', 'runs', 'wide'])('copies single rows of %s, also backwards', async (path) => {
  const [group] = await openRowGroups(bytesReader(ownFile));
  const column = (await group!.read([path])).get(path)!;
  const reader = signed();
  reader.open(column);
  const positions = Int32Array.of(0, 1, 2, 90, 91, 400, 979);
  for (const first of [6000, 4100]) {
    reader.seek(first);
    const numbers = new Float64Array(1 + positions.length);
    for (const [i, row] of positions.map((own) => first - reader.from + own).entries())
      reader.copy(row, row + 1, numbers, 1 + i);
    expect([...numbers]).toEqual([0, ...Array.from(positions, (i) => decodedRow(column, first + i)[0] ?? NaN)]);
  }
});

it.each([0, 5000])('skips the pages of lists that are read from row %i on', async (from) => {
  const type = new List(new Field('element', new Int64(), true));
  const [file] = encode([batchOf({ lists: [type, rows.map((i) => [BigInt(i), 7n])] })]);
  const [group] = await openRowGroups(bytesReader(file!.bytes));
  const [column] = (await group!.readRows([...group!.leaves.keys()], from, rows.length)).values();
  const opened = jest.spyOn(PageReader.prototype, 'openPositions');
  const reader = signed();
  reader.open(column);
  expect(pagedRow(reader, 9000 - from)).toEqual([9000, 7]);
  expect(opened).toHaveBeenCalledTimes(1);
  opened.mockRestore();
});

it('reads files of pyarrow, and leaves other types and encodings to the decoder', async () => {
  const dir = join(import.meta.dirname, 'testdata');
  const readable = new Set<string>();
  for (const name of readdirSync(dir).filter((one) => one.endsWith('.parquet')))
    for (const path of await compare(readFileSync(join(dir, name)))) readable.add(path);
  expect(['time', 'double', 'decimal', 'small'].map((path) => readable.has(path))).toEqual([true, true, false, false]);
});
