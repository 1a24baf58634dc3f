// Maps the types of Parquet to kinds of columns (https://github.com/apache/parquet-format/blob/master/LogicalTypes.md).
import { ConvertedType, ParquetError, PhysicalType, type SchemaElement, type SchemaLeaf } from '@signaldb/parquet/scan';
import { pathOf, type Values } from './column.ts';
import { converting, decimalsOf, halfFloatsOf, julianTimesOf } from './convert.ts';
import { DoubleSink, LongSink } from './number-values.ts';
import { TextSink } from './text-values.ts';
import type { ValueSink } from './value-sink.ts';

/** A leaf column of a file. */
export interface Leaf extends SchemaLeaf {
  readonly path: string;
  /** Undefined if the type isn't supported. */
  readonly type: LeafType | undefined;
  /** Used in error messages. */
  readonly typeName: string;
}

export interface LeafType {
  readonly kind: Values['kind'];
  /** Creates a sink for up to `capacity` values. Absent for booleans, whose values are codes already. */
  readonly sink?: (capacity: number) => ValueSink;
  /** Whether the bounds in the statistics apply to the values in the form in which they are returned. */
  readonly hasBounds?: boolean;
}

export const leafOf = (leaf: SchemaLeaf): Leaf => ({
  ...leaf,
  path: pathOf(...leaf.names),
  type: typeOf(leaf.element),
  typeName: nameOf(leaf.element),
});

/** For each list around the leaf, the number of names that lead to it. */
export const depthsOf = ({ lists }: SchemaLeaf): number[] => lists.map(({ depth }) => depth);

/** The error for a column of an unsupported type. */
export const unsupportedType = ({ names, typeName }: Leaf): ParquetError =>
  new ParquetError(`column ${names.join('.')} can't be read: its type ${typeName} is not supported`);

function nameOf({ type, logicalType }: SchemaElement): string {
  const physical = Object.entries(PhysicalType).find(([, number]) => number === type)?.[0] ?? 'without a name';
  const logical = Object.keys(logicalType ?? {})[0];
  return logical ? `${logical} (${physical})` : physical;
}

/** The converted type INTERVAL: months, days and milliseconds, which can't be expressed as one number. */
const interval = 21;
/** The converted types UINT_8 to UINT_64. */
const unsigned = [11, 12, 13, 14];

function typeOf(element: SchemaElement): LeafType | undefined {
  const { converted_type: converted, logicalType: logical } = element;
  if (converted === interval) return undefined;
  const stored = storedType(element);
  if (!stored?.sink) return stored;
  const { sink, kind } = stored;
  const convertedTo = (to: Values['kind'], convert: (values: Values) => Values): LeafType => ({
    kind: to,
    sink: (capacity) => converting(sink(capacity), convert),
  });
  if (converted === ConvertedType.DECIMAL || logical?.DECIMAL) {
    const scale = logical?.DECIMAL?.scale ?? element.scale ?? 0;
    return convertedTo('double', (values) => decimalsOf(values, scale));
  }
  if (kind !== 'text') return stored;
  if (element.type === PhysicalType.INT96) return convertedTo('long', julianTimesOf);
  return logical?.FLOAT16 ? convertedTo('double', halfFloatsOf) : stored;
}

function storedType({ type, type_length: width, converted_type, logicalType }: SchemaElement): LeafType | undefined {
  const isSigned = !unsigned.includes(converted_type ?? -1) && logicalType?.INTEGER?.isSigned !== false;
  switch (type) {
    case PhysicalType.BOOLEAN:
      return { kind: 'bool' };
    case PhysicalType.INT32:
      return { kind: 'long', hasBounds: isSigned, sink: (capacity) => new LongSink(4, isSigned, capacity) };
    case PhysicalType.INT64:
      return { kind: 'long', hasBounds: isSigned, sink: (capacity) => new LongSink(8, isSigned, capacity) };
    case PhysicalType.FLOAT:
      return { kind: 'double', sink: (capacity) => new DoubleSink(4, capacity) };
    case PhysicalType.DOUBLE:
      return { kind: 'double', sink: (capacity) => new DoubleSink(8, capacity) };
    case PhysicalType.BYTE_ARRAY:
      return { kind: 'text', sink: (capacity) => new TextSink(undefined, capacity) };
    case PhysicalType.INT96:
      return { kind: 'text', sink: (capacity) => new TextSink(12, capacity) };
    case PhysicalType.FIXED_LEN_BYTE_ARRAY:
      return width && width > 0 ? { kind: 'text', sink: (capacity) => new TextSink(width, capacity) } : undefined;
    default:
      return undefined;
  }
}
