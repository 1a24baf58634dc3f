import { blankText, type Token } from '@signaldb/duckdb/syntax';
import { invalidAt } from '../errors/sql-errors.ts';

/** A part of the user's text that is run, and its position in the text. */
export interface CopiedText {
  readonly text: string;
  /** An offset in UTF-16 units. */
  readonly start: number;
}

/**
 * Copies consecutive tokens of a text, with blanks in place of comments. DuckDB finds the same tokens in the copy. So
 * the parts of a statement that DuckDB's parser can't check run as they were understood here.
 * @throws GrpcError INVALID_ARGUMENT if the end of a token depends on escapes
 */
export function bareText(sql: string, tokens: readonly Token[]): CopiedText {
  const start = tokens[0]?.start ?? sql.length;
  let text = '';
  for (const token of tokens) {
    if (token.kind === 'escaped') throw invalidAt(sql, token.start, "write this text in plain quotes: '…'");
    text += blankText(sql.slice(start + text.length, token.start)) + token.text;
  }
  return { text, start };
}
