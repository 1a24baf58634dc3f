/**
 * Why a query failed. `@signaldb/query-kit/statuses` maps the codes to gRPC and HTTP.
 * - `BAD_QUERY`: the query or its parameters are invalid, whatever the data.
 * - `EXECUTION`: the data doesn't allow an operation.
 * - `LIMIT`: the query needs too much memory or time for the data that it selects.
 */
export type QueryErrorCode = 'BAD_QUERY' | 'EXECUTION' | 'LIMIT';

/** A query failed for a reason that its author can correct. The message is shown to the client. */
export class QueryError extends Error {
  override readonly name = 'QueryError';
  readonly code: QueryErrorCode;
  /** The option that the query exceeds, such as `samplesMax`, so that the caller can name its setting. */
  readonly limit: string | undefined;

  constructor(code: QueryErrorCode, message: string, limit?: string) {
    super(message);
    this.code = code;
    this.limit = limit;
  }
}

/** A position in a query. Both numbers count from 1, and columns are in characters. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

/** A query can't be parsed, or its types don't match. The message includes the position. */
export class ParseError extends QueryError {
  readonly position: Position;

  constructor(message: string, position: Position) {
    super('BAD_QUERY', message);
    this.position = position;
  }
}

/** An argument such as a regular expression is invalid. The parser adds the position. */
export class ArgumentError extends QueryError {
  constructor(message: string) {
    super('BAD_QUERY', message);
  }
}
