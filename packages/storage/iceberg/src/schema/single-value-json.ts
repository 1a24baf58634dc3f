import { Buffer } from 'node:buffer';
import type { PrimitiveType } from './schema.ts';
import { microsOf, type Value } from './single-value.ts';

const dayMs = 86_400_000;

/** A value as it is in JSON. https://iceberg.apache.org/spec/#json-single-value-serialization Throws RangeError for times that have no text. */
export function valueToJson(type: PrimitiveType, value: Value | null): unknown {
  if (value === null) return null;
  switch (type) {
    case 'date':
      return new Date(Number(value) * dayMs).toISOString().slice(0, -14);
    case 'time':
      return textOfMicros(BigInt(value as bigint)).slice(11);
    case 'timestamp':
      return textOfMicros(BigInt(value as bigint));
    case 'timestamptz':
      return `${textOfMicros(BigInt(value as bigint))}+00:00`;
    case 'timestamp_ns':
      return textOfNanos(BigInt(value as bigint));
    case 'timestamptz_ns':
      return `${textOfNanos(BigInt(value as bigint))}+00:00`;
    default:
      if (value instanceof Uint8Array) return Buffer.from(value).toString('hex').toUpperCase();
      return type.startsWith('decimal') ? textOfDecimal(value as bigint, scaleOf(type)) : value;
  }
}

/** `YYYY-MM-DDTHH:MM:SS.ssssss` */
function textOfMicros(micros: bigint): string {
  const part = ((micros % 1000n) + 1000n) % 1000n;
  const text = new Date(Number((micros - part) / 1000n)).toISOString().slice(0, -1);
  return text + String(part).padStart(3, '0');
}

/** `YYYY-MM-DDTHH:MM:SS.sssssssss` */
function textOfNanos(nanos: bigint): string {
  const micros = microsOf('timestamp_ns', nanos);
  return textOfMicros(micros) + String(nanos - micros * 1000n).padStart(3, '0');
}

const scaleOf = (type: PrimitiveType): number => Number(/,\s*(\d+)\)$/.exec(type)?.[1] ?? 0);

function textOfDecimal(unscaled: bigint, scale: number): string {
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0');
  const text = scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
  return unscaled < 0n ? `-${text}` : text;
}

const integerTypes = /^(int|long|date|time|timestamp(tz)?(_ns)?)$/;
const wideTypes = /^(long|time|timestamp(tz)?(_ns)?)$/;

/**
 * The value of a literal in JSON. Clients may also send dates and times as numbers: days since 1970, or micro- or nanoseconds. Undefined for
 * what isn't a value of this type.
 */
export function valueFromJson(type: PrimitiveType, json: unknown): Value | undefined {
  if (type === 'boolean') return typeof json === 'boolean' ? json : undefined;
  if (integerTypes.test(type) && (typeof json === 'bigint' || Number.isSafeInteger(json)))
    return wideTypes.test(type) ? BigInt(json as number) : Number(json);
  if (type === 'float') return typeof json === 'number' ? Math.fround(json) : undefined;
  if (type === 'double') return typeof json === 'number' ? json : undefined;
  if (type.startsWith('decimal')) return decimalOf(String(json), scaleOf(type));
  if (typeof json !== 'string') return undefined;
  if (type === 'string') return json;
  if (type === 'uuid') return json.toLowerCase();
  if (type === 'binary' || type.startsWith('fixed')) return Buffer.from(json, 'hex');
  if (type === 'date') {
    const ms = timeOf(`${json}T00:00:00`, 3);
    return ms === undefined ? undefined : Number(ms) / dayMs;
  }
  if (type === 'time') return timeOf(`1970-01-01T${json}`, 6);
  if (type.endsWith('_ns')) return timeOf(json, 9);
  return type.startsWith('timestamp') ? timeOf(json, 6) : undefined;
}

function decimalOf(text: string, scale: number): bigint | undefined {
  const [, sign, whole, fraction = ''] = /^(-?)(\d+)(?:\.(\d+))?$/.exec(text) ?? [];
  if (whole === undefined || fraction.length > scale) return undefined;
  const unscaled = BigInt(whole + fraction.padEnd(scale, '0'));
  return sign === '-' ? -unscaled : unscaled;
}

/** A time with this many digits after the seconds, as an integer. */
function timeOf(text: string, digits: 3 | 6 | 9): bigint | undefined {
  const [, seconds, fraction = '', zone = 'Z'] = /^(.*?)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)?$/.exec(text) ?? [];
  const ms = Date.parse(`${seconds}${zone}`);
  if (Number.isNaN(ms) || fraction.length > digits) return undefined;
  return BigInt(ms) * 10n ** BigInt(digits - 3) + BigInt(fraction.padEnd(digits, '0'));
}
