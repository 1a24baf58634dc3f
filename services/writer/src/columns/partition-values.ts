// The values of an Arrow column, in the form that Iceberg's partition transforms need.
import { SchemaError, type Value } from '@signaldb/iceberg';
import {
  type Data,
  type Date_,
  DateUnit,
  type RecordBatch,
  type Time,
  type Timestamp,
  TimeUnit,
  Type,
} from 'apache-arrow';

/** The value of a row. null if the column, or a struct around it, is null there. */
export type ReadValue = (row: number) => Value | null;

/**
 * Reads a column, or a field of nested structs, as values of an Iceberg type. A column that the batch lacks is null.
 * Throws SchemaError for an Arrow type without such values.
 */
export function valuesOf(batch: RecordBatch, path: readonly string[], type: string): ReadValue {
  let data: Data = batch.data;
  const around: Data[] = [];
  for (const name of path) {
    if (data.typeId !== Type.Struct) throw unreadable(path.join('.'), data, type);
    if (data !== batch.data) around.push(data);
    const place = data.type.children.findIndex((field: { readonly name: string }) => field.name === name);
    if (place < 0) return () => null;
    data = data.children[place]!;
  }
  const read = readerOf(data, type, path.join('.'));
  if (around.length === 0) return read;
  return (row) => (around.every((struct) => struct.getValid(row)) ? read(row) : null);
}

function readerOf(data: Data, type: string, name: string): ReadValue {
  const read = presentReader(data, type, name);
  return data.nullCount === 0 ? read : (row) => (data.getValid(row) ? read(row) : null);
}

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/**
 * Reads the buffers directly, because the values of apache-arrow lose microseconds and a byte-order mark at the
 * beginning of a text.
 */
function presentReader(data: Data, type: string, name: string): ReadValue {
  const { values, valueOffsets, stride } = data;
  const bytesAt = (row: number) =>
    (values as Uint8Array).subarray(Number(valueOffsets[row]), Number(valueOffsets[row + 1]));
  const wordsAt = (row: number) => values.subarray(row * stride, (row + 1) * stride);
  switch (data.typeId) {
    case Type.Dictionary:
      return dictionaryReader(data, type, name);
    case Type.Bool:
      return (row) => ((values[(data.offset + row) >> 3]! >> ((data.offset + row) & 7)) & 1) === 1;
    case Type.Int:
      if (type === 'int') return (row) => Number(values[row]);
      if (type === 'long') return (row) => BigInt(values[row]!);
      break;
    case Type.Float:
      return (row) => values[row]!;
    case Type.Date:
      return (data.type as Date_).unit === DateUnit.DAY
        ? (row) => values[row]!
        : (row) => Math.floor(Number(values[row]) / 86_400_000);
    case Type.Time:
    case Type.Timestamp:
      return inMicroseconds(values, (data.type as Time | Timestamp).unit);
    case Type.Decimal:
      return (row) => decimalValue(wordsAt(row) as unknown as Uint32Array);
    case Type.Utf8:
    case Type.LargeUtf8:
      return (row) => decoder.decode(bytesAt(row));
    case Type.Binary:
    case Type.LargeBinary:
      return bytesAt;
    case Type.FixedSizeBinary:
      return type === 'uuid' ? (row) => uuidText(wordsAt(row)) : wordsAt;
    default:
  }
  throw unreadable(name, data, type);
}

function inMicroseconds(values: ArrayLike<number | bigint>, unit: TimeUnit): ReadValue {
  const factor = { [TimeUnit.SECOND]: 1_000_000n, [TimeUnit.MILLISECOND]: 1000n, [TimeUnit.MICROSECOND]: 1n };
  if (unit !== TimeUnit.NANOSECOND) return (row) => BigInt(values[row]!) * factor[unit];
  return (row) => {
    const nanoseconds = BigInt(values[row]!);
    return (nanoseconds - (((nanoseconds % 1000n) + 1000n) % 1000n)) / 1000n;
  };
}

function dictionaryReader(data: Data, type: string, name: string): ReadValue {
  const chunks = data.dictionary!.data.map((chunk) => ({ length: chunk.length, read: readerOf(chunk, type, name) }));
  return (row) => {
    let place = Number(data.values[row]);
    for (const { length, read } of chunks) {
      if (place < length) return read(place);
      place -= length;
    }
    return null;
  };
}

/** 128 bits as 32-bit words, the lowest first. */
function decimalValue([a, b, c, d]: Uint32Array): bigint {
  return (BigInt(d! | 0) << 96n) | (BigInt(c!) << 64n) | (BigInt(b!) << 32n) | BigInt(a!);
}

const uuidText = (bytes: Uint8Array): string =>
  Buffer.from(bytes)
    .toString('hex')
    .replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5');

const unreadable = (name: string, data: Data, type: string) =>
  new SchemaError(
    'UNSUPPORTED_TYPE',
    `column "${name}" is ${data.type}, and the table is partitioned by it as ${type}`,
  );
