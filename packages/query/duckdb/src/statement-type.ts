/** DuckDB's types of statements, in the order of the numbers in its C interface. */
const names = [
  'INVALID', 'SELECT', 'INSERT', 'UPDATE', 'EXPLAIN', 'DELETE', 'PREPARE', 'CREATE', 'EXECUTE', 'ALTER', 'TRANSACTION', 'COPY', 'ANALYZE',
  'VARIABLE_SET', 'CREATE_FUNC', 'DROP', 'EXPORT', 'PRAGMA', 'VACUUM', 'CALL', 'SET', 'LOAD', 'RELATION', 'EXTENSION', 'LOGICAL_PLAN',
  'ATTACH', 'DETACH', 'MULTI', 'COPY_DATABASE', 'UPDATE_EXTENSIONS', 'MERGE_INTO',
] as const; // biome-ignore format: a table

/** The type of a statement. DuckDB counts DESCRIBE, SHOW and SUMMARIZE as `SELECT` or `EXPLAIN`. */
export type StatementType = (typeof names)[number] | 'OTHER';

/** The name of a `duckdb_statement_type`. */
export function statementTypeOf(code: number): StatementType {
  return names[code] ?? 'OTHER';
}
