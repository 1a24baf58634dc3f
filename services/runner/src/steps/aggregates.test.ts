import { expect, it } from '@jest/globals';
import { jsonRows } from '@signaldb/pipeline';
import { localQueries } from '../testing/local-queries.ts';
import { aggregatesOf, areMergeable, mayRead } from './aggregates.ts';

const queries = localQueries();
const rows = 'SELECT nullif(range, 3) AS a, range % 3 AS part FROM range(8)';

it.each([
  'count(*)',
  "COUNT(*) filter (where (a > 1) AND part::VARCHAR <> ')')",
  'count_if(a > 100)',
  'sum(a) -- in cents',
  '/* mean */ avg(a / 4)',
  'max(coalesce(a, 0))',
  'min(a) FILTER (part = 1)',
  'bool_and(a < 7)',
  'bit_or(a)',
  'count(*) FILTER (a IN (SELECT 1))',
])('the parts of %s merge to its value for all rows', async (text) => {
  expect(await areMergeable(queries, [text])).toEqual([true]);
  const columns = aggregatesOf('x', text)!;
  const parts = `SELECT ${columns.map(({ name, ofRows }) => `${ofRows} AS ${name}`)} FROM (${rows}) GROUP BY part`;
  const sql = `SELECT (SELECT ${columns[0]!.merged} FROM (${parts})) = (SELECT ${text}\nFROM (${rows})) AS same`;
  expect((await queries.all({ sql })).batches.flatMap(jsonRows)).toEqual([{ same: true }]);
});

it.each([
  'count(DISTINCT a)',
  'count(/**/ distinct(a))',
  'median(a)',
  'sum(a) / count(*)',
  'max(a) - min(a)',
  'max(a, 3)',
  'max(a)::VARCHAR',
  'max(a).abs()',
  'sum(a) OVER ()',
  'sum(a) AS b',
  'sum(a), 1',
  'sum(a',
])('a rollup rejects %s', async (text) => {
  expect(await areMergeable(queries, ['count(*)', text])).toEqual([true, false]);
});

it.each([
  ['count(*)', []],
  ['sum(PRICE) FILTER ("a ""b" = 1)', ['Price', 'a "b']],
  ["max(COLUMNS('no.*'))", ['Price', 'a "b', 'note']],
  ['max(input::VARCHAR)', ['Price', 'a "b', 'note']],
  ['max(#2)', ['Price', 'a "b', 'note']],
])('%s may read %j', (text, columns) => {
  expect(['Price', 'a "b', 'note'].filter((column) => mayRead([text], column))).toEqual(columns);
});
