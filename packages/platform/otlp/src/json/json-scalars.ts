import { longIntegerOf } from './long-integers.ts';

/** Describes an invalid JSON value. A caller that knows its path adds it. */
export class JsonFault extends Error {}

/** Reads a double, given as a JSON number, as a number in a string, or as "NaN", "Infinity" or "-Infinity". */
export function numberOf(json: unknown): number {
  if (typeof json === 'number') return json;
  const long = longIntegerOf(json);
  if (long !== undefined) return Number(long);
  if (typeof json === 'string') {
    if (json === 'NaN' || json === 'Infinity' || json === '-Infinity') return Number(json);
    if (/^-?\d+(\.\d+)?([eE][+-]?\d+)?$/.test(json)) return Number(json);
  }
  throw new JsonFault(`${shown(json)} is not a number`);
}

/** Reads bytes in base64, with the standard or the URL alphabet, with or without padding. */
export function bytesOf(json: unknown): Uint8Array {
  if (typeof json !== 'string' || !/^[A-Za-z0-9+/_-]*={0,2}$/.test(json))
    throw new JsonFault(`${shown(json)} is not base64`);
  return Buffer.from(json, 'base64');
}

/** 8 or 16 bytes in base64. The unused bits of the last character are zero. */
const base64Id = /^(?:[\w+/-]{10}[AEIMQUYcgkosw048]=?|[\w+/-]{21}[AQgw](?:==)?)$/;

/** Reads an id in base64, which protobuf's own JSON mapping uses instead of hexadecimal. */
export function base64IdOf(json: unknown): Uint8Array {
  // A few hexadecimal digits are more likely a shortened id than base64 without padding.
  if (typeof json === 'string' && base64Id.test(json) && !/^[0-9a-fA-F]*$/.test(json))
    return Buffer.from(json, 'base64');
  throw new JsonFault(`${shown(json)} is not hexadecimal`);
}

/** Formats a value for an error message and shortens it if it is long. */
export function shown(json: unknown): string {
  const long = longIntegerOf(json);
  if (long === undefined && typeof json === 'object') return Array.isArray(json) ? 'an array' : 'an object';
  const text = typeof json === 'string' ? JSON.stringify(json.slice(0, 41)) : (long ?? String(json));
  return text.length > 44 ? `${text.slice(0, 41)}…` : text;
}

/** Reads a string. It may have unpaired surrogates, which become U+FFFD in UTF-8. */
export function textOf(json: unknown): string {
  if (typeof json !== 'string') throw new JsonFault(`${shown(json)} is not a string`);
  return json;
}

export function booleanOf(json: unknown): boolean {
  if (typeof json !== 'boolean') throw new JsonFault(`${shown(json)} is not a boolean`);
  return json;
}
