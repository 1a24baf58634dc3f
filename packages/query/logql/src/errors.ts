/**
 * The kind of error. `BAD_QUERY`: the text or the time range is invalid. `EXECUTION`: the data doesn't allow an
 * operation. `LIMIT`: the query needs too much memory or time.
 */
export type LogQLErrorCode = 'BAD_QUERY' | 'EXECUTION' | 'LIMIT';

/** A query failed for a reason that its author can correct. */
export class LogQLError extends Error {
  readonly code: LogQLErrorCode;

  constructor(code: LogQLErrorCode, message: string) {
    super(message);
    this.name = 'LogQLError';
    this.code = code;
  }
}

/** The argument of a stage or a function is invalid. The parser adds the position. */
export class ArgumentError extends Error {}
