import { DuckDbError } from './error.ts';

const explainPrefix = 'EXPLAIN ANALYZE\n';

/**
 * Finds out why a streamed statement failed if DuckDB reports only "Interrupted!".
 *
 * When one of DuckDB's threads fails, it stops the others with the flag that also cancels a query. DuckDB 1.5 checks
 * that flag before it checks for an error, so the reader of a stream sees an interruption, and the reason is lost.
 * Therefore the statement runs again as `EXPLAIN ANALYZE`. That computes all rows without keeping them and isn't
 * streamed, so it fails with the reason.
 *
 * @param run runs a statement to its end on the same connection, with the same parameters
 */
export async function findLostReason(sql: string, run: (sql: string) => Promise<void>): Promise<DuckDbError> {
  try {
    await run(explainPrefix + sql);
  } catch (error) {
    if (error instanceof DuckDbError && !unrelated.has(error.kind)) return inStatement(error);
  }
  return new DuckDbError(
    'Unknown',
    'the statement failed while its rows were being read, and DuckDB did not say why; run it again',
  );
}

/** Errors that only the second run causes: it was interrupted too, or the first error has ended the transaction. */
const unrelated = new Set(['Interrupted', 'Transaction', 'TransactionContext', 'Parser']);

/** Converts the error's position to a position in the original statement. */
function inStatement(error: DuckDbError): DuckDbError {
  const { kind, message, position, details } = error;
  if (position === undefined || position.line === 1) return error;
  const { offset, line, column } = position;
  return new DuckDbError(kind, message, { offset: offset - explainPrefix.length, line: line - 1, column }, details);
}
