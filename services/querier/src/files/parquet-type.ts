import type { FileField, SchemaElement } from '@signaldb/parquet';
import { ConvertedType } from '@signaldb/parquet/scan';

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
  if (logical.STRING || logical.ENUM || converted === ConvertedType.UTF8) return 'VARCHAR';
  if (logical.JSON) return 'VARCHAR';
  if (logical.UUID) return 'UUID';
  if (logical.DATE || converted === ConvertedType.DATE) return 'DATE';
  if (logical.TIME || converted === ConvertedType.TIME_MILLIS || converted === ConvertedType.TIME_MICROS) return 'TIME';
  if (logical.TIMESTAMP) {
    const { isAdjustedToUTC, unit } = logical.TIMESTAMP;
    if (unit.NANOS) return isAdjustedToUTC ? 'TIMESTAMPTZ_NS' : 'TIMESTAMP_NS';
    return isAdjustedToUTC ? 'TIMESTAMP WITH TIME ZONE' : 'TIMESTAMP';
  }
  if (converted === ConvertedType.TIMESTAMP_MILLIS || converted === ConvertedType.TIMESTAMP_MICROS)
    return 'TIMESTAMP WITH TIME ZONE';
  if (logical.DECIMAL || converted === ConvertedType.DECIMAL) {
    return `DECIMAL(${logical.DECIMAL?.precision ?? element.precision ?? 18}, ${logical.DECIMAL?.scale ?? element.scale ?? 0})`;
  }
  if (logical.INTEGER) {
    const { bitWidth, isSigned } = logical.INTEGER;
    const name = { 8: 'TINYINT', 16: 'SMALLINT', 32: 'INTEGER', 64: 'BIGINT' }[bitWidth] ?? 'BIGINT';
    return isSigned ? name : `U${name}`;
  }
  return physical[type] ?? 'BLOB';
}
