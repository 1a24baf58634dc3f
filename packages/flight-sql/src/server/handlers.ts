import type { CallContext, CancelFlightStatus, FlightEndpoint, FlightMessage, Sessions } from '@signaldb/flight';
import type { SqlMetadata } from '../metadata/metadata.ts';
import type { SqlInfoValue } from '../metadata/sql-info.ts';
import type { IngestRequest } from '../wire/ingest-request.ts';
import type {
  QueryPlan,
  QueryProgress,
  QueryResult,
  SqlStatement,
  StatementDescription,
  SubstraitPlan,
  SubstraitStatement,
} from '../wire/statement.ts';

/**
 * Transactions. The id from `begin` is passed with the statements of the transaction and to `end`. Some drivers don't
 * end the last transaction when they close, so unused ones should expire.
 */
export interface SqlTransactions {
  begin(context: CallContext): Promise<Uint8Array>;
  end(transaction: Uint8Array, how: 'COMMIT' | 'ROLLBACK', context: CallContext): Promise<void>;
  /** If one of these two is missing, savepoints aren't supported. */
  beginSavepoint?(transaction: Uint8Array, name: string, context: CallContext): Promise<Uint8Array>;
  endSavepoint?(savepoint: Uint8Array, how: 'RELEASE' | 'ROLLBACK', context: CallContext): Promise<void>;
}

/** Supports Substrait plans in addition to SQL. */
export interface SubstraitHandlers {
  /** The supported versions of Substrait, for GetSqlInfo. */
  readonly versions?: { readonly minimum: string; readonly maximum: string };
  prepare(plan: SubstraitPlan, context: CallContext, transaction?: Uint8Array): Promise<StatementDescription>;
  query(statement: SubstraitStatement, context: CallContext): Promise<QueryResult>;
  update?(statement: SubstraitStatement, context: CallContext): Promise<number>;
}

/** A query that is to be cancelled. */
export interface CancelledQuery {
  /** The `id` that `plan` and `query` got. Absent if the tickets weren't created by this package. */
  readonly id?: string;
  /** The tickets of its endpoints, as returned by `plan`. Empty if the rows come from `query`. */
  readonly tickets: readonly Uint8Array[];
}

/**
 * Implement these handlers to create a Flight SQL service. Throw a GrpcError for every expected error: INVALID_ARGUMENT
 * with the position for SQL that is invalid or not allowed, NOT_FOUND for something that doesn't exist, ALREADY_EXISTS
 * for something that exists already. For any other exception, clients only learn that the call failed.
 */
export interface FlightSqlHandlers {
  /** Describes a statement without running it. Refuses everything that `query` and `update` would refuse. */
  prepare(sql: string, context: CallContext, transaction?: Uint8Array): Promise<StatementDescription>;
  /**
   * Runs a query. Batches are requested as fast as the client reads them. `context.signal` aborts when the client has
   * left.
   */
  query(statement: SqlStatement, context: CallContext): Promise<QueryResult>;
  /**
   * Splits a query's result into several endpoints. If this handler is missing or returns undefined, the rows come from
   * `query` on this server.
   */
  plan?(statement: SqlStatement, context: CallContext): Promise<QueryPlan | undefined>;
  /**
   * Serves PollFlightInfo for queries that run in the background. Starts one if there is no token, or else returns its
   * progress. If this handler is missing or returns undefined, the first poll returns a complete answer like
   * GetFlightInfo.
   */
  poll?(
    statement: SqlStatement,
    token: Uint8Array | undefined,
    context: CallContext,
  ): Promise<QueryProgress | undefined>;
  /**
   * Runs a statement that isn't a query, once for each row of its parameters, or once if it has none. Returns the total
   * number of affected rows, or -1 if unknown. All rows are passed at once, so that the changes can be atomic. Without
   * this handler, only queries are supported.
   */
  update?(statement: SqlStatement, context: CallContext): Promise<number>;
  /**
   * Writes rows to a table and returns their number. The messages come from the client, with the schema first. If there
   * are no rows, there may be neither a batch nor a schema. Without this handler, bulk ingest isn't supported.
   */
  ingest?(request: IngestRequest, messages: AsyncIterable<FlightMessage>, context: CallContext): Promise<number>;
  readonly metadata: SqlMetadata;
  /** Options of a client's session. Drivers know `catalog` and `schema`. Default: none. */
  readonly sessions?: Sessions;
  /** Without them, every statement is committed on its own, and GetSqlInfo says so. */
  readonly transactions?: SqlTransactions;
  readonly substrait?: SubstraitHandlers;
  /**
   * Cancels a query that this service isn't sending itself: one that another server sends, or that runs in the
   * background. Results that this service sends are cancelled without this handler.
   */
  cancel?(query: CancelledQuery, context: CallContext): Promise<CancelFlightStatus>;
  /** Extends the lifetime of an endpoint from `plan`. Endpoints of this package are renewed with their seal. */
  renew?(endpoint: FlightEndpoint, context: CallContext): Promise<FlightEndpoint>;
  /** Additional or different answers for GetSqlInfo. The keys are numbers of `SqlInfo`. */
  readonly info?: Readonly<Record<number, SqlInfoValue>>;
}
