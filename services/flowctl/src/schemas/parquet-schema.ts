// https://github.com/apache/parquet-format/blob/master/LogicalTypes.md
import { decodeSchemaBytes, encodeSchemaBytes } from '@signaldb/flight';
import { type FileField, fileFields, readFooter, type SchemaElement } from '@signaldb/parquet';
import {
  Binary,
  Bool,
  type DataType,
  DateDay,
  Decimal,
  Field,
  FixedSizeBinary,
  Float16,
  Float32,
  Float64,
  Int,
  List,
  Map_,
  Null,
  Schema,
  Struct,
  Time,
  Timestamp,
  TimeUnit,
  Utf8,
} from 'apache-arrow';

/**
 * The Arrow schema of a Parquet file: the one that its writer has stored in the footer, or else the one that follows
 * from the Parquet types. Throws if the bytes are no Parquet file.
 */
export async function schemaOfParquet(file: Uint8Array): Promise<Schema> {
  const footer = await readFooter(file);
  const stored = footer.key_value_metadata?.find(({ key }) => key === 'ARROW:schema')?.value;
  if (stored) return decodeSchemaBytes(Buffer.from(stored, 'base64'));
  // The decoder checks the parameters of the types, and limits the number and depth of the fields.
  return decodeSchemaBytes(encodeSchemaBytes(new Schema(fileFields(footer.schema).map(arrowField))));
}

/** The repetition of a field that may be null. */
const optional = 1;

function arrowField(field: FileField): Field {
  return new Field(field.name, arrowType(field), field.element.repetition_type === optional);
}

function arrowType({ kind, children, element }: FileField): DataType {
  const fields = children.map(arrowField);
  if (kind === 'list') return new List(fields[0]!);
  if (kind === 'map') return new Map_(new Field('entries', new Struct(fields), false) as Field) as DataType;
  if (fields.length > 0) return new Struct(fields);
  return logicalType(element) ?? convertedType(element) ?? physicalType(element);
}

function logicalType({ logicalType: logical = {} }: SchemaElement): DataType | undefined {
  if (logical.STRING || logical.ENUM || logical.JSON) return new Utf8();
  if (logical.DECIMAL) return decimal(logical.DECIMAL);
  if (logical.DATE) return new DateDay();
  if (logical.INTEGER) return new Int(logical.INTEGER.isSigned, logical.INTEGER.bitWidth as Int['bitWidth']);
  if (logical.FLOAT16) return new Float16();
  if (logical.UNKNOWN) return new Null();
  const time = logical.TIME ?? logical.TIMESTAMP;
  if (!time) return undefined;
  const finerUnit = time.unit.MICROS ? TimeUnit.MICROSECOND : TimeUnit.NANOSECOND;
  const unit = time.unit.MILLIS ? TimeUnit.MILLISECOND : finerUnit;
  if (logical.TIME) return new Time(unit, time.unit.MILLIS ? 32 : 64);
  return new Timestamp(unit, time.isAdjustedToUTC ? 'UTC' : null);
}

/** By the numbers of `ConvertedType` in parquet.thrift, which some writers set instead of a logical type. */
const convertedTypes: Readonly<Record<number, (element: SchemaElement) => DataType>> = {
  0: () => new Utf8(),
  4: () => new Utf8(), // ENUM
  5: decimal,
  6: () => new DateDay(),
  7: () => new Time(TimeUnit.MILLISECOND, 32),
  8: () => new Time(TimeUnit.MICROSECOND, 64),
  9: () => new Timestamp(TimeUnit.MILLISECOND, 'UTC'),
  10: () => new Timestamp(TimeUnit.MICROSECOND, 'UTC'),
  11: () => new Int(false, 8),
  12: () => new Int(false, 16),
  13: () => new Int(false, 32),
  14: () => new Int(false, 64),
  15: () => new Int(true, 8),
  16: () => new Int(true, 16),
  19: () => new Utf8(), // JSON
};

function convertedType(element: SchemaElement): DataType | undefined {
  return convertedTypes[element.converted_type ?? -1]?.(element);
}

/** By the numbers of `Type` in parquet.thrift. */
const physicalTypes: readonly ((element: SchemaElement) => DataType)[] = [
  () => new Bool(),
  () => new Int(true, 32),
  () => new Int(true, 64),
  () => new Timestamp(TimeUnit.NANOSECOND), // INT96
  () => new Float32(),
  () => new Float64(),
  () => new Binary(),
  (element) => new FixedSizeBinary(element.type_length ?? 0),
];

function physicalType(element: SchemaElement): DataType {
  const type = physicalTypes[element.type ?? -1]?.(element);
  if (!type) throw new Error(`the column "${element.name}" has no known Parquet type`);
  return type;
}

function decimal({ precision = 0, scale = 0 }: Pick<SchemaElement, 'precision' | 'scale'>): DataType {
  return new Decimal(scale, precision, precision > 38 ? 256 : 128);
}
