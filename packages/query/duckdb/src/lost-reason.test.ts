import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type Database, type DuckDbError, openDatabase } from './index.ts';
import { findLostReason } from './lost-reason.ts';

let database: Database;
beforeAll(() => {
  database = openDatabase({ threads: 2 });
});
afterAll(() => database.close());

it('says why a stream of rows failed, also when another thread of DuckDB failed between two fetches', async () => {
  const seen = new Set<string>();
  // DuckDB forgets the reason in about one of thirty rounds.
  for (let round = 0; round < 150; round++) {
    await using connection = database.connect();
    const sql = "SELECT CASE WHEN i = $1 THEN error('too far') ELSE i END FROM range(1000000) t(i)";
    const result = await connection.query(sql, { batchRows: 2048, params: [130_000 + round] });
    await result.batches().catch((error: DuckDbError) => seen.add(`${error.kind}: ${error.message}`));
  }
  expect([...seen]).toEqual(['Invalid Input: too far']);
});

it.each([
  ['SELECT error(i::VARCHAR) FROM range(3) t(i)', 'Invalid Input: 0', undefined],
  [
    "SELECT 1,\n  CAST(s AS INTEGER) FROM (VALUES ('x')) t(s)",
    'Conversion: Could not convert',
    { line: 2, column: 3, offset: 12 },
  ],
  ['SELECT 1', 'Unknown: the statement failed while its rows were being read', undefined],
  ['SELEC 1', 'Unknown: the statement failed while its rows were being read', undefined],
])('finds the reason of %p by running it again', async (sql, reason, position) => {
  await using connection = database.connect();
  const found = await findLostReason(
    sql,
    async (again) => void (await connection.query(again, { stream: false })).close(),
  );
  expect(`${found.kind}: ${found.message}`).toContain(reason);
  expect(found.position).toEqual(position);
});
