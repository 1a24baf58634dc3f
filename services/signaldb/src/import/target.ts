// The SignalDB that gets the rows.
import { zstdCompressSync } from 'node:zlib';
import { type Server, ServerError } from './server.ts';
import { type Source, toNs, type Window } from './source.ts';

/** A string as a literal of SQL. A statement can't contain a NUL character. */
export const sqlString = (text: string): string =>
  `'${text.replaceAll("'", "''").replaceAll('\0', "' || chr(0) || '")}'`;

/** A condition of SQL: the column, which has nanoseconds, lies in the window. */
export const sqlWithin = (column: string, { startMs, endMs }: Window): string =>
  `${column} >= ${toNs(startMs)} AND ${column} < ${toNs(endMs)}`;

/** Runs a query. It sees every write that was acknowledged before. */
export async function querySql<Row>(target: Server, sql: string): Promise<Row[]> {
  const call = { body: JSON.stringify({ sql }), headers: { 'content-type': 'application/json' } };
  return (await target.json<{ rows: Row[] }>('/api/sql', call)).rows;
}

/** Counts the rows of a window in the source's tables, wherever they came from. */
export async function countRows(target: Server, { tables, timeColumn }: Source, window: Window): Promise<number> {
  const counts = tables.map((table) => `(SELECT count(*) FROM ${table} WHERE ${sqlWithin(timeColumn, window)})`);
  const [row] = await querySql<{ total: number }>(target, `SELECT ${counts.join(' + ')} AS total`);
  return row!.total;
}

/** Writes a request. Returns why some of its rows were rejected, if SignalDB says so. */
export async function writeRows(target: Server, { write }: Source, request: Uint8Array): Promise<string | undefined> {
  const headers = { 'content-type': write.contentType, 'content-encoding': 'zstd' };
  try {
    const response = await target.request(write.path, { body: zstdCompressSync(request), headers });
    // OTLP's partial success has one string, behind a few bytes of protobuf.
    return /[a-z][ -~]{8,}/i.exec(response.toString())?.[0];
  } catch (error) {
    if (error instanceof ServerError && [400, 413].includes(error.status)) return error.reason;
    throw error;
  }
}
