import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type Connection, type Database, openDatabase } from '@signaldb/duckdb';
import type { ByteReader } from '@signaldb/parquet';
import { bytesReader } from '@signaldb/parquet';
import { allTime } from '@signaldb/query-kit/time';
import type { TableColumn } from '../columns/table-columns.ts';
import type { LocalFile } from '../files/file-access.ts';
import { readFileInfo } from '../files/file-info.ts';
import type { TableFile } from '../files/table-file.ts';
import { KeyIndexes } from './key-indexes.ts';

let dir: string;
let database: Database;
let connection: Connection;
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), 'key-indexes-'));
  database = openDatabase({ threads: 1 });
  connection = database.connect();
});
afterAll(async () => {
  await database.close();
  rmSync(dir, { recursive: true, force: true });
});

let files = 0;
async function fileOf(sql: string, options = ''): Promise<LocalFile> {
  const path = join(dir, `${++files}.parquet`);
  await connection.run(`COPY (${sql}) TO '${path}' (FORMAT parquet, ROW_GROUP_SIZE 2048${options})`);
  const file = {
    source: { kind: 'object', uri: path },
    rows: 1,
    bytes: 1,
    times: allTime,
    hasTraceFilter: false,
  } as const;
  return { file, path, info: await readFileInfo(path) };
}

/** Reads files where they are. */
const open = {
  read: <T>({ source }: TableFile, use: (copy: ByteReader) => Promise<T>): Promise<T> =>
    use(bytesReader(readFileSync(source.kind === 'object' ? source.uri : source.name))),
};

const column = (name: string, type: string): TableColumn => ({ name, type, fieldId: undefined });

/** The numbers of the stored rows that others replace. Undefined if the keys can't be compared. */
async function replaced(
  stored: string,
  changed: string,
  ...key: readonly TableColumn[]
): Promise<number[] | undefined> {
  const [cold, hot] = [await fileOf(stored), await fileOf(changed)];
  const kept = await new KeyIndexes().withoutReplaced(open, [cold], [], { hot: [hot], contested: [], key });
  if (kept === undefined) return undefined;
  const isLeft = (row: number) => ((kept[0]?.bits[row >> 3] ?? 255) >> (row & 7)) % 2 === 0;
  return Array.from({ length: cold.info.rows }, (_, row) => row).filter(isLeft);
}

it.each([
  ['BIGINT', 'i * 4294967296'],
  ['INTEGER', 'i - 5000'],
  ['DATE', "DATE '2000-01-01' + i::INTEGER"],
  ['TIMESTAMP', "TIMESTAMP '2000-01-01' + INTERVAL (i) SECOND"],
  ['VARCHAR', "'user ' || i"],
  ['VARCHAR', "repeat('x', i::INTEGER % 40) || (i // 40)"],
  ['UUID', 'md5(i::VARCHAR)::UUID'],
  ['BLOB', "('\\x00' || i)::BLOB"],
])('finds all rows with a key of the type %s: %s', async (type, value) => {
  const rows = (where: string) => `SELECT (${value})::${type} AS id FROM range(10000) t(i) WHERE ${where}`;
  const wanted = Array.from({ length: 10_000 }, (_, i) => i).filter((i) => i % 7 === 3);
  expect(await replaced(rows('true'), rows('i % 7 = 3'), column('id', type))).toEqual(wanted);
});

it('compares all columns of a key', async () => {
  const key = [column('region', 'VARCHAR'), column('id', 'INTEGER')];
  const rows = (values: string) => `SELECT region, id::INTEGER AS id FROM (VALUES ${values}) t(region, id)`;
  const stored = rows("('a', 1), ('b', 1), ('a', 2), ('', 1), ('a', 1)");
  expect(await replaced(stored, rows("('a', 1), ('b', 2), ('', 1)"), ...key)).toEqual([0, 3, 4]);
});

it('knows the columns of a key by their ids after ALTER TABLE', async () => {
  // The key was called "old". Another column was called "id", and was dropped.
  const cold = await fileOf('SELECT unnest([1, 2]) AS old, unnest([2, 1]) AS id', ', FIELD_IDS {old: 7, id: 8}');
  const hot = await fileOf('SELECT 2 AS id', ', FIELD_IDS {id: 7}');
  const key = [{ name: 'id', type: 'INTEGER', fieldId: 7 }];
  const [kept] = (await new KeyIndexes().withoutReplaced(open, [cold], [], { hot: [hot], contested: [], key }))!;
  expect(kept!.bits[0]).toBe(0b1111_1101);
});

it('finds a key that both files have many times', async () => {
  const rows = 'SELECT 7 AS id FROM range(90000)';
  expect(await replaced(rows, rows, column('id', 'INTEGER'))).toHaveLength(90_000);
});

it.each([
  ['decimals, which are rounded', 'SELECT 1.5 AS id', 'SELECT 1.5 AS id', 'DECIMAL(2, 1)'],
  ['keys that are stored in other ways', 'SELECT 1::INTEGER AS id', 'SELECT 1::BIGINT AS id', 'BIGINT'],
  ['keys that are null', 'SELECT unnest([1, NULL]) AS id', 'SELECT 0 AS id', 'INTEGER'],
  ['files without the column', 'SELECT 1 AS other', 'SELECT 0 AS id', 'INTEGER'],
])('does not compare %s', async (_, stored, changed, type) => {
  expect(await replaced(stored, changed, column('id', type))).toBeUndefined();
});

it('reads only new files, and no longer tries if a committed row may be newer', async () => {
  const indexes = new KeyIndexes();
  const key = [column('id', 'INTEGER')];
  const cold = await fileOf('SELECT range::INTEGER AS id FROM range(100)');
  const contested = await fileOf('SELECT 200 AS id');
  const changesTo = async (id: number) => {
    const newer = { hot: [await fileOf(`SELECT ${id} AS id`)], contested: [contested], key };
    return (await indexes.withoutReplaced(open, [cold, contested], [], newer))?.map((rows) => rows !== undefined);
  };
  expect(await changesTo(5)).toEqual([true, false]);
  rmSync(cold.path);
  expect(await changesTo(6)).toEqual([true, false]);
  expect(await changesTo(1000)).toEqual([false, false]);
  expect(await changesTo(200)).toBeUndefined();
});

it('makes the index of a large file while queries do without it', async () => {
  const indexes = new KeyIndexes();
  const cold = await fileOf('SELECT range::INTEGER AS id FROM range(200000)');
  const newer = { hot: [await fileOf('SELECT 150000 AS id')], contested: [], key: [column('id', 'INTEGER')] };
  expect(await indexes.withoutReplaced(open, [cold], [], newer)).toBeUndefined();
  for (;;) {
    const rows = await indexes.withoutReplaced(open, [cold], [], newer);
    if (rows !== undefined) return expect(rows[0]!.bits[150_000 >> 3]).toBe(0xfe);
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
});

it('finishes the indexes that a stopped query has begun', async () => {
  const cold: LocalFile[] = [];
  for (let id = 0; id < 12; id++) cold.push(await fileOf(`SELECT ${id} AS id`));
  const newer = { hot: [await fileOf('SELECT 11 AS id')], contested: [], key: [column('id', 'INTEGER')] };
  const indexes = new KeyIndexes();
  let isStopped = false;
  const stopped: typeof open = {
    read: (file, use) => (isStopped ? Promise.reject(new Error('stopped')) : open.read(file, use)),
  };
  const first = indexes.withoutReplaced(stopped, cold, [], newer);
  const second = indexes.withoutReplaced(open, cold, [], newer);
  isStopped = true;
  await expect(first).rejects.toThrow('stopped');
  expect((await second)!.findIndex((rows) => rows !== undefined)).toBe(11);
});

it('is not worthwhile for too many keys or too much memory', () => {
  const file = (rows: number) => ({ info: { rows, columns: new Map() } }) as unknown as LocalFile;
  const isWorthwhile = (stored: readonly number[], changed: number) =>
    new KeyIndexes().isWorthwhile(stored.map(file), {
      hot: [file(changed)],
      contested: [],
      key: [column('id', 'BIGINT')],
    });
  expect([isWorthwhile([1_000_000, 1000], 1000), isWorthwhile([1_000_000], 200_000)]).toEqual([true, false]);
  expect([isWorthwhile([10_000_000], 1000), isWorthwhile([], 1000)]).toEqual([false, false]);
});
