import { expect, it } from '@jest/globals';
import { openDatabase } from '@signaldb/duckdb';
import { GrpcError, Status } from '@signaldb/grpc';
import { OwnDatabase } from '../duckdb/own-database.ts';
import { StatementTables, type StatementTablesOptions } from './statement-tables.ts';

it('reads the facts about functions again if DuckDB was out of memory', async () => {
  const duck = new OwnDatabase(openDatabase);
  let isFull = true;
  const rows: OwnDatabase['rows'] = async (...query) => {
    if (isFull) throw new GrpcError(Status.RESOURCE_EXHAUSTED, 'no memory');
    return duck.rows(...query);
  };
  const tables = new StatementTables({ duck: { rows }, keyBytesMax: 3 << 20 } as unknown as StatementTablesOptions);
  try {
    await expect(tables.functionFacts()).rejects.toThrow('no memory');
    isFull = false;
    expect((await tables.functionFacts()).consistent).toContain('abs');
  } finally {
    await duck.close();
  }
});
