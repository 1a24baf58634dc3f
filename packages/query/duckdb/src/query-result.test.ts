import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type Database, type DuckDbError, openDatabase } from './index.ts';

let database: Database;
beforeAll(() => {
  database = openDatabase({ threads: 2 });
});
afterAll(() => database.close());

it('says why a stream of rows failed, also when another thread of DuckDB failed between two fetches', async () => {
  const seen = new Set<string>();
  for (let round = 0; round < 20; round++) {
    await using connection = database.connect();
    const sql = "SELECT CASE WHEN i = $1 THEN error('too far') ELSE i END FROM range(3000000) t(i)";
    await connection
      .query(sql, { batchRows: 2048, params: [1_400_000 + round] })
      .then((result) => result.batches())
      .catch((error: DuckDbError) => seen.add(`${error.kind}: ${error.message}`));
  }
  expect([...seen]).toEqual(['Invalid Input: too far']);
});
