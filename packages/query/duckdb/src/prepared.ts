import { takeText } from './describe.ts';
import { DuckDbError, parseError } from './error.ts';
import type { Calls } from './ffi/calls.ts';
import { library, type Pointer, resultBytes } from './ffi/library.ts';
import { cell, cString, pointerIn } from './ffi/memory.ts';

/** A statement that is bound and planned. */
export interface Prepared extends Disposable {
  readonly pointer: Pointer;
}

/** The parsed statements of one SQL text. */
export interface ExtractedStatements extends Disposable {
  readonly count: number;
  prepare(index: number): Promise<Prepared>;
}

/** DuckDB would ignore everything after a NUL. @throws DuckDbError `Statement` */
export function refuseNul(sql: string): void {
  if (sql.includes('\0')) throw new DuckDbError('Statement', 'the SQL text contains a NUL character');
}

/** @throws DuckDbError `Statement` if the text is longer than `sqlBytesMax` or contains a NUL */
export function checkedText(sql: string, sqlBytesMax: number): Buffer {
  refuseNul(sql);
  const text = cString(sql);
  if (text.length > sqlBytesMax)
    throw new DuckDbError('Statement', `the SQL text has ${text.length} bytes; the limit is ${sqlBytesMax}`);
  return text;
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
  const text = checkedText(sql, sqlBytesMax);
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
    [Symbol.dispose]: close,
    async prepare(index) {
      const prepared = cell();
      const state = await calls.call<number>(lib.prepare_extracted_statement, connection, extracted, index, prepared);
      if (state === 0) return { pointer: pointerIn(prepared), [Symbol.dispose]: () => lib.destroy_prepare(prepared) };
      const error = parseError(lib.prepare_error(pointerIn(prepared)), sql);
      lib.destroy_prepare(prepared);
      throw error;
    },
  };
}

/** Runs a short statement on this thread and discards its result. @throws DuckDbError */
export function runNow(connection: Pointer, sql: string): void {
  const result = Buffer.alloc(resultBytes);
  takeValue(library().query(connection, cString(sql), result), result, sql);
}

/** Frees the result of `duckdb_query`, and returns its first value as text. @throws DuckDbError unless `state` is 0 */
export function takeValue(state: number, result: Buffer, sql: string): string {
  const lib = library();
  try {
    if (state !== 0) throw parseError(lib.result_error(result), sql);
    return takeText(lib.value_varchar(result, 0, 0));
  } finally {
    lib.destroy_result(result);
  }
}
