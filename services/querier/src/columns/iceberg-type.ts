import { quoteIdentifier, quoteLiteral } from '@signaldb/duckdb';
import { duckDbTypeOf, type IcebergType, type SqlWords } from '@signaldb/iceberg';

const typesOfVersion3: Readonly<Record<string, string>> = {
  timestamp_ns: 'TIMESTAMP_NS',
  timestamptz_ns: 'TIMESTAMPTZ_NS',
  // All values are null. DuckDB also uses INTEGER if it knows nothing else about a column.
  unknown: 'INTEGER',
};

/** Types of format version 3 whose values can't be read. */
export const isUnreadable = (type: IcebergType): boolean =>
  typeof type === 'string' && /^(variant|geometry|geography)/.test(type);

/** The functions that create SQL for a table's values. */
export const sqlWords: SqlWords = {
  quoteIdentifier,
  quoteLiteral,
  cast: (value, type) => `TRY_CAST(${value} AS ${duckTypeOfIceberg(type)})`,
};

/** DuckDB's name for an Iceberg type. */
export const duckTypeOfIceberg = (type: IcebergType): string =>
  duckDbTypeOf(type, (newer) => typesOfVersion3[newer] ?? 'BLOB');
