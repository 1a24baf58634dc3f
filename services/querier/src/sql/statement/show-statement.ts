import { isNode, isWord, type TreeNode, tokensOf } from '@signaldb/duckdb/syntax';
import { GrpcError, Status } from '@signaldb/grpc';

const listings: Readonly<Record<string, string>> = {
  tables: 'SELECT table_name AS name FROM information_schema.tables ORDER BY name',
  __show_tables_expanded: `SELECT table_catalog AS database, table_schema AS schema, table_name AS name,
      list(column_name ORDER BY ordinal_position) AS column_names, list(data_type ORDER BY ordinal_position) AS column_types, false AS temporary
    FROM information_schema.columns GROUP BY ALL ORDER BY name`,
  databases: 'SELECT DISTINCT catalog_name AS database_name FROM information_schema.schemata',
  schemas: 'SELECT catalog_name AS database_name, schema_name FROM information_schema.schemata',
};

/**
 * The query that answers a SHOW statement. DuckDB itself would list the contents of its session, not those of the
 * tenant, and would take a name for that of a setting. Undefined for any other statement.
 * @throws GrpcError INVALID_ARGUMENT if SHOW doesn't support the argument
 */
export function showStatement(sql: string, tree: TreeNode, shows: readonly string[]): string | undefined {
  if (shows.length === 0) return undefined;
  const [shown] = shows;
  const name = shown!.replaceAll('"', '');
  const from = tree.from_table;
  const isAlone = isNode(from) && from.type === 'SHOW_REF' && !tree.where_clause;
  const listing = Object.hasOwn(listings, name) ? listings[name] : undefined;
  if (isAlone && from.show_type === 'SHOW_SPECIAL' && listing !== undefined) return listing;
  const [first] = tokensOf(sql);
  // DESC has the same length, so positions stay the same.
  if (isAlone && from.show_type === 'SHOW' && isWord(first, 'SHOW'))
    return `${sql.slice(0, first!.start)}DESC${sql.slice(first!.end)}`;
  throw new GrpcError(
    Status.INVALID_ARGUMENT,
    isAlone
      ? 'line 1, column 1: SHOW supports TABLES, ALL TABLES, SCHEMAS, DATABASES and the name of a table; query information_schema for anything else'
      : 'SHOW can’t be part of another statement; select from information_schema.tables instead',
  );
}
