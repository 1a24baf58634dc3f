import { type DataType, Field, Float64, Int32, Int64, List, Struct, Timestamp, TimeUnit, Utf8 } from 'apache-arrow';

/** A column of a table, with a description of its values and their unit. */
export interface ColumnDefinition {
  readonly field: Field;
  readonly comment: string;
}

export const text = new Utf8();
export const int32 = new Int32();
export const int64 = new Int64();
export const float64 = new Float64();

/** The description of time units in comments. */
export const ns = 'nanoseconds since 1970-01-01 UTC';

/** Defines a column that is never null. */
export const required = (name: string, type: DataType, comment: string): ColumnDefinition => ({
  field: new Field(name, type, false),
  comment,
});

/** Defines a nullable column. */
export const optional = (name: string, type: DataType, comment: string): ColumnDefinition => ({
  field: new Field(name, type, true),
  comment,
});

/** A list type whose elements are never null. */
export const listOf = (type: DataType): List => new List(new Field('element', type, false));

/** A list of structs. The names of nullable fields end with `?`. */
export const structsOf = (fields: Readonly<Record<string, DataType>>): List =>
  listOf(
    new Struct(
      Object.entries(fields).map(([name, type]) => new Field(name.replace('?', ''), type, name.endsWith('?'))),
    ),
  );

/** Attributes that have no separate columns: the keys, and the values in OTLP's JSON. */
export const keyValueListType: List = structsOf({ key: text, value: text });

/** The column for attributes that have no separate columns. Its comment begins with `whose`: `Span attributes`. */
export const overflow = (prefix: string, whose: string): ColumnDefinition =>
  optional(
    `${prefix}_overflow`,
    keyValueListType,
    `${whose} without a separate column: keys, and values in OTLP’s JSON`,
  );

/** The column by which the tables of signals are partitioned. */
export const hourColumn = 'hour';

export const hour: ColumnDefinition = required(
  hourColumn,
  new Timestamp(TimeUnit.MICROSECOND, 'UTC'),
  'Hour of the row’s time, UTC: the table is partitioned by it; 1970-01-01T00 for times outside of 2000 to 2099',
);

/** The resource and instrumentation scope of a row. */
export const originColumns: readonly ColumnDefinition[] = [
  optional('service_name', text, 'Resource attribute service.name; null if the resource has none'),
  optional('scope_name', text, 'Name of the instrumentation scope'),
  optional('scope_version', text, 'Version of the instrumentation scope'),
  optional('resource_schema_url', text, 'Schema URL of the resource'),
  optional('scope_schema_url', text, 'Schema URL of the instrumentation scope'),
  optional(
    'resource_dropped_attributes_count',
    int64,
    'Attributes that the sender dropped from the resource; null if there are none',
  ),
  optional(
    'scope_dropped_attributes_count',
    int64,
    'Attributes that the sender dropped from the scope; null if there are none',
  ),
  optional('resource_entity_refs', text, 'Entities that the resource represents, as OTLP’s JSON array'),
];
