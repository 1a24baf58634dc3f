import { openDatabase, quoteIdentifier, readParquet } from '@signaldb/duckdb';
import { fileFields, readFileFooter } from '@signaldb/parquet';

/** Reads files as another engine does. */
export interface DuckDbReader {
  /** The rows of a query, in which `FILES` stands for Parquet files. */
  query(files: readonly string[], sql: string): Promise<unknown[][]>;
  close(): Promise<void>;
}

export async function openDuckDbReader(): Promise<DuckDbReader> {
  const database = openDatabase({});
  return {
    async query(files, sql) {
      const connection = database.connect();
      try {
        const result = await connection.query(sql.replaceAll('FILES', await rowsSql(files)));
        const rows: unknown[][] = [];
        for await (const batch of result) {
          for (const row of batch) rows.push(batch.schema.fields.map(({ name }) => plain(row[name])));
        }
        return rows;
      } finally {
        await connection.close();
      }
    },
    close: async () => database.close(),
  };
}

/** SQL for the rows of files. Columns have the table's names, and not those that Iceberg's writers give them in files. */
export async function rowsSql(files: readonly string[]): Promise<string> {
  const scans = files.map(async (path) => {
    const columns = fileFields((await readFileFooter(path)).schema).map(
      ({ name }) => `${quoteIdentifier(name)} AS ${quoteIdentifier(name.replaceAll('_x2E', '.'))}`,
    );
    return `SELECT ${columns.join(', ')} FROM ${readParquet(path)}`;
  });
  return `(${(await Promise.all(scans)).join(' UNION ALL BY NAME ')})`;
}

/** int64 values become text, so that rows can be compared with literals. */
const plain = (value: unknown): unknown => (typeof value === 'bigint' ? String(value) : value);
