import { afterAll, expect, it } from '@jest/globals';
import { openDatabase } from '@signaldb/duckdb';
import { nodesOf, type TreeNode } from '@signaldb/duckdb/syntax';
import { integerOf, textOf } from './constants.ts';

const database = openDatabase({ threads: 1 });
afterAll(() => database.close());

it.each<[sql: string, value: bigint | string | undefined]>([
  ['9007199254740993', 9007199254740993n],
  ['-1_000', -1000n],
  ['007', 7n],
  ["'it''s'", "it's"],
  ["'1'", '1'],
  ...['1.0', '1e3', "x'31'", "b'1'", 'true', 'NULL', '1 + 1', 'a'].map((sql): [string, undefined] => [sql, undefined]),
])('the constant of %s is %s', async (sql, value) => {
  await using connection = database.connect();
  const select = [...nodesOf(await connection.parse(`SELECT ${sql}`))].find(({ select_list }) => select_list);
  const [node] = select!.select_list as [TreeNode];
  expect(integerOf(node) ?? textOf(node)).toBe(value);
});
