import { DataType, Field, Schema } from 'apache-arrow';

/**
 * Adds the digits of decimal columns to their metadata. The JDBC driver takes precision and scale from there, and not from
 * the type. https://arrow.apache.org/docs/format/FlightSql.html#sql-metadata
 */
export function withDigits(schema: Schema): Schema {
  if (!schema.fields.some(({ type }) => DataType.isDecimal(type))) return schema;
  const fields = schema.fields.map((field) => {
    const { name, type, nullable, metadata } = field;
    if (!DataType.isDecimal(type)) return field;
    const digits = new Map(metadata)
      .set('ARROW:FLIGHT:SQL:PRECISION', String(type.precision))
      .set('ARROW:FLIGHT:SQL:SCALE', String(type.scale));
    return new Field(name, type, nullable, digits);
  });
  return new Schema(fields, schema.metadata);
}
