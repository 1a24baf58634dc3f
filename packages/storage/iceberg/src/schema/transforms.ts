import { Buffer } from 'node:buffer';
import { bucketHash } from './bucket-hash.ts';
import type { PrimitiveType } from './schema.ts';
import { microsOf, type Value } from './single-value.ts';

/** `identity`, `year`, `month`, `day`, `hour`, `void`, `bucket[N]`, `truncate[W]`. https://iceberg.apache.org/spec/#partition-transforms */
export type Transform = string;

const microsPerHour = 3_600_000_000n;
const microsPerDay = 24n * microsPerHour;

const parameterised = /^(bucket|truncate)\[(\d+)\]$/;
const plain = new Set(['identity', 'year', 'month', 'day', 'hour', 'void', 'unknown']);

export interface ParsedTransform {
  readonly name: 'identity' | 'year' | 'month' | 'day' | 'hour' | 'void' | 'bucket' | 'truncate' | 'unknown';
  /** The number N or W. */
  readonly parameter: number;
}

/** Parses the name of a transform. Unknown ones become `unknown`, as the specification requires of readers. */
export function parseTransform(transform: Transform): ParsedTransform {
  const match = parameterised.exec(transform);
  if (match) return { name: match[1] as 'bucket' | 'truncate', parameter: Number(match[2]) };
  return { name: (plain.has(transform) ? transform : 'unknown') as ParsedTransform['name'], parameter: 0 };
}

/** The type of a transform's results. */
export function transformResultType(transform: Transform, source: PrimitiveType): PrimitiveType {
  const { name } = parseTransform(transform);
  if (name === 'bucket' || name === 'year' || name === 'month' || name === 'hour') return 'int';
  if (name === 'day') return 'date';
  if (name === 'unknown') return 'string';
  return source;
}

/**
 * Whether the transform preserves the order of values, so that ranges of the source column can be used to skip
 * partitions.
 */
export function preservesOrder(transform: Transform): boolean {
  return ['identity', 'year', 'month', 'day', 'hour', 'truncate'].includes(parseTransform(transform).name);
}

const timestamps = /^timestamp(tz)?(_ns)?$/;
const int32 = { min: -0x8000_0000, max: 0x7fff_ffff };

/** Whether a transform is known and supports this source type. */
export function takesType(transform: Transform, type: PrimitiveType): boolean {
  const { name, parameter } = parseTransform(transform);
  // Other engines read N and W as 32-bit integers, and can't open a table with greater ones.
  const isUsable = parameter > 0 && parameter <= int32.max;
  switch (name) {
    case 'bucket':
      return isUsable && !/^(boolean|float|double|unknown|variant|geometry|geography)/.test(type);
    case 'truncate':
      return isUsable && /^(int|long|string|binary|decimal.*)$/.test(type);
    case 'year':
    case 'month':
    case 'day':
      return type === 'date' || timestamps.test(type);
    case 'hour':
      return timestamps.test(type);
    case 'identity':
      return !/^(variant|geometry|geography)/.test(type);
    default:
      return name !== 'unknown';
  }
}

/**
 * Applies a transform to a value of the source type. Null stays null. Throws RangeError if the transform doesn't
 * support the type.
 */
export function applyTransform(transform: Transform, type: PrimitiveType, value: Value | null): Value | null {
  if (value === null) return null;
  const { name, parameter } = parseTransform(transform);
  switch (name) {
    case 'identity':
      return value;
    case 'void':
      return null;
    case 'bucket':
      return (bucketHash(type, value) & 0x7fff_ffff) % parameter;
    case 'truncate':
      return truncate(type, value, parameter);
    case 'hour':
      if (timestamps.test(type)) return clamp(Number(floorDivide(microsOf(type, value), microsPerHour)), int32);
      break;
    case 'day':
    case 'month':
    case 'year': {
      const days = daysOf(type, value);
      if (days !== undefined) return name === 'day' ? days : calendar(days, name);
      break;
    }
    default:
  }
  throw new RangeError(`transform ${transform} doesn't take ${type}`);
}

function daysOf(type: PrimitiveType, value: Value): number | undefined {
  if (type === 'date') return value as number;
  return timestamps.test(type) ? Number(floorDivide(microsOf(type, value), microsPerDay)) : undefined;
}

/**
 * The months or years between 1970-01 and a number of days since 1970-01-01. `Date` ends in the year 275760, but dates
 * and timestamps don't, so this is calculated. The calendar repeats every 400 years. Years start in March here, so that
 * the leap day is the last day.
 */
function calendar(days: number, unit: 'month' | 'year'): number {
  const sinceMarch = days + 719_468; // Days since 0000-03-01.
  const era = Math.floor(sinceMarch / 146_097);
  const dayOfEra = sinceMarch - era * 146_097;
  const yearOfEra = Math.floor(
    (dayOfEra - Math.floor(dayOfEra / 1460) + Math.floor(dayOfEra / 36_524) - Math.floor(dayOfEra / 146_096)) / 365,
  );
  const dayOfYear = dayOfEra - (365 * yearOfEra + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100));
  const monthFromMarch = Math.floor((5 * dayOfYear + 2) / 153);
  const months = (era * 400 + yearOfEra - 1970) * 12 + monthFromMarch + 2;
  return unit === 'month' ? months : Math.floor(months / 12);
}

/**
 * If the result would be below the type's smallest value, it is that value. This preserves the order, so ranges still
 * find the row.
 */
function truncate(type: PrimitiveType, value: Value, width: number): Value {
  if (type === 'int') return clamp((value as number) - modulo(value as number, width), int32);
  if (type === 'long' || type.startsWith('decimal')) {
    const wide = BigInt(value as bigint);
    const result = wide - (((wide % BigInt(width)) + BigInt(width)) % BigInt(width));
    const smallest = type === 'long' ? -(2n ** 63n) : 1n - 10n ** BigInt(/\d+/.exec(type)![0]);
    return result < smallest ? smallest : result;
  }
  if (type === 'string') return firstCharacters(value as string, width);
  if (type === 'binary') return Buffer.from(value as Uint8Array).subarray(0, width);
  throw new RangeError(`transform truncate[${width}] doesn't take ${type}`);
}

/** Characters are code points, so surrogate pairs aren't divided. */
function firstCharacters(text: string, count: number): string {
  if (text.length <= count) return text;
  let end = 0;
  for (let n = 0; n < count && end < text.length; n++) end += text.codePointAt(end)! > 0xffff ? 2 : 1;
  return text.slice(0, end);
}

const clamp = (value: number, { min, max }: { readonly min: number; readonly max: number }) =>
  Math.min(Math.max(value, min), max);

const modulo = (value: number, by: number) => ((value % by) + by) % by;

function floorDivide(value: bigint, by: bigint): bigint {
  const quotient = value / by;
  return value < 0n && quotient * by !== value ? quotient - 1n : quotient;
}
