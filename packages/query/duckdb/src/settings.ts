import { DuckDbError } from './error.ts';
import { quoteLiteral } from './quote.ts';

/** Limits and permissions of a database. */
export interface DatabaseSettings {
  /** The limit of DuckDB's buffers in bytes, or a text such as `512MB`. */
  readonly memoryLimit?: number | string;
  /** The number of threads for a query, including the caller's. */
  readonly threads?: number;
  /** The folder for data that doesn't fit into memory. Without it, such queries fail. */
  readonly tempDirectory?: string;
  /** The limit of `tempDirectory` in bytes, or a text such as `1GB`. */
  readonly tempDirectoryBytesMax?: number | string;
  /**
   * The folders that SQL may read and write. If it is set, even to an empty list, all other files and the network are
   * refused.
   */
  readonly allowedDirectories?: readonly string[];
  /** SQL can't change settings, load extensions, or access files outside `allowedDirectories` (default: none). */
  readonly locked?: boolean;
  /** Other settings of DuckDB, by name. */
  readonly settings?: Readonly<Record<string, string | number | boolean>>;
}

/**
 * Users' SQL is stored in views, rules, pipelines and dashboards, so its meaning must not change with DuckDB's defaults.
 * With those, `a ~ 'b'` would also match a part of a string, and a DELETE would remove more rows.
 */
const dialect: readonly [string, string][] = [
  ['regex_match_operator_semantics', "'full'"],
  ['lambda_syntax', "'ENABLE_SINGLE_ARROW'"],
  ['error_on_division_by_zero', 'false'],
  // A column of nothing but NULL is an INTEGER, which tables can store.
  ['legacy_disable_null_type', 'true'],
];

/** The statements that apply the settings. Their order matters, because some settings forbid later changes. */
export function settingStatements(options: DatabaseSettings): string[] {
  const boxed = options.locked === true || options.allowedDirectories !== undefined;
  const settings: [string, string][] = [
    ['errors_as_json', 'true'],
    ['autoinstall_known_extensions', 'false'],
    ['autoload_known_extensions', 'false'],
    ['allow_community_extensions', 'false'],
    ['TimeZone', "'UTC'"],
    ...dialect,
    ['temp_directory', literal(options.tempDirectory ?? '')],
  ];
  if (options.memoryLimit !== undefined) settings.push(['memory_limit', literal(byteSize(options.memoryLimit))]);
  if (options.threads !== undefined) settings.push(['threads', literal(options.threads)]);
  if (options.tempDirectoryBytesMax !== undefined) {
    settings.push(['max_temp_directory_size', literal(byteSize(options.tempDirectoryBytesMax))]);
  }
  for (const [name, value] of Object.entries(options.settings ?? {}))
    settings.push([settingName(name), literal(value)]);
  if (boxed) {
    settings.push(['allowed_directories', `[${(options.allowedDirectories ?? []).map(literal).join(', ')}]`]);
    settings.push(['enable_external_access', 'false']);
  }
  if (options.locked === true)
    settings.push(
      ['show_behavior', "'table'"],
      ['secret_directory', "''"],
      ['allow_persistent_secrets', 'false'],
      ['lock_configuration', 'true'],
    );
  return settings.map(([name, value]) => `SET GLOBAL ${name} = ${value}`);
}

function byteSize(size: number | string): string {
  return typeof size === 'number' ? `${Math.floor(size)}B` : size;
}

function settingName(name: string): string {
  if (!/^[A-Za-z_]+$/.test(name))
    throw new DuckDbError('Parameter', `${JSON.stringify(name)} is not a valid name of a setting`);
  return name;
}

/** Converts a value to SQL text. */
function literal(value: string | number | boolean): string {
  return typeof value === 'string' ? quoteLiteral(value) : String(value);
}
