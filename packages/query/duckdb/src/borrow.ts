import { Connection } from './connection.ts';
import { type DatabaseOptions, sqlBytesMaxDefault } from './database.ts';
import { directCalls } from './ffi/calls.ts';

/** Options of `borrowConnection`. */
export interface BorrowOptions extends Pick<DatabaseOptions, 'sqlBytesMax'> {
  /**
   * Called before each call into DuckDB. It can check whether the query is still needed, and abort its signal if not.
   */
  readonly beforeCall?: () => void;
}

/**
 * Uses a connection that another thread of the process has lent (`Connection.lend`). Calls run synchronously on this
 * thread, which is faster for large results and suits a worker that does nothing else. `close` only ends the use.
 */
export function borrowConnection(address: bigint, options: BorrowOptions = {}): Connection {
  const { beforeCall = () => {}, sqlBytesMax = sqlBytesMaxDefault } = options;
  return new Connection(address, directCalls(beforeCall), sqlBytesMax, () => {});
}
