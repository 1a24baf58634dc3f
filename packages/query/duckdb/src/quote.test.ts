import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { openDatabase } from './database.ts';
import { quoteLiteral, readParquet } from './quote.ts';

it.each(['', "it's", "''", '\\', '\0', 'a\0\0b', "'; DROP TABLE t --", 'ü\n'])('quotes %j', async (text) => {
  const database = openDatabase({});
  const connection = database.connect();
  const result = await connection.query(`SELECT ${quoteLiteral(text)}`);
  expect((await result.table()).getChildAt(0)?.get(0)).toBe(text);
  await connection.close();
  await database.close();
});

it('reads the values of a file, whatever its directories are called', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'env='));
  const path = join(folder.path, 'rows.parquet');
  const database = openDatabase({});
  const connection = database.connect();
  await (await connection.query(`COPY (SELECT 'dev' AS env) TO ${quoteLiteral(path)}`)).table();
  const result = await connection.query(`SELECT env FROM ${readParquet(path)}`);
  expect((await result.table()).getChildAt(0)?.get(0)).toBe('dev');
  await connection.close();
  await database.close();
});
