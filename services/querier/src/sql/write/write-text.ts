// Creates the text of a statement that DuckDB runs. It writes to a temporary table instead of the one that the user
// named.
import { DuckDbError, positionAt } from '@signaldb/duckdb';
import type { CopiedText } from '../statement/copied-text.ts';
import type { AlterStatement } from './alter-statement.ts';
import {
  type CreateAsStatement,
  type CreateStatement,
  type CreateViewStatement,
  type InsertStatement,
  onlyPieces,
} from './write-statement.ts';

/** The temporary table that statements write to. Users' tables can't have this name. */
export const targetName = 'signaldb target';
export const targetSql = `"${targetName}"`;

/** A statement that was combined from several parts. It knows their positions in the user's text. */
export interface RunText {
  readonly sql: string;
  /** Converts an offset in the user's query to the offset in `sql`. */
  placeOf(offset: number): number;
  /**
   * Converts an error: its position refers to the user's text, and it names the user's table instead of the temporary
   * one.
   */
  errorOf(error: unknown): unknown;
}

interface Piece extends CopiedText {
  readonly isOurs?: boolean;
}

/**
 * The text contains only what was checked: our own words, clauses without comments, and the query that DuckDB's parser
 * has accepted, or rows of literals.
 * @param query the checked query of the statement, at its position in the text
 */
export function runText(
  statement: CreateStatement | CreateAsStatement | CreateViewStatement | AlterStatement | InsertStatement,
  query = statement.kind === 'INSERT' && statement.isLiteral ? onlyPieces(statement.sql, statement.query) : '',
): RunText {
  const { sql: original, kind, table, clauses } = statement;
  const ours = (text: string): Piece => ({ text, start: table.start, isOurs: true });
  const checked: Piece = { text: query.trim(), start: Math.max(0, query.search(/\S/)) };
  const pieces: Piece[] = [ours(`${kind === 'INSERT' ? 'INSERT INTO' : 'CREATE TEMP TABLE'} ${targetSql} `), clauses];
  if (kind === 'ALTER_TABLE') pieces.splice(1, 1, ours('('), clauses, ours(')'));
  if (kind === 'INSERT') pieces.push(ours(' '), checked);
  if (kind === 'CREATE_TABLE_AS' || kind === 'CREATE_VIEW')
    pieces.push(ours(' AS '), checked, ours(' '), statement.ending);
  const placeOfPiece = (index: number): number =>
    pieces.slice(0, index).reduce((sum, { text }) => sum + text.length, 0);
  const originalOffset = (offset: number): number => {
    const index = pieces.findLastIndex(({ text }, i) => text !== '' && placeOfPiece(i) <= offset);
    const { isOurs, start } = pieces[index]!;
    return isOurs ? start : start + offset - placeOfPiece(index);
  };
  return {
    sql: pieces.map(({ text }) => text).join(''),
    placeOf: (offset) => placeOfPiece(pieces.indexOf(checked)) + offset - checked.start,
    errorOf(error) {
      if (!(error instanceof DuckDbError)) return error;
      const { kind: errorKind, message, position, details } = error;
      const told = message.replaceAll(targetSql, table.name).replaceAll(targetName, table.name);
      return new DuckDbError(
        errorKind,
        told,
        position && positionAt(original, originalOffset(position.offset)),
        details,
      );
    },
  };
}
