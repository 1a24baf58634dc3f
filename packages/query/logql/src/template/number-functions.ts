import { parseNumber, secondsOf, type Unit, unitReaders } from '../values/units.ts';
import { define, Integer, TemplateFailure, type TemplateFunction, type Value } from './value.ts';

/** Reads an integer in Go's syntax, where a leading 0 means octal. */
export function parseInteger(text: string): bigint | undefined {
  const [, sign, digits] =
    /^([-+]?)(0x(?:_?[\da-f])+|0b(?:_?[01])+|0o?(?:_?[0-7])+|[1-9](?:_?\d)*|0)$/i.exec(text.length > 80 ? '' : text) ??
    [];
  if (digits === undefined) return undefined;
  const value = BigInt(digits.replaceAll('_', '').replace(/^0(?=\d)/, '0o')) * (sign === '-' ? -1n : 1n);
  return BigInt.asIntN(64, value) === value ? value : undefined;
}

/** What isn't a number counts as 0. */
function toInteger(value: Value): bigint {
  if (value instanceof Integer) return value.value;
  if (typeof value === 'string') return parseInteger(value.replace(/(?<=\d)\.\d*$/, '')) ?? 0n;
  if (typeof value === 'number') return Math.abs(value) < 2 ** 63 ? BigInt(Math.trunc(value)) : -(2n ** 63n);
  return value === true ? 1n : 0n;
}

function toFloat(value: Value): number {
  if (typeof value === 'string') return parseNumber(value) ?? 0;
  return typeof value === 'number' ? value : Number(toInteger(value));
}

const integers = (parameters: string, combine: (a: bigint, b: bigint) => bigint): TemplateFunction =>
  define(parameters, (_, ...values: Value[]) => {
    const [first = 0n, ...others] = values.map(toInteger);
    return new Integer(
      others.reduce((a, b) => BigInt.asIntN(64, combine(a, b)), first),
      'int64',
    );
  });

function divisor(value: bigint): bigint {
  if (value === 0n) throw new TemplateFailure('runtime error: integer divide by zero');
  return value;
}

/** `digits` × 10 ^ `exponent`. Floats are calculated as decimals, so that `addf 0.1 0.2` is 0.3. */
interface Decimal {
  readonly digits: bigint;
  readonly exponent: number;
}

function decimalOf(value: Value): Decimal {
  const number = toFloat(value);
  if (!Number.isFinite(number))
    throw new TemplateFailure(
      `Cannot create a Decimal from ${Number.isNaN(number) ? 'NaN' : number > 0 ? '+Inf' : '-Inf'}`,
    );
  const [mantissa, exponent] = number.toExponential().split('e');
  const [whole, fraction = ''] = mantissa!.split('.');
  return { digits: BigInt(whole + fraction), exponent: Number(exponent) - fraction.length };
}

const scale = (digits: bigint, by: number): bigint => digits * 10n ** BigInt(Math.max(by, 0));

function sum(a: Decimal, b: Decimal): Decimal {
  const digits = scale(a.digits, a.exponent - b.exponent) + scale(b.digits, b.exponent - a.exponent);
  return { digits, exponent: Math.min(a.exponent, b.exponent) };
}

/** A quotient is rounded to this many digits after the point. */
const quotientDigits = 16;

function quotient(a: Decimal, b: Decimal): Decimal {
  if (b.digits === 0n) throw new TemplateFailure('decimal division by 0');
  const shift = a.exponent - b.exponent + quotientDigits;
  const doubled = (2n * scale(a.digits, shift)) / scale(b.digits, -shift);
  return { digits: (doubled + (doubled < 0n ? -1n : 1n)) / 2n, exponent: -quotientDigits };
}

const decimals = (parameters: string, combine: (a: Decimal, b: Decimal) => Decimal): TemplateFunction =>
  define(parameters, (context, first: Value = 0, ...others: Value[]) => {
    // Each operand can add hundreds of digits, so the time grows with the square of their number.
    context.check(others.length ** 2 * 1000);
    const { digits, exponent } = others.map(decimalOf).reduce(combine, decimalOf(first));
    return Number(`${digits}e${exponent}`);
  });

function round(value: number, places: number, half = 0.5): number {
  const scaled = value * 10 ** places;
  return (scaled % 1 >= half ? Math.ceil(scaled) : Math.floor(scaled)) / 10 ** places;
}

function read(unit: Unit, text: string): number {
  const value = unitReaders[unit](text);
  if (typeof value === 'string') throw new TemplateFailure(value);
  return value;
}

const duration = define('s', (_, text: string) => secondsOf(read('duration', text)));

/** The mathematical functions, and those that convert texts to numbers. */
export const numberFunctions: Readonly<Record<string, TemplateFunction>> = {
  add: integers('a*', (a, b) => a + b),
  sub: integers('aa', (a, b) => a - b),
  mul: integers('aa*', (a, b) => a * b),
  div: integers('aa', (a, b) => a / divisor(b)),
  mod: integers('aa', (a, b) => a % divisor(b)),
  max: integers('aa*', (a, b) => (a > b ? a : b)),
  min: integers('aa*', (a, b) => (a < b ? a : b)),
  addf: decimals('a*', sum),
  subf: decimals('aa*', (a, b) => sum(a, { ...b, digits: -b.digits })),
  mulf: decimals('aa*', (a, b) => ({ digits: a.digits * b.digits, exponent: a.exponent + b.exponent })),
  divf: decimals('aa*', quotient),
  maxf: define('aa*', (_, ...values: Value[]) => Math.max(...values.map(toFloat))),
  minf: define('aa*', (_, ...values: Value[]) => Math.min(...values.map(toFloat))),
  ceil: define('a', (_, value: Value) => Math.ceil(toFloat(value))),
  floor: define('a', (_, value: Value) => Math.floor(toFloat(value))),
  round: define('aif*', (_, value: Value, places: number, half?: number) => round(toFloat(value), places, half)),
  int: define('a', (_, value: Value) => new Integer(toInteger(value))),
  float64: define('a', (_, value: Value) => toFloat(value)),
  bytes: define('s', (_, text: string) => read('bytes', text)),
  duration,
  duration_seconds: duration,
};
