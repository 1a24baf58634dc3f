import { expect, it } from '@jest/globals';
import { quoteIdentifier } from '@signaldb/duckdb/syntax';
import { localQueries } from '../testing/local-queries.ts';
import { commonColumn } from './follow-types.ts';

const queries = localQueries();
const columnOf = async (type: string) => (await queries.all({ sql: `SELECT NULL::${type} AS x` })).schema.fields[0]!;

it.each([
  ['BIGINT', 'DOUBLE', 'DOUBLE'],
  ['DOUBLE', 'BIGINT', 'DOUBLE'],
  ['INTEGER', 'BIGINT', 'BIGINT'],
  ['BIGINT', 'FLOAT', 'DOUBLE'],
  ['BIGINT[]', 'DOUBLE[]', 'DOUBLE[]'],
  ['DECIMAL(9, 2)', 'DECIMAL(9, 4)', 'DECIMAL(11, 4)'],
  ['DATE', 'TIMESTAMP', 'TIMESTAMP'],
  ['BIGINT', 'VARCHAR', 'VARCHAR'],
  ['STRUCT(a BIGINT)', 'STRUCT(a DOUBLE, b DATE)', 'STRUCT(a DOUBLE, b DATE)'],
  ['STRUCT(a BIGINT)', 'VARCHAR', 'VARCHAR'],
  ['BIGINT[]', 'VARCHAR', 'VARCHAR'],
  ['STRUCT(a STRUCT(b DATE), c DATE)[]', 'STRUCT(a VARCHAR)[]', 'STRUCT(a VARCHAR, c DATE)[]'],
  ['VARCHAR', 'BIGINT[]', 'VARCHAR', "'a'"],
  ['VARCHAR', 'BIGINT', 'VARCHAR', "'a'"],
  ['VARCHAR', 'BIGINT', 'BIGINT', 'NULL'],
])('a column of %s that gets %s becomes %s', async (...[stored, given, expected, value = 'NULL']) => {
  const table = `${stored} ${given} ${value}`;
  await queries.all({ sql: `CREATE TABLE ${quoteIdentifier(table)} AS SELECT ${value}::${stored} AS x` });
  const common = await commonColumn(queries, table, { stored: await columnOf(stored), given: await columnOf(given) });
  expect(String(common?.type)).toBe(String((await columnOf(expected)).type));
});
