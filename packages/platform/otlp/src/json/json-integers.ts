// Reads integers of up to 64 bits as two halves. Parsing a BigInt would cost more than all else that a number needs.
import { JsonFault, shown } from './json-scalars.ts';
import { longIntegerOf } from './long-integers.ts';

/** The values of an integer type. */
export interface IntegerType {
  readonly bits: 32 | 64;
  readonly isSigned: boolean;
}

/** The halves of the integer that was read last, in two's complement. */
export const integer = { lo: 0, hi: 0 };

const digitsMax = 40;
const [minus, zero] = [0x2d, 0x30];

/** Reads an integer, given as a JSON number or a decimal string, into `integer`. @throws JsonFault */
export function readInteger(json: unknown, type: IntegerType): void {
  if (typeof json === 'string' && readDecimal(json, type)) return;
  if (typeof json === 'number' && Number.isSafeInteger(json)) {
    const magnitude = Math.abs(json);
    if (store(json < 0, magnitude, magnitude >>> 0, type)) return;
  }
  const decimal = decimalOf(json);
  if (decimal === undefined || !readDecimal(decimal, type))
    throw decimal === undefined ? new JsonFault(`${shown(json)} is not an integer`) : outOfRange(decimal, type);
}

/** The plain digits of an integer in any form. Undefined for other values. */
function decimalOf(json: unknown): string | undefined {
  if (typeof json === 'number') return Number.isInteger(json) ? String(BigInt(json)) : undefined;
  const text = longIntegerOf(json) ?? json;
  if (typeof text !== 'string' || !/^-?\d+(\.\d+)?([eE][+-]?\d+)?$/.test(text)) return undefined;
  if (/^-?\d{1,40}$/.test(text)) return text;
  return Number.isSafeInteger(Number(text)) ? String(Number(text)) : undefined;
}

/** Returns false unless the text has only digits after its sign, and its value is one of the type. */
function readDecimal(text: string, type: IntegerType): boolean {
  const first = text.charCodeAt(0) === minus ? 1 : 0;
  if (text.length === first || text.length > first + digitsMax) return false;
  let magnitude = 0;
  let lo = 0;
  for (let at = first; at < text.length; at++) {
    const digit = text.charCodeAt(at) - zero;
    if (digit < 0 || digit > 9) return false;
    magnitude = 10 * magnitude + digit;
    lo = (Math.imul(lo, 10) + digit) | 0;
  }
  return store(first === 1, magnitude, lo >>> 0, type);
}

/** `magnitude` may be rounded, but by far less than 2^31, so its exact lower half `lo` determines the upper one. */
function store(isNegative: boolean, magnitude: number, lo: number, { bits, isSigned }: IntegerType): boolean {
  const hi = Math.round((magnitude - lo) / 2 ** 32);
  if (bits === 32 && hi > 0) return false;
  const top = bits === 32 ? lo : hi;
  const end = isSigned ? 2 ** 31 : isNegative ? 0 : 2 ** 32;
  const isLeast = isNegative && top === end && (bits === 32 || lo === 0);
  if (top >= end && !isLeast) return false;
  integer.lo = isNegative ? -lo | 0 : lo | 0;
  integer.hi = isNegative ? (~hi + (lo === 0 ? 1 : 0)) | 0 : hi | 0;
  return true;
}

function outOfRange(decimal: string, { bits, isSigned }: IntegerType): JsonFault {
  const end = 2n ** BigInt(isSigned ? bits - 1 : bits);
  return new JsonFault(`${BigInt(decimal)} is not between ${isSigned ? -end : 0} and ${end - 1n}`);
}

export const int32: IntegerType = { bits: 32, isSigned: true };
export const uint32: IntegerType = { bits: 32, isSigned: false };
export const int64: IntegerType = { bits: 64, isSigned: true };
export const uint64: IntegerType = { bits: 64, isSigned: false };

/** Reads an enum, given by number or by name, into `integer`. @throws JsonFault */
export function readEnum(json: unknown, names: Readonly<Record<string, number>> = {}): void {
  const isName = typeof json === 'string' && !/^-?\d+$/.test(json);
  if (isName && !Object.hasOwn(names, json)) throw new JsonFault(`${shown(json)} is not a name of this enum`);
  readInteger(isName ? names[json] : json, int32);
}
