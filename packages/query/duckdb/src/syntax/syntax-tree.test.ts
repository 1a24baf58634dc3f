import { expect, it } from '@jest/globals';
import { openDatabase } from '../index.ts';
import { nodesOf } from './syntax-tree.ts';

it('a constant counts as one node, and what has parts is searched', async () => {
  await using database = openDatabase();
  await using connection = database.connect();
  const count = async (sql: string) => [...nodesOf(await connection.parse(sql))].length;
  const list = (length: number) => `SELECT 1 IN (${Array(length).fill("1, 'a', NULL").join(', ')})`;
  expect((await count(list(100))) - (await count(list(1)))).toBe(99 * 3);
  const names = [...nodesOf(await connection.parse('SELECT [1, f(2), {a: g(3)}]'))].map((node) => node.function_name);
  expect(names).toEqual(expect.arrayContaining(['f', 'g']));
});
