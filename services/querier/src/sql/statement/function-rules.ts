import { tableFunctions as builtinTableFunctions } from '../builtins/table-functions.ts';

/** DuckDB's functions that are allowed in FROM. */
const tableFunctions = new Set([
  'generate_series',
  'icu_calendar_names',
  'json_each',
  'json_tree',
  'pg_timezone_names',
  'range',
  'repeat',
  'repeat_row',
  'unnest',
]);

const builtins = new Set(builtinTableFunctions.map(({ name }) => name));

/**
 * Functions that access more than the rows: settings, the log, other SQL, waiting, internals. DuckDB's locked
 * configuration already refuses most of what they could do. This is a second line of defence.
 */
const refusedFunctions = new Set([
  'combine',
  'combine_aggr',
  'create_sort_key',
  'current_query',
  'current_setting',
  'currval',
  'finalize',
  'get_block_size',
  'getenv',
  'getvariable',
  'index_key',
  'json_execute_serialized_sql',
  'json_serialize_plan',
  'nextval',
  'parse_duckdb_log_message',
  'pg_get_constraintdef',
  'pg_get_viewdef',
  'pg_sleep',
  'setseed',
  'setval',
  'sleep_ms',
  'stats',
  'to_aggregate_state',
  'write_log',
]);

export function isTableFunctionAllowed(name: string): boolean {
  return tableFunctions.has(name.toLowerCase()) || builtins.has(name.toLowerCase());
}

export function isFunctionRefused(name: string): boolean {
  const lower = name.toLowerCase();
  return refusedFunctions.has(lower) || lower.startsWith('__');
}

/** The names of SignalDB's own functions for FROM. */
export const builtinTableFunctionNames: readonly string[] = [...builtins];

const files = /^(read_|parquet_|sniff_|glob$|arrow_scan|iceberg_|delta_|sqlite_|postgres_|mysql_)/;
const catalogs = /^(duckdb_|pragma_|show_|pg_|sqlite_master|which_secret|test_)/;

/** What to use instead of a function that isn't allowed in FROM. */
export function insteadOf(name: string): string {
  const lower = name.toLowerCase();
  if (files.test(lower)) return 'SQL can read only the tenant’s tables, not files';
  if (catalogs.test(lower)) return 'query information_schema.tables and information_schema.columns instead';
  return `FROM supports these functions: ${[...builtins, ...tableFunctions].join(', ')}`;
}
