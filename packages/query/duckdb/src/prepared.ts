import { DuckDbError, parseError } from './error.ts';
import type { Calls } from './ffi/calls.ts';
import { library, type Pointer, resultBytes } from './ffi/library.ts';
import { cell, cString, pointerIn } from './ffi/memory.ts';

/** The parsed statements of one SQL text. Close it when they are prepared. */
export interface ExtractedStatements {
  readonly count: number;
  /** Binds and plans a statement. The caller has to destroy the pointer with `destroyPrepared`. */
  prepare(index: number): Promise<Pointer>;
  close(): void;
}

/** DuckDB would ignore everything after a NUL. @throws DuckDbError `Statement` */
export function refuseNul(sql: string): void {
  if (sql.includes('\0')) throw new DuckDbError('Statement', 'the SQL text contains a NUL character');
}

/**
 * Parses a text with any number of statements.
 * @throws DuckDbError `Parser`, with the position; `Statement` if the text is longer than `sqlBytesMax` or contains a
 * NUL
 */
export async function extractStatements(
  calls: Calls,
  connection: Pointer,
  sql: string,
  sqlBytesMax: number,
): Promise<ExtractedStatements> {
  const lib = library();
  refuseNul(sql);
  const text = cString(sql);
  if (text.length > sqlBytesMax)
    throw new DuckDbError('Statement', `the SQL text has ${text.length} bytes; the limit is ${sqlBytesMax}`);
  const out = cell();
  const count = Number(await calls.call(lib.extract_statements, connection, text, out));
  const extracted = pointerIn(out);
  const close = (): void => lib.destroy_extracted(out);
  if (count === 0) {
    const reason = lib.extract_statements_error(extracted) as string | null;
    close();
    throw reason === null || reason === ''
      ? new DuckDbError('Statement', 'the SQL text contains no statement')
      : parseError(reason, sql);
  }
  return {
    count,
    close,
    async prepare(index) {
      const prepared = cell();
      const state = await calls.call<number>(lib.prepare_extracted_statement, connection, extracted, index, prepared);
      if (state === 0) return pointerIn(prepared);
      const error = parseError(lib.prepare_error(pointerIn(prepared)), sql);
      destroyPrepared(pointerIn(prepared));
      throw error;
    },
  };
}

/** Frees a prepared statement. */
export function destroyPrepared(statement: Pointer): void {
  library().destroy_prepare(cell(statement));
}

/** Runs a short statement on this thread and discards its result. @throws DuckDbError */
export function runNow(connection: Pointer, sql: string): void {
  const lib = library();
  const result = Buffer.alloc(resultBytes);
  const state = lib.query(connection, cString(sql), result);
  const error = state === 0 ? undefined : parseError(lib.result_error(result), sql);
  lib.destroy_result(result);
  if (error !== undefined) throw error;
}
