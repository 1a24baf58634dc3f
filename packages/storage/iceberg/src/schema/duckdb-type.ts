import { type IcebergType, isDecimal, isList, isMap, isStruct } from './schema.ts';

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
  uuid: 'UUID',
};

/**
 * DuckDB's name for a type.
 * @param ofNewer names the types that format version 2 doesn't have, or throws
 */
export function duckDbTypeOf(type: IcebergType, ofNewer: (type: string) => string): string {
  const of = (inner: IcebergType) => duckDbTypeOf(inner, ofNewer);
  if (isStruct(type))
    return `STRUCT(${type.fields.map((field) => `"${field.name.replaceAll('"', '""')}" ${of(field.type)}`).join(', ')})`;
  if (isList(type)) return `${of(type.element)}[]`;
  if (isMap(type)) return `MAP(${of(type.key)}, ${of(type.value)})`;
  if (isDecimal(type)) return type.toUpperCase();
  return type.startsWith('fixed') ? 'BLOB' : (primitives[type] ?? ofNewer(type));
}
