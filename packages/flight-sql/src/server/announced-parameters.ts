import { DataType, Field, Schema, TimeMillisecond, TimestampMillisecond, Utf8 } from 'apache-arrow';

/**
 * The schema of parameters that is sent to clients. The JDBC driver binds values to vectors of exactly these types. It
 * can't write to a vector of type Null, so that becomes text. It always writes times and timestamps in milliseconds, so
 * they are announced in milliseconds. (Other drivers use the types of the given values.)
 */
export function announcedParameters(schema: Schema): Schema {
  const fields = schema.fields.map(({ name, type, nullable, metadata }) => {
    return new Field(name, announcedType(type), nullable, metadata);
  });
  return new Schema(fields, schema.metadata);
}

function announcedType(type: DataType): DataType {
  if (DataType.isNull(type)) return new Utf8();
  if (DataType.isTimestamp(type)) return new TimestampMillisecond(type.timezone);
  if (DataType.isTime(type)) return new TimeMillisecond();
  return type;
}
