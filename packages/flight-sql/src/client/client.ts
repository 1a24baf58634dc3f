import type { CallOptions, CancelFlightStatus, FlightInfo, SessionError, SessionValue } from '@signaldb/flight';
import type { RecordBatch, Schema } from 'apache-arrow';
import type { IngestMode } from '../wire/ingest-request.ts';
import type { SubstraitPlan } from '../wire/statement.ts';

/**
 * The rows of a query. The schema is known before the first batch arrives. Leaving the stream early cancels the query.
 */
export interface QueryStream extends AsyncIterable<RecordBatch> {
  readonly schema: Schema;
  /** The answer of GetFlightInfo, for `cancel`. */
  readonly info: FlightInfo;
}

export interface StatementOptions extends CallOptions {
  /** The transaction of the statement. Without it, the statement is committed on its own. */
  readonly transaction?: SqlTransaction;
}

/** A query or a statement: SQL, or a Substrait plan. */
export type StatementSource = string | SubstraitPlan;

export interface PreparedStatement {
  /** The schema of the result's rows. Absent if the statement isn't a query. */
  readonly schema: Schema | undefined;
  /** A schema with one field per parameter. */
  readonly parameters: Schema | undefined;
  /** Runs the query, once for each row of parameters. */
  query(parameters?: RecordBatch, options?: CallOptions): Promise<QueryStream>;
  /**
   * Runs a statement that isn't a query, once for each row of parameters. Returns the number of affected rows, or -1 if
   * unknown.
   */
  update(parameters?: RecordBatch, options?: CallOptions): Promise<number>;
  close(options?: CallOptions): Promise<void>;
}

export interface SqlTransaction {
  readonly id: Uint8Array;
  commit(options?: CallOptions): Promise<void>;
  rollback(options?: CallOptions): Promise<void>;
  savepoint(name: string, options?: CallOptions): Promise<SqlSavepoint>;
}

export interface SqlSavepoint {
  readonly id: Uint8Array;
  release(options?: CallOptions): Promise<void>;
  rollback(options?: CallOptions): Promise<void>;
}

export interface TablesFilter {
  readonly catalog?: string;
  /** Patterns have the syntax of LIKE. A backslash escapes `%`, `_` and itself. */
  readonly schemaPattern?: string;
  readonly tablePattern?: string;
  readonly types?: readonly string[];
  /** Adds the column `table_schema`, which `decodeSchemaBytes` can read. */
  readonly includeSchema?: boolean;
}

/** A table by name. Without a catalog or schema, any is accepted; an empty one stands for tables that have none. */
export interface TableReference {
  readonly catalog?: string;
  readonly schema?: string;
  readonly table: string;
}

/** The table that receives the rows. */
export interface IngestTarget extends TableReference {
  readonly mode: IngestMode;
  /** Whether the table belongs to the session. */
  readonly temporary?: boolean;
  /** Options whose meaning the server defines. */
  readonly options?: Readonly<Record<string, string>>;
}

/** A client for any Flight SQL server. All errors are GrpcErrors. */
export interface FlightSqlClient {
  query(statement: StatementSource, options?: StatementOptions): Promise<QueryStream>;
  /**
   * Runs a query with PollFlightInfo and polls until it is complete. Use it for queries that take longer than a call
   * may.
   * `onProgress` gets the progress from 0 to 1, or undefined if the server doesn't report it.
   */
  queryPolled(
    statement: StatementSource,
    options?: StatementOptions & { readonly onProgress?: (progress: number | undefined) => void },
  ): Promise<QueryStream>;
  /** The schema of the rows that a query would return. */
  getSchema(statement: StatementSource, options?: StatementOptions): Promise<Schema>;
  /** Runs a statement that isn't a query. Returns the number of affected rows, or -1 if unknown. */
  update(statement: StatementSource, options?: StatementOptions): Promise<number>;
  prepare(statement: StatementSource, options?: StatementOptions): Promise<PreparedStatement>;
  /** Writes rows to a table and returns their number. All batches must have the given schema. */
  ingest(
    target: IngestTarget,
    schema: Schema,
    batches: Iterable<RecordBatch> | AsyncIterable<RecordBatch>,
    options?: StatementOptions,
  ): Promise<number>;
  begin(options?: CallOptions): Promise<SqlTransaction>;
  /** Cancels a query, whichever server is working on it. */
  cancel(info: FlightInfo, options?: CallOptions): Promise<CancelFlightStatus>;
  getCatalogs(options?: CallOptions): Promise<QueryStream>;
  getDbSchemas(filter?: { catalog?: string; schemaPattern?: string }, options?: CallOptions): Promise<QueryStream>;
  getTables(filter?: TablesFilter, options?: CallOptions): Promise<QueryStream>;
  getTableTypes(options?: CallOptions): Promise<QueryStream>;
  getPrimaryKeys(table: TableReference, options?: CallOptions): Promise<QueryStream>;
  /** The foreign keys that refer to the table. */
  getExportedKeys(table: TableReference, options?: CallOptions): Promise<QueryStream>;
  /** Foreign keys of the table. */
  getImportedKeys(table: TableReference, options?: CallOptions): Promise<QueryStream>;
  /** The foreign keys of one table that refer to the other. */
  getCrossReference(
    tables: { readonly primary: TableReference; readonly foreign: TableReference },
    options?: CallOptions,
  ): Promise<QueryStream>;
  /** The types of the server's SQL, or only those with one number of `XdbcDataType`. */
  getXdbcTypeInfo(dataType?: number, options?: CallOptions): Promise<QueryStream>;
  /** Information about the server. Without ids, everything is returned. */
  getSqlInfo(ids?: readonly number[], options?: CallOptions): Promise<QueryStream>;
  getSessionOptions(options?: CallOptions): Promise<Readonly<Record<string, SessionValue>>>;
  /** Returns the options that couldn't be set. */
  setSessionOptions(
    values: Readonly<Record<string, SessionValue>>,
    options?: CallOptions,
  ): Promise<Readonly<Record<string, SessionError>>>;
  closeSession(options?: CallOptions): Promise<void>;
}
