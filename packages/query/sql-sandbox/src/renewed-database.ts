import { type Connection, type Database, type DatabaseOptions, openDatabase } from '@signaldb/duckdb';
import { disposable } from '@signaldb/runtime/async';

/** The shortest time between two checks of the footer cache, and how far it may exceed twice its first size. */
const defaults = { checkMs: 30_000, spareBytes: 16 << 20 };

async function footerBytes(connection: Connection): Promise<number> {
  const sql = "SELECT sum(memory_usage_bytes)::DOUBLE FROM duckdb_memory() WHERE tag = 'OBJECT_CACHE'";
  const result = await connection.query(sql, { stream: false });
  return (await result.table()).getChildAt(0)!.get(0);
}

/**
 * A DuckDB instance that is replaced when its cache of Parquet footers has grown. DuckDB keeps the footer of every file
 * that it has read, even after the file is deleted, and can't be told to drop some. The cache's size at the first check
 * stands for the files in use. Once it has more than doubled, a new instance is opened between two calls.
 */
export class RenewedDatabase {
  readonly #options: DatabaseOptions;
  readonly #limits: typeof defaults;
  #database: Database;
  #calls = 0;
  #checkedMs = performance.now();
  #firstBytes: number | undefined;
  #checking: Promise<void> = Promise.resolve();

  constructor(options: DatabaseOptions, limits = defaults) {
    this.#options = options;
    this.#limits = limits;
    this.#database = openDatabase(options);
  }

  async withConnection<T>(work: (connection: Connection, database: Database) => Promise<T>): Promise<T> {
    this.#calls++;
    try {
      await this.#checking;
      return await this.#connected(work);
    } finally {
      const isIdle = --this.#calls === 0;
      if (isIdle && performance.now() - this.#checkedMs >= this.#limits.checkMs) this.#checking = this.#check();
    }
  }

  async #connected<T>(work: (connection: Connection, database: Database) => Promise<T>): Promise<T> {
    await using connection = disposable(this.#database.connect());
    return await work(connection, this.#database);
  }

  async #check(): Promise<void> {
    this.#checkedMs = performance.now();
    // If the query fails, NaN fails the comparison below, so a broken instance is replaced too.
    const bytes = await this.#connected(footerBytes).catch(() => Number.NaN);
    this.#firstBytes ??= bytes;
    if (bytes <= 2 * this.#firstBytes + this.#limits.spareBytes) return;
    await this.#database.close();
    this.#database = openDatabase(this.#options);
    this.#firstBytes = undefined;
  }
}
