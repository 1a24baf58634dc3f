/** A position in a query. Both numbers count from 1, and columns are in characters. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

/** The kind of error: the text can't be parsed, or its types don't match. */
export type TraceQLErrorCode = 'PARSE' | 'TYPE';

/** A query is invalid. `message` includes the position, as in `parse error at line 1, col 2: …`. */
export class TraceQLError extends Error {
  readonly code: TraceQLErrorCode;
  readonly line: number;
  readonly column: number;

  constructor(code: TraceQLErrorCode, position: Position, reason: string) {
    const kind = { PARSE: 'parse error', TYPE: 'type error' }[code];
    super(`${kind} at line ${position.line}, col ${position.column}: ${reason}`);
    this.name = 'TraceQLError';
    this.code = code;
    this.line = position.line;
    this.column = position.column;
  }
}
