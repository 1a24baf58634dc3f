import { afterAll, expect, it } from '@jest/globals';
import { openDatabase } from './index.ts';

const database = openDatabase({ threads: 1, locked: true });
afterAll(() => database.close());

it.each([
  ["'ab' ~ 'a'", false],
  ["'ab' !~ 'a'", true],
  ['list_transform([1], x -> x + 1)[1]', 2],
  ['1 // 0', null],
  ['1 % 0', null],
])('stored SQL keeps its meaning: %s is %s', async (expression, value) => {
  await using connection = database.connect();
  const table = await (await connection.query(`SELECT ${expression}`)).table();
  expect(table.getChildAt(0)!.get(0)).toBe(value);
});

it('SHOW reveals no setting of a locked database', async () => {
  await using connection = database.connect();
  await expect(connection.query('SHOW threads')).rejects.toMatchObject({ kind: 'Catalog' });
});
