import { quoteIdentifier, quoteLiteral } from '@signaldb/duckdb';
import { type IcebergType, isDecimal, type SqlWords } from '@signaldb/iceberg';

const primitives: Readonly<Record<string, string>> = {
  boolean: 'BOOLEAN',
  int: 'INTEGER',
  long: 'BIGINT',
  float: 'FLOAT',
  double: 'DOUBLE',
  string: 'VARCHAR',
  binary: 'BLOB',
  date: 'DATE',
  time: 'TIME',
  timestamp: 'TIMESTAMP',
  timestamptz: 'TIMESTAMP WITH TIME ZONE',
  timestamp_ns: 'TIMESTAMP_NS',
  // DuckDB has no type for nanoseconds with a time zone. It reads such columns in microseconds.
  timestamptz_ns: 'TIMESTAMP WITH TIME ZONE',
  uuid: 'UUID',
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
export function duckTypeOfIceberg(type: IcebergType): string {
  if (typeof type === 'string') {
    const known = primitives[type];
    if (known !== undefined) return known;
    return isDecimal(type) ? type.toUpperCase() : 'BLOB';
  }
  switch (type.type) {
    case 'list':
      return `${duckTypeOfIceberg(type.element)}[]`;
    case 'map':
      return `MAP(${duckTypeOfIceberg(type.key)}, ${duckTypeOfIceberg(type.value)})`;
    case 'struct':
      return `STRUCT(${type.fields.map((f) => `"${f.name.replaceAll('"', '""')}" ${duckTypeOfIceberg(f.type)}`).join(', ')})`;
  }
}
