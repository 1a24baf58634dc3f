import { afterAll } from '@jest/globals';
import { DuckDbError, openDatabase } from '@signaldb/duckdb';
import { quoteIdentifier } from '@signaldb/duckdb/syntax';
import { GrpcError, Status } from '@signaldb/grpc';
import type { RecordBatch } from 'apache-arrow';
import { Queries, type Query } from '../tables/query.ts';

/** Runs the queries of a step in a DuckDB of this process, in place of a querier's sandbox. */
class LocalQueries extends Queries {
  readonly database = openDatabase({ threads: 1 });

  override async all({ sql, inputs = {} }: Query) {
    await using connection = this.database.connect();
    try {
      for (const [name, rows] of Object.entries(inputs)) {
        const registered = connection.registerBatches('given', [rows]);
        await connection.run(`CREATE TEMP TABLE ${quoteIdentifier(name)} AS FROM given`);
        await registered.release();
      }
      const result = await connection.query(sql);
      const batches: RecordBatch[] = [];
      for await (const batch of result) if (batch.numRows > 0) batches.push(batch);
      return { schema: result.schema, batches };
    } catch (error) {
      throw error instanceof DuckDbError ? new GrpcError(Status.INVALID_ARGUMENT, error.message) : error;
    }
  }
}

export function localQueries(): Queries {
  const queries = new LocalQueries(undefined as never, undefined as never);
  afterAll(() => queries.database.close());
  return queries;
}
