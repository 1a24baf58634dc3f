/**
 * The kind of error. `BAD_QUERY` is Prometheus' `bad_data`: the text or the time range is invalid. `EXECUTION` means that
 * the data doesn't allow an operation, and `LIMIT` that the query is too large.
 */
export type PromQLErrorCode = 'BAD_QUERY' | 'EXECUTION' | 'LIMIT';

/** A query failed for a reason that its author can correct. */
export class PromQLError extends Error {
  readonly code: PromQLErrorCode;
  /** The limit that the query exceeds, so that the caller can name its setting. */
  readonly limit: 'samplesMax' | 'seriesMax' | 'stepsMax' | undefined;

  constructor(code: PromQLErrorCode, message: string, limit?: PromQLError['limit']) {
    super(message);
    this.name = 'PromQLError';
    this.code = code;
    this.limit = limit;
  }
}

/** Returns `line:column` for an offset in a query. Both count from 1, and columns are in characters. */
export function positionIn(query: string, offset: number): string {
  const lines = query.slice(0, offset).split('\n');
  return `${lines.length}:${[...lines.at(-1)!].length + 1}`;
}

/** Quotes a text for a message. A byte that isn't UTF-8, which the lexer keeps as a lone surrogate, is shown as `\xNN`. */
export function quote(text: string): string {
  return JSON.stringify(text).replace(/\\(?:udc([89a-f][0-9a-f])|.)/g, (all, byte) => (byte ? `\\x${byte}` : all));
}
