import type { FlightEndpoint } from '@signaldb/flight';
import type { RecordBatch, Schema } from 'apache-arrow';

/** The description of a statement that wasn't run. */
export interface StatementDescription {
  /** The schema of its rows. Absent if it isn't a query. */
  readonly schema?: Schema;
  /**
   * One field per parameter, in order, with the type that its value should have. Absent if there are no parameters.
   * Clients see milliseconds for times and text for type Null: see `announcedParameters`.
   */
  readonly parameters?: Schema;
  /**
   * What `query` needs in order to return rows of this schema, even if tables change between GetFlightInfo and DoGet.
   * The ticket carries it, so the client can read it.
   */
  readonly announcement?: string;
}

/** What a statement runs with, independent of its language. */
export interface StatementRun {
  /**
   * The values of the parameters, with one column for each, in the types that the client chose. Queries get a single
   * row, updates get all bound rows (at least one). Absent if nothing is bound.
   */
  readonly parameters?: RecordBatch;
  /**
   * The id of the transaction, as returned by `transactions.begin`. If it is absent, the statement is committed on its
   * own.
   */
  readonly transaction?: Uint8Array;
  /** Identifies a query from GetFlightInfo to the end of DoGet on all servers. `cancel` uses it. */
  readonly id?: string;
  /** From the description that GetFlightInfo has given for this run. */
  readonly announcement?: string;
}

/** A statement to run. */
export interface SqlStatement extends StatementRun {
  readonly sql: string;
}

/** A serialized Substrait plan. https://substrait.io */
export interface SubstraitPlan {
  readonly bytes: Uint8Array;
  /** The Substrait version for which the plan was written, such as `0.23.0`. Empty if the client didn't say. */
  readonly version: string;
}

/** A plan to run. */
export interface SubstraitStatement extends StatementRun {
  readonly plan: SubstraitPlan;
}

export interface QueryResult {
  readonly schema: Schema;
  readonly batches: AsyncIterable<RecordBatch>;
}

/** The endpoints of a query's result. */
export interface QueryPlan {
  readonly schema: Schema;
  readonly endpoints: readonly FlightEndpoint[];
  /** Whether the order of the endpoints is the order of the rows. Default true. */
  readonly ordered?: boolean;
  /** -1 or absent if unknown. */
  readonly totalRecords?: number;
  readonly totalBytes?: number;
}

/** The progress of a query that runs in the background. */
export interface QueryProgress {
  /** What can be fetched so far. Later answers only add endpoints. Absent if nothing is available yet. */
  readonly plan?: QueryPlan;
  /** The token for the next `poll`, which any server may get. Absent if the query is complete. */
  readonly token?: Uint8Array;
  /** A number from 0 to 1, if known. */
  readonly progress?: number;
  /** The client may poll until then. */
  readonly expirationTime?: Date;
}
