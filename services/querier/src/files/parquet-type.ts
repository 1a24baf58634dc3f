import type { FileField, SchemaElement } from '@signaldb/parquet';

const convertedType = {
  utf8: 0,
  decimal: 5,
  date: 6,
  timeMillis: 7,
  timeMicros: 8,
  timestampMillis: 9,
  timestampMicros: 10,
} as const;
const physical = ['BOOLEAN', 'INTEGER', 'BIGINT', 'TIMESTAMP_NS', 'FLOAT', 'DOUBLE', 'BLOB', 'BLOB'];

/** DuckDB's name for the type as which it reads a column. */
export function duckTypeOf({ element, kind, children, isUnwrapped }: FileField): string {
  const types = children.map(duckTypeOf);
  if (kind === 'list') return `${types[0]}[]`;
  if (kind === 'map') return `MAP(${types[0]}, ${types[1] ?? 'BOOLEAN'})`;
  if (isUnwrapped) return types[0]!;
  if (children.length === 0) return leafType(element);
  return `STRUCT(${children.map(({ name }, i) => `"${name.replaceAll('"', '""')}" ${types[i]}`).join(', ')})`;
}

function leafType(element: SchemaElement): string {
  const { logicalType: logical = {}, converted_type: converted, type = 6 } = element;
  if (logical.STRING || logical.ENUM || converted === convertedType.utf8) return 'VARCHAR';
  if (logical.JSON) return 'VARCHAR';
  if (logical.UUID) return 'UUID';
  if (logical.DATE || converted === convertedType.date) return 'DATE';
  if (logical.TIME || converted === convertedType.timeMillis || converted === convertedType.timeMicros) return 'TIME';
  if (logical.TIMESTAMP) {
    if (logical.TIMESTAMP.isAdjustedToUTC) return 'TIMESTAMP WITH TIME ZONE';
    return logical.TIMESTAMP.unit.NANOS ? 'TIMESTAMP_NS' : 'TIMESTAMP';
  }
  if (converted === convertedType.timestampMillis || converted === convertedType.timestampMicros)
    return 'TIMESTAMP WITH TIME ZONE';
  if (logical.DECIMAL || converted === convertedType.decimal) {
    return `DECIMAL(${logical.DECIMAL?.precision ?? element.precision ?? 18}, ${logical.DECIMAL?.scale ?? element.scale ?? 0})`;
  }
  if (logical.INTEGER) {
    const { bitWidth, isSigned } = logical.INTEGER;
    const name = { 8: 'TINYINT', 16: 'SMALLINT', 32: 'INTEGER', 64: 'BIGINT' }[bitWidth] ?? 'BIGINT';
    return isSigned ? name : `U${name}`;
  }
  return physical[type] ?? 'BLOB';
}
