import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { bytesReader } from '@signaldb/parquet';
import { encode } from '@signaldb/parquet/testing/batches';
import { type DuckDbReader, openDuckDbReader } from '@signaldb/parquet/testing/duckdb-reader';
import { randomTable } from '@signaldb/parquet/testing/random-table';
import { Cache } from '@signaldb/runtime/cache';
import { openRowGroups, type RowGroup, rowGroupOfBatch, visitCodes } from './index.ts';
import { plain, plainRows } from './testing/plain-rows.ts';

let duckdb: DuckDbReader;
let dir: string;
beforeAll(async () => {
  duckdb = await openDuckDbReader();
  dir = await mkdtemp(join(tmpdir(), 'signaldb-columns-'));
});
afterAll(async () => {
  await duckdb.close();
  await rm(dir, { recursive: true });
});

const open = (bytes: Uint8Array) =>
  openRowGroups(bytesReader(bytes), { cache: new Cache({ bytesMax: 1 << 30 }), key: 'file' });

/** As one text, which is compared faster than thousands of rows. */
async function rowsOf(groups: readonly RowGroup[], names: readonly string[]): Promise<string> {
  for (const group of groups) await expectSameCodes(group);
  return asText((await Promise.all(groups.map((group) => plainRows(group, names)))).flat());
}

/** Visits the codes before they are decoded. */
async function expectSameCodes(group: RowGroup): Promise<void> {
  for (const column of (await group.read([...group.leaves.keys()])).values()) {
    if (column.lists.length > 0) continue;
    const visited = new Int32Array(group.rows);
    visitCodes(column, (codes, from, rows) => {
      for (const [i, code] of codes.entries()) visited[from + (rows?.[i] ?? i)] = code;
    });
    expect(visited.join()).toBe(column.codes.join());
  }
}

const asText = (rows: readonly unknown[]): string => rows.map((row) => JSON.stringify(row)).join('\n');

/** How DuckDB writes a file: all of its compressions, and both versions of its encodings. */
const writers = [
  'compression snappy',
  'compression zstd, parquet_version v2',
  'compression gzip, row_group_size 2048',
  'compression lz4_raw, parquet_version v2, dictionary_size_limit 1',
  'compression brotli, dictionary_size_limit 10',
  'compression uncompressed, parquet_version v2',
];
const seeds = process.env.SEED ? [Number(process.env.SEED)] : Array.from({ length: 24 }, (_, i) => i + 1);

describe('random tables come back as they were (SEED=n repeats one)', () => {
  it.each(seeds)('seed %i', async (seed) => {
    const { batches, rows } = randomTable(seed);
    const names = batches[0]!.schema.fields.map(({ name }) => name);
    const expected = asText(rows.map((row) => row.map(plain)));
    expect(
      await rowsOf(
        batches.map((batch) => rowGroupOfBatch(batch)),
        names,
      ),
    ).toBe(expected);
    if (rows.length === 0) return;
    const own = encode(batches, { rowGroupRowsMax: 1 + ((seed * 97) % 900) })[0]!.bytes;
    expect(await rowsOf(await open(own), names)).toBe(expected);
    const path = join(dir, `${seed}.parquet`);
    await duckdb.query(own, `copy (from FILE) to '${path}' (format parquet, ${writers[seed % writers.length]})`);
    expect(await rowsOf(await open(await readFile(path)), names)).toBe(expected);
  });
});
