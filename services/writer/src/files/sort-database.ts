import { type Connection, type Database, openDatabase } from '@signaldb/duckdb';

/** The database that reads the rows of files to sort or filter them. It is opened when it is needed. */
export class SortDatabase {
  #database: Database | undefined;
  readonly #tempDirectory: string | undefined;

  /** @param tempDirectory takes what doesn't fit into memory */
  constructor(tempDirectory?: string) {
    this.#tempDirectory = tempDirectory;
  }

  connect(): Connection {
    // It reads each file once, so a cache would only fill its memory.
    this.#database ??= openDatabase({
      memoryLimit: '256MB',
      threads: 1,
      ...(this.#tempDirectory !== undefined && { tempDirectory: this.#tempDirectory }),
      settings: { enable_external_file_cache: false },
      // The default lets each stream hold 10 MiB, beside the memory limit.
      sessionSql: "SET max_streaming_buffer_size = '1KB'",
    });
    return this.#database.connect();
  }

  /** DuckDB keeps the memory of its largest sort until it is closed. The next use opens it again. */
  async close(): Promise<void> {
    const open = this.#database;
    this.#database = undefined;
    await open?.close();
  }
}
