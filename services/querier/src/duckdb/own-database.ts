import { type Database, DuckDbError, type QueryOptions, type StatementDescription } from '@signaldb/duckdb';
import { GrpcError, Status } from '@signaldb/grpc';
import type { RecordBatch } from 'apache-arrow';

/** The DuckDB database for SignalDB's own queries with small results. The first one opens it. */
export class OwnDatabase {
  readonly #open: () => Database;
  #opened: Database | undefined;
  #closed = false;

  constructor(open: () => Database) {
    this.#open = open;
  }

  get #database(): Database {
    if (this.#closed) throw new GrpcError(Status.UNAVAILABLE, 'the querier is shutting down');
    this.#opened ??= this.#open();
    return this.#opened;
  }

  /** Describes a statement without running it. @throws DuckDbError */
  async describe(sql: string): Promise<StatementDescription> {
    await using connection = this.#database.connect();
    return await connection.describe(sql);
  }

  /** Runs one statement and returns its rows. @throws GrpcError RESOURCE_EXHAUSTED if there isn't enough memory */
  async rows(sql: string, options: Omit<QueryOptions, 'stream'>): Promise<RecordBatch[]> {
    await using connection = this.#database.connect();
    try {
      const result = await connection.query(sql, { ...options, stream: false });
      return await result.batches();
    } catch (error) {
      throw memoryError(error);
    }
  }

  async close(): Promise<void> {
    this.#closed = true;
    await this.#opened?.close();
  }
}

function memoryError(error: unknown): unknown {
  if (!(error instanceof DuckDbError) || error.kind !== 'Out of Memory') return error;
  return new GrpcError(Status.RESOURCE_EXHAUSTED, 'there isn’t enough memory to describe the statement');
}
