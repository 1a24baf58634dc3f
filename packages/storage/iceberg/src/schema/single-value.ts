import { Buffer } from 'node:buffer';
import type { PrimitiveType } from './schema.ts';

/**
 * A value of a primitive type: boolean; number for int, float, double and date (days); bigint for long, time,
 * timestamps (microseconds, or nanoseconds) and decimal (unscaled); string for string and uuid; bytes for binary and fixed.
 */
export type Value = boolean | number | bigint | string | Uint8Array;

/**
 * Encodes a value in binary single-value serialization, which is used for bounds.
 * https://iceberg.apache.org/spec/#appendix-d-single-value-serialization Throws RangeError for other types.
 */
export function serializeValue(type: PrimitiveType, value: Value): Uint8Array {
  switch (type) {
    case 'boolean':
      return Buffer.from([value ? 1 : 0]);
    case 'int':
    case 'date':
      return fixedWidth(4, (bytes) => bytes.writeInt32LE(Number(value)));
    case 'long':
    case 'time':
    case 'timestamp':
    case 'timestamptz':
    case 'timestamp_ns':
    case 'timestamptz_ns':
      return fixedWidth(8, (bytes) => bytes.writeBigInt64LE(BigInt(value as bigint)));
    case 'float':
      return fixedWidth(4, (bytes) => bytes.writeFloatLE(value as number));
    case 'double':
      return fixedWidth(8, (bytes) => bytes.writeDoubleLE(value as number));
    case 'string':
      return Buffer.from(value as string, 'utf8');
    case 'uuid':
      return Buffer.from((value as string).replaceAll('-', ''), 'hex');
    default:
      if (type.startsWith('decimal')) return serializeDecimal(value as bigint);
      if (type === 'binary' || type.startsWith('fixed')) return value as Uint8Array;
      throw new RangeError(`no single-value serialization for ${type}`);
  }
}

/**
 * The inverse of {@link serializeValue}. Bounds that were written before a column was widened have the old length: four
 * bytes for a long or double are read as an int or float, and those for a timestamp as a date. Throws RangeError for any
 * other length.
 */
export function deserializeValue(type: PrimitiveType, bytes: Uint8Array): Value {
  const view = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  switch (type) {
    case 'boolean':
      return expectLength(type, view, 1)[0] !== 0;
    case 'int':
    case 'date':
      return expectLength(type, view, 4).readInt32LE();
    case 'long':
    case 'time':
    case 'timestamp':
    case 'timestamptz':
    case 'timestamp_ns':
    case 'timestamptz_ns':
      if (view.length === 4 && type !== 'time') return BigInt(view.readInt32LE()) * (unitsPerDay[type] ?? 1n);
      return expectLength(type, view, 8).readBigInt64LE();
    case 'float':
      return expectLength(type, view, 4).readFloatLE();
    case 'double':
      return view.length === 4 ? view.readFloatLE() : expectLength(type, view, 8).readDoubleLE();
    case 'string':
      return view.toString('utf8');
    case 'uuid':
      return formatUuid(expectLength(type, view, 16).toString('hex'));
    default:
      if (type.startsWith('decimal')) return deserializeDecimal(view);
      if (type === 'binary' || type.startsWith('fixed')) return bytes;
      throw new RangeError(`no single-value serialization for ${type}`);
  }
}

/** A timestamp in microseconds; of one in nanoseconds, the last three digits are left out. */
export function microsOf(type: PrimitiveType, value: Value): bigint {
  const units = BigInt(value as bigint);
  return type.endsWith('_ns') ? (units - (((units % 1000n) + 1000n) % 1000n)) / 1000n : units;
}

const unitsPerDay: Readonly<Record<string, bigint>> = {
  timestamp: 86_400_000_000n,
  timestamp_ns: 86_400_000_000_000n,
};

/** Encodes an integer in two's complement, big-endian, by default with as few bytes as possible. */
export function serializeDecimal(unscaled: bigint, bytes = signedBytes(unscaled)): Uint8Array {
  const hex = BigInt.asUintN(bytes * 8, unscaled).toString(16);
  return Buffer.from(hex.padStart(bytes * 2, '0'), 'hex');
}

/** The number of bytes that an integer needs in two's complement. */
export function signedBytes(value: bigint): number {
  let bytes = 1;
  while (BigInt.asIntN(bytes * 8, value) !== value) bytes++;
  return bytes;
}

export function deserializeDecimal(bytes: Uint8Array): bigint {
  if (bytes.length === 0) throw new RangeError('a decimal without any bytes');
  const hex = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('hex');
  return BigInt.asIntN(bytes.length * 8, BigInt(`0x${hex}`));
}

/**
 * Compares two values of the same type in Iceberg's order: text and bytes by unsigned bytes, false before true, and NaN
 * after all other numbers.
 */
export function compareValues(a: Value, b: Value): number {
  if (typeof a === 'string' && typeof b === 'string') return Buffer.compare(Buffer.from(a), Buffer.from(b));
  if (a instanceof Uint8Array && b instanceof Uint8Array) return Buffer.compare(a, b);
  if (a < b) return -1;
  return a > b ? 1 : Number(Number.isNaN(a)) - Number(Number.isNaN(b));
}

function fixedWidth(length: number, write: (bytes: Buffer) => void): Uint8Array {
  const bytes = Buffer.alloc(length);
  write(bytes);
  return bytes;
}

function expectLength(type: string, bytes: Buffer, length: number): Buffer {
  if (bytes.length !== length) throw new RangeError(`a ${type} of ${bytes.length} bytes instead of ${length}`);
  return bytes;
}

const formatUuid = (hex: string) => hex.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5');
