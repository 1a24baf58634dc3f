import { expect, it } from '@jest/globals';
import { queryRows } from '../../rows/hot-rows.ts';
import { onShownValues } from './shown-values.ts';

const fields = [
  { id: 1, name: 'n', type: 'int', required: false },
  { id: 3, name: 'user id', type: 'string', required: false },
  { id: 2, name: 'user id__2_replaced_by_3', type: 'long', required: false },
] as const;
const rows = `(VALUES (1, NULL, 7), (2, '7', NULL), (3, NULL, NULL), (4, 'x', NULL)) t(n, "user id", "${fields[2].name}")`;

it.each([
  [`"user id" = '7' -- a comment`, [1, 2]],
  ['"user id" IS NULL', [3]],
  [`n = 4 OR "user id" <> 'x'`, [1, 2, 4]],
])('applies %s to the values of a replaced column too', async (condition, expected) => {
  const sql = `SELECT n FROM ${rows} WHERE ${onShownValues(condition, { fields })} ORDER BY n`;
  expect((await queryRows([sql], new Map())).flatMap((batch) => [...batch.getChildAt(0)!])).toEqual(expected);
});
