import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import type { Connection } from '@signaldb/duckdb';
import { RenewedDatabase } from './renewed-database.ts';

let dir: string;
const settings = { parquet_metadata_cache: true };
const open = () => new RenewedDatabase({ settings, threads: 1 }, { checkMs: 0, spareBytes: 0 });
const valueOfQuery = async (connection: Connection, sql: string) =>
  (await (await connection.query(sql, { stream: false })).table()).getChildAt(0)?.get(0);
const footerBytes = (connection: Connection) =>
  valueOfQuery(connection, "SELECT memory_usage_bytes::DOUBLE FROM duckdb_memory() WHERE tag = 'OBJECT_CACHE'");

/** Reads a file, and returns what the footers take then. */
const read = (database: RenewedDatabase, file: number) =>
  database.withConnection(async (connection) => {
    expect(await valueOfQuery(connection, `SELECT sum(i)::INTEGER FROM '${dir}/${file}.parquet'`)).toBe(45);
    return footerBytes(connection);
  });

beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), 'renewed-'));
  await open().withConnection((connection) => connection.run(`COPY (FROM range(10) t(i)) TO '${dir}/0.parquet'`));
  for (let i = 1; i < 8; i++) copyFileSync(join(dir, '0.parquet'), join(dir, `${i}.parquet`));
});
afterAll(() => rmSync(dir, { recursive: true }));

it('keeps the footers of files that are read again, and not those of every file that was ever read', async () => {
  const database = open();
  const one = await read(database, 0);
  expect(one).toBeGreaterThan(0);
  const kept = [];
  for (const file of [1, 0, 1, 0, 2, 3, 4, 5, 6]) kept.push((await read(database, file)) / one);
  expect(kept).toEqual([2, 2, 2, 2, 3, 1, 2, 3, 1]);
});

it('is not replaced while a call runs', async () => {
  const database = open();
  const one = await read(database, 0);
  await database.withConnection(async (connection) => {
    for (let file = 1; file < 8; file++) await read(database, file);
    expect(await footerBytes(connection)).toBe(8 * one);
  });
  expect(await database.withConnection(footerBytes)).toBe(0);
});
