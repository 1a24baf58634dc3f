import { Connection } from './connection.ts';
import { takeText } from './describe.ts';
import { DuckDbError, parseError } from './error.ts';
import { type Calls, callSlots } from './ffi/calls.ts';
import { library } from './ffi/library.ts';
import { cell, cString, pointerIn } from './ffi/memory.ts';
import { runNow } from './prepared.ts';
import { type DatabaseSettings, settingStatements } from './settings.ts';

/** Options of `openDatabase`. */
export interface DatabaseOptions extends DatabaseSettings {
  /** A database file. Without it, the database is kept in memory. */
  readonly path?: string;
  /**
   * How many calls into DuckDB may run on libuv's threads at the same time. Default: 3 of the 4 threads that libuv
   * usually has.
   */
  readonly concurrentCallsMax?: number;
  /**
   * The greatest length of an SQL text in bytes (default 256 KiB). Planning a statement can't be interrupted, and its
   * time grows faster than the text.
   */
  readonly sqlBytesMax?: number;
  /** Runs on each new connection, for settings that DuckDB has only for sessions. */
  readonly sessionSql?: string;
}

/** The default of `sqlBytesMax`. */
export const sqlBytesMaxDefault = 256 << 10;

/** A DuckDB instance. `close` also closes its connections. */
export class Database implements AsyncDisposable {
  readonly #pointer: Buffer;
  readonly #calls: Calls;
  readonly #sqlBytesMax: number;
  readonly #sessionSql: string | undefined;
  readonly #connections = new Set<Connection>();
  #closing: Promise<void> | undefined;

  /** Created by `openDatabase`. Owns the database whose pointer is in the cell. */
  constructor(pointer: Buffer, options: DatabaseOptions) {
    this.#pointer = pointer;
    this.#calls = callSlots(options.concurrentCallsMax ?? 3);
    this.#sqlBytesMax = options.sqlBytesMax ?? sqlBytesMaxDefault;
    this.#sessionSql = options.sessionSql;
  }

  /** Opens a new session, which takes microseconds. */
  connect(): Connection {
    if (this.#closing !== undefined) throw new DuckDbError('Closed', 'the database is closed');
    const address = connectTo(this.#pointer);
    const connection = new Connection(address, this.#calls, this.#sqlBytesMax, (pointer) => {
      library().disconnect(cell(pointer));
      this.#connections.delete(connection);
    });
    this.#connections.add(connection);
    if (this.#sessionSql !== undefined) runNow(address, this.#sessionSql);
    return connection;
  }

  /** Lets another thread of this process connect. Its connections have to end before `close`. */
  get address(): bigint {
    return pointerIn(this.#pointer);
  }

  /** The number of open connections. */
  get openConnections(): number {
    return this.#connections.size;
  }

  /** Interrupts and closes all connections, then the database. May be called twice. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    await Promise.all([...this.#connections].map((connection) => connection.close()));
    library().close(this.#pointer);
  }
}

/** Opens a database and applies its settings. @throws DuckDbError if DuckDB refuses the path or a setting */
export function openDatabase(options: DatabaseOptions = {}): Database {
  const lib = library();
  const database = cell();
  const reason = cell();
  const path = cString(options.path ?? ':memory:');
  if (lib.open_ext(path, database, null, reason) !== 0) throw parseError(takeText(pointerIn(reason)));
  try {
    const connection = connectTo(database);
    try {
      for (const statement of settingStatements(options)) runNow(connection, statement);
    } finally {
      lib.disconnect(cell(connection));
    }
  } catch (error) {
    lib.close(database);
    throw error;
  }
  return new Database(database, options);
}

function connectTo(database: Buffer): bigint {
  const connection = cell();
  if (library().connect(pointerIn(database), connection) !== 0)
    throw new DuckDbError('INTERNAL', 'DuckDB rejected a connection');
  return pointerIn(connection);
}
