import {
  Binary,
  Bool,
  DataType,
  DateDay,
  DateMillisecond,
  Decimal,
  Dictionary,
  Duration,
  Field,
  FixedSizeBinary,
  FixedSizeList,
  Float16,
  Float32,
  Float64,
  Int8,
  Int16,
  Int32,
  Int64,
  Interval,
  IntervalUnit,
  LargeBinary,
  LargeUtf8,
  List,
  Map_,
  Null,
  Schema,
  SparseUnion,
  Struct,
  Time,
  Timestamp,
  TimeUnit,
  Uint8,
  Uint16,
  Uint32,
  Uint64,
  Utf8,
} from 'apache-arrow';
import { DuckDbError } from '../error.ts';
import type { CSchema } from './c-schema.ts';

/**
 * The types without parameters and children, by their format strings.
 * @see https://arrow.apache.org/docs/format/CDataInterface.html#data-type-description-format-strings
 */
const plainTypes: Readonly<Record<string, DataType>> = {
  n: new Null(),
  b: new Bool(),
  c: new Int8(),
  C: new Uint8(),
  s: new Int16(),
  S: new Uint16(),
  i: new Int32(),
  I: new Uint32(),
  l: new Int64(),
  L: new Uint64(),
  e: new Float16(),
  f: new Float32(),
  g: new Float64(),
  z: new Binary(),
  Z: new LargeBinary(),
  u: new Utf8(),
  U: new LargeUtf8(),
  tdD: new DateDay(),
  tdm: new DateMillisecond(),
  tts: new Time(TimeUnit.SECOND, 32),
  ttm: new Time(TimeUnit.MILLISECOND, 32),
  ttu: new Time(TimeUnit.MICROSECOND, 64),
  ttn: new Time(TimeUnit.NANOSECOND, 64),
  tDs: new Duration(TimeUnit.SECOND),
  tDm: new Duration(TimeUnit.MILLISECOND),
  tDu: new Duration(TimeUnit.MICROSECOND),
  tDn: new Duration(TimeUnit.NANOSECOND),
  tiM: new Interval(IntervalUnit.YEAR_MONTH),
  tiD: new Interval(IntervalUnit.DAY_TIME),
  tin: new Interval(IntervalUnit.MONTH_DAY_NANO),
};

const plainFormats = new Map(Object.entries(plainTypes).map(([format, type]) => [String(type), format]));

/** In the order of `TimeUnit`. */
const unitLetters = 'smun';

/** Converts the root struct of a C schema to an Arrow schema. @throws DuckDbError `Unsupported`, naming the column */
export function toSchema(root: CSchema): Schema {
  return new Schema(root.children.map((child) => toField(child)));
}

function toField(c: CSchema): Field {
  return new Field(c.name, toType(c), c.nullable);
}

/** The items of a list, with the name that other Arrow writers use. DuckDB names them `l` or not at all. */
function itemOf({ children: [item] }: CSchema): Field {
  return new Field('item', toType(item!), item!.nullable);
}

function toType(c: CSchema): DataType {
  if (c.dictionary !== undefined) {
    return new Dictionary(toType(c.dictionary), plainType(c) as Dictionary['indices']);
  }
  const [kind, argument = ''] = splitFormat(c.format);
  switch (kind) {
    case '+l':
      return new List(itemOf(c));
    case '+w':
      return new FixedSizeList(Number(argument), itemOf(c));
    case '+s':
      return new Struct(c.children.map((child) => toField(child)));
    case '+m': {
      // In Arrow, entries and keys of a map are never null, whatever the flags say.
      const [key, value] = c.children[0]!.children;
      const entries = new Struct([new Field('key', toType(key!), false), new Field('value', toType(value!), true)]);
      return new Map_(new Field('entries', entries, false) as never);
    }
    case '+us':
      return new SparseUnion(
        argument.split(',').map(Number),
        c.children.map((child) => toField(child)),
      );
    case 'd': {
      const [precision = 0, scale = 0, bits = 128] = argument.split(',').map(Number);
      return new Decimal(scale, precision, bits);
    }
    case 'w':
      return new FixedSizeBinary(Number(argument));
    case 'tss':
    case 'tsm':
    case 'tsu':
    case 'tsn':
      return new Timestamp(unitLetters.indexOf(kind[2]!), argument === '' ? null : argument);
    default:
      return plainType(c);
  }
}

function plainType(c: CSchema): DataType {
  const type = plainTypes[c.format];
  if (type === undefined) {
    throw new DuckDbError(
      'Unsupported',
      `column "${c.name}" has an Arrow type (${c.format}) that can't be sent; cast it, for example to VARCHAR`,
    );
  }
  return type;
}

function splitFormat(format: string): [kind: string, argument?: string] {
  const colon = format.indexOf(':');
  return colon < 0 ? [format] : [format.slice(0, colon), format.slice(colon + 1)];
}

/** The format string of a type, without its children and dictionary. @throws DuckDbError `Unsupported` */
export function formatOf(type: DataType): string {
  if (DataType.isUtf8View(type)) return 'vu';
  if (DataType.isBinaryView(type)) return 'vz';
  if (DataType.isFixedSizeBinary(type)) return `w:${type.byteWidth}`;
  if (DataType.isDecimal(type))
    return `d:${type.precision},${type.scale}${type.bitWidth === 128 ? '' : `,${type.bitWidth}`}`;
  if (DataType.isTimestamp(type)) return `ts${unitLetters[type.unit]}:${type.timezone ?? ''}`;
  if (DataType.isList(type)) return '+l';
  if (DataType.isLargeList(type)) return '+L';
  if (DataType.isStruct(type)) return '+s';
  if (DataType.isMap(type)) return '+m';
  if (DataType.isFixedSizeList(type)) return `+w:${type.listSize}`;
  const format = plainFormats.get(String(type));
  if (format === undefined)
    throw new DuckDbError('Unsupported', `Arrow type ${String(type)} is not supported by DuckDB`);
  return format;
}
