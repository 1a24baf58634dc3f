import { expect, it } from '@jest/globals';
import { jsonRows } from '@signaldb/pipeline';
import { tableFromArrays } from 'apache-arrow';
import { localQueries } from '../testing/local-queries.ts';
import { withBounds } from './sql.ts';
import { isRowWise } from './sql-syntax.ts';
import { sourceSql, type TableSourceConfig } from './table-source.ts';

const queries = localQueries();

it.each([
  ['from input;', true],
  ["SELECT a FROM input WHERE note = 'order placed' -- no sum", true],
  ['SELECT nullif(i.a, 0) AS "count", 1e999 FROM Input i', true],
  ["SELECT unnest(string_split(note, ' ')), extract(year FROM now()) FROM input", true],
  ['SELECT list_transform([a], lambda x: x + 1) FROM input', true],
  ['SELECT median(a) FROM input', false],
  ['SELECT geomean(a) FROM input', false],
  ['SELECT unnest(list(a)) FROM input', false],
  ['SELECT lag(a) OVER () FROM input', false],
  ['SELECT DISTINCT a FROM input', false],
  ['FROM input LIMIT 1', false],
  ['FROM input TABLESAMPLE 1 ROWS', false],
  ['SELECT a FROM input GROUP BY ALL', false],
  ['FROM input, range(2)', false],
  ['FROM input WHERE a IN (SELECT 1)', false],
  ['FROM input UNION ALL FROM input', false],
  ['FROM input WHERE a > $min', false],
  ['FROM inputs', false],
  ['FROM input; FROM input', false],
  ['FROM input WHERE', false],
])('%s works row by row: %s', async (query, expected) => {
  expect(await isRowWise(queries, query, { sql: "SELECT 1 AS a, '' AS note WHERE false" }, 'a')).toBe(expected);
});

it.each([
  ['$min - 1, $max', '(-2::BIGINT) - 1, (7::BIGINT)'],
  [`'$min', "$max", $minute, $$ $min $$ /* it's */ $max`, `'$min', "$max", $minute, $$ $min $$ /* it's */ (7::BIGINT)`],
])('writes the bounds into %s', (query, expected) => {
  expect(withBounds(query, tableFromArrays({ t: Int32Array.of(7, -2) }).batches[0]!, 't')).toBe(expected);
});

it.each([
  [{ columns: [] }, [{ a: 1, 'b.c': 2, 'b.d': 3 }]],
  [{ columns: ['b.c'], where: 'a = 1 -- comment' }, [{ 'b.c': 2 }]],
  [{ columns: ['b.*', 'absent*'] }, [{ 'b.c': 2, 'b.d': 3 }]],
  [{ columns: [], where: 'a = 2' }, []],
])('a source with %j selects its rows', async (config, expected) => {
  const sql = sourceSql({ table: 't', ...config } as TableSourceConfig, '(SELECT 1 a, 2 "b.c", 3 "b.d")');
  expect((await queries.all({ sql })).batches.flatMap(jsonRows)).toEqual(expected);
});
