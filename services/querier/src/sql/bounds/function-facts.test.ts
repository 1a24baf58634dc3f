import { expect, it } from '@jest/globals';
import { openDatabase } from '@signaldb/duckdb';
import { GrpcError, Status } from '@signaldb/grpc';
import type { SandboxResult } from '@signaldb/sql-sandbox';
import { OwnDatabase } from '../../duckdb/own-database.ts';
import { functionFacts } from './constants.ts';

it('reads the facts about functions once, or again if DuckDB was out of memory', async () => {
  const duck = new OwnDatabase(openDatabase);
  let queries = 0;
  const sandbox = {
    async query(_: unknown, sql: string) {
      if (++queries === 1) throw new GrpcError(Status.RESOURCE_EXHAUSTED, 'no memory');
      return { batches: await duck.rows(sql, {}) } as unknown as SandboxResult;
    },
  };
  try {
    await expect(functionFacts(sandbox)).rejects.toThrow('no memory');
    expect([...(await functionFacts(sandbox)).consistent]).toEqual(expect.arrayContaining(['abs', '+', 'date_trunc']));
    const { ofNow } = await functionFacts(sandbox);
    expect([...ofNow]).toEqual(expect.arrayContaining(['now', 'today', 'age', 'current_localtimestamp']));
    expect(queries).toBe(2);
  } finally {
    await duck.close();
  }
});
