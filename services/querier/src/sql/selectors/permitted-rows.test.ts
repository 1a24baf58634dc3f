// ../../selectors.test.ts has the cases that all languages share.
import { afterAll, expect, it } from '@jest/globals';
import { openDatabase, quoteIdentifier, quoteLiteral } from '@signaldb/duckdb';
import { policyOf } from '@signaldb/query-kit/policy';
import { metricNameOf } from '@signaldb/tables/otlp-names';
import { permittedSql } from './permitted-rows.ts';

const database = openDatabase({ threads: 1 });
afterAll(() => database.close());

async function permits(selector: string, table: string, row: Record<string, string>): Promise<boolean> {
  const columns = Object.keys(row).map((name) => ({ name, fieldId: undefined, type: 'VARCHAR' }));
  const values = Object.entries(row).map(([name, value]) => `${quoteLiteral(value)} AS ${quoteIdentifier(name)}`);
  const condition = permittedSql(policyOf([selector])!, { name: table, columns });
  await using connection = database.connect();
  const sql = `FROM (SELECT ${values.join(', ')}, true AS is_monotonic, '' AS scope_name) WHERE ${condition}`;
  return (await (await connection.query(sql)).table()).numRows === 1;
}

it.each([
  ['http.total.seconds', 's', 'sum', 'counter'],
  ['2xx--share', '1', 'gauge', 'gauge'],
  ['queue:size', '{item}/m', 'histogram', 'other'],
])('tests the OTLP metric %s by its name in PromQL', async (name, unit, table, kind) => {
  const selector = `{__name__="${metricNameOf(name, unit, kind as 'other')}"}`;
  expect(await permits(selector, `metrics_${table}`, { name, unit })).toBe(true);
});
