import { expect, it } from '@jest/globals';
import { openDatabase } from './database.ts';
import { quoteLiteral } from './quote.ts';

it.each(['', "it's", "''", '\\', '\0', 'a\0\0b', "'; DROP TABLE t --", 'ü\n'])('quotes %j', async (text) => {
  const database = openDatabase({});
  const connection = database.connect();
  const result = await connection.query(`SELECT ${quoteLiteral(text)}`);
  expect((await result.table()).getChildAt(0)?.get(0)).toBe(text);
  await connection.close();
  await database.close();
});
