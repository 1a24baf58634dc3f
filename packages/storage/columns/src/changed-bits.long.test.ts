import { readdirSync, readFileSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { expect, it } from '@jest/globals';
import {
  bytesReader,
  concatFiles,
  DamagedFileError,
  ParquetError,
  readConcatPart,
  readFooterBytes,
  verifyFile,
  verifyPages,
} from '@signaldb/parquet';
import { columnsOfArrow } from '@signaldb/parquet/scan';
import { encode } from '@signaldb/parquet/testing/batches';
import { openDuckDbReader } from '@signaldb/parquet/testing/duckdb-reader';
import { Bool, Field, Float64, Int32, List, Table, Utf8, vectorFromArray } from 'apache-arrow';
import { openRowGroups, uncached } from './parquet-row-groups.ts';
import { plainRows } from './testing/plain-rows.ts';

const numbers = [...Array(12).keys()];
const table = new Table({
  level: vectorFromArray(
    numbers.map((n) => (n % 3 ? 'information' : 'error')),
    new Utf8(),
  ),
  value: vectorFromArray(
    numbers.map((n) => (n % 2 ? n / 7 : null)),
    new Float64(),
  ),
  flag: vectorFromArray(
    numbers.map((n) => n % 5 === 0),
    new Bool(),
  ),
  list: vectorFromArray(
    numbers.map((n) => [7, 8, 9].slice(0, n % 4)),
    new List(new Field('element', new Int32(), true)),
  ),
});
const original = encode(table.batches, {})[0]!.bytes;
const footerStart = (await readFooterBytes(bytesReader(original))).start;

function flipped(bit: number): Uint8Array {
  const copy = original.slice();
  copy[bit >> 3]! ^= 1 << (bit & 7);
  return copy;
}
/** Each bit of the pages, and one of each byte of the footer. */
const bits = [...Array(8 * original.length).keys()].filter((bit) => bit < 8 * footerStart || bit % 7 === 0);
const orFailed = <T>(reading: Promise<T>) =>
  reading.catch((error) => (error instanceof ParquetError ? 'failed' : Promise.reject(error)));

async function rowsOf(bytes: Uint8Array): Promise<string> {
  const [group] = await openRowGroups(bytesReader(bytes), { ...uncached(), uri: 'a.parquet' });
  return JSON.stringify(await plainRows(group!, table.schema.names));
}

it('a scan fails or gives the original rows, whichever bit has changed', async () => {
  const results = new Set<string>();
  for (const bit of bits) results.add(await orFailed(rowsOf(flipped(bit))));
  expect(results).toEqual(new Set([await rowsOf(original), 'failed']));
});

it('so does DuckDB, after the pages were verified', async () => {
  const duckdb = await openDuckDbReader();
  const read = (bytes: Uint8Array) => duckdb.query(bytes).then(JSON.stringify, () => 'failed');
  const results = new Set<string>();
  for (const bit of bits)
    results.add((await orFailed(verifyPages(bytesReader(flipped(bit))))) ?? (await read(flipped(bit))));
  expect(results).toEqual(new Set([await read(original), 'failed']));
  await duckdb.close();
});

it('verifying a file finds every changed bit, except in the magic number of the checksums', async () => {
  expect(await verifyFile(bytesReader(original))).toBe(true);
  const missed = new Set<number>();
  for (const bit of bits)
    if ((await orFailed(verifyFile(bytesReader(flipped(bit))))) !== 'failed') missed.add(bit >> 3);
  expect(String.fromCharCode(...[...missed].map((at) => original[at]!))).toBe('SDBCRC01');
});

it('a damaged page stays recognizable in a joined file', async () => {
  async function joined(bytes: Uint8Array): Promise<Uint8Array> {
    const parts = await Promise.all([bytes, original].map((part) => readConcatPart(bytesReader(part))));
    return buffer(concatFiles(parts, columnsOfArrow(table.schema)).bytes());
  }
  expect(await verifyFile(bytesReader(await joined(original)))).toBe(true);
  const damaged = await joined(flipped(8 * Buffer.from(original).indexOf('error')));
  await expect(verifyFile(bytesReader(damaged))).rejects.toThrow('column level: a page has a wrong checksum');
  await expect(rowsOf(damaged)).rejects.toEqual(
    new DamagedFileError('a.parquet', 'column level: a page has a wrong checksum'),
  );
});

const testdata = new URL('testdata/', import.meta.url);
it.each(readdirSync(testdata).filter((name) => name.endsWith('.parquet')))(
  '%s of pyarrow passes without checksums',
  async (name) => {
    expect(await verifyFile(bytesReader(readFileSync(new URL(name, testdata))))).toBe(false);
  },
);
