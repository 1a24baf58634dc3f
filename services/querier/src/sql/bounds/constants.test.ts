import { expect, it } from '@jest/globals';
import { openDatabase } from '@signaldb/duckdb';
import { nodesOf, type TreeNode } from '@signaldb/duckdb/syntax';
import { hasExactNumbers } from './constants.ts';

it.each([
  ['9007199254740991', true],
  ['9007199254740993', false],
  ['to_hex(-9007199254740993)', false],
  ['1 + 18446744073709551615', false],
  ['90071992547409.93', false],
  ["lpad('a', 32, '0') || 1.5", true],
])('a syntax tree has the exact numbers of %s: %s', async (sql, isExact) => {
  await using database = openDatabase();
  await using connection = database.connect();
  const select = [...nodesOf(await connection.parse(`SELECT ${sql}`))].find(({ select_list }) => select_list);
  expect(hasExactNumbers((select!.select_list as [TreeNode])[0])).toBe(isExact);
});
