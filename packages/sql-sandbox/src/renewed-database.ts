import { type Connection, type Database, type DatabaseOptions, openDatabase } from '@signaldb/duckdb';

/** How often the size of the footers is checked at most, and what they may take without a reason. */
const defaults = { checkMs: 30_000, spareBytes: 16 << 20 };

async function footerBytes(connection: Connection): Promise<number> {
  const sql = "SELECT sum(memory_usage_bytes)::DOUBLE FROM duckdb_memory() WHERE tag = 'OBJECT_CACHE'";
  const result = await connection.query(sql, { stream: false });
  return (await result.table()).getChildAt(0)!.get(0);
}

/**
 * A database that keeps nothing but footers between connections. DuckDB keeps those of all files that it has ever read,
 * up to its memory limit, and can't be told to drop some. Most of these files soon leave their table. So the database
 * is replaced between two calls, once the footers take twice as much as at the first check, which has those in use.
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

  async withConnection<T>(work: (connection: Connection) => Promise<T>): Promise<T> {
    this.#calls++;
    try {
      await this.#checking;
      return await this.#connected(work);
    } finally {
      const isIdle = --this.#calls === 0;
      if (isIdle && performance.now() - this.#checkedMs >= this.#limits.checkMs) this.#checking = this.#check();
    }
  }

  async #connected<T>(work: (connection: Connection) => Promise<T>): Promise<T> {
    const connection = this.#database.connect();
    try {
      return await work(connection);
    } finally {
      await connection.close();
    }
  }

  async #check(): Promise<void> {
    this.#checkedMs = performance.now();
    // A database that can't answer this is replaced too.
    const bytes = await this.#connected(footerBytes).catch(() => Number.NaN);
    this.#firstBytes ??= bytes;
    if (bytes <= 2 * this.#firstBytes + this.#limits.spareBytes) return;
    await this.#database.close();
    this.#database = openDatabase(this.#options);
    this.#firstBytes = undefined;
  }
}
