/** Quotes a name for SQL, whatever it contains. */
export function quoteIdentifier(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

/**
 * Converts text to an SQL expression, whatever it contains. Statements can't contain NUL characters, so those become
 * `chr(0)`.
 */
export function quoteLiteral(text: string): string {
  const quoted = text.split('\0').map((part) => `'${part.replaceAll("'", "''")}'`);
  return quoted.length === 1 ? quoted[0]! : `(${quoted.join(' || chr(0) || ')})`;
}

/**
 * SQL for a scan of Parquet files, with options such as `union_by_name = true`. By default, DuckDB would replace a
 * column's values if any directory of the path has a name such as `env=prod`.
 */
export function readParquet(paths: string | readonly string[], ...options: readonly string[]): string {
  const list = [paths].flat().map(quoteLiteral).join(', ');
  return `read_parquet([${list}], ${['hive_partitioning = false', ...options].join(', ')})`;
}
