// Conversions between integers, floating-point numbers and decimals. A client's types say little about its values:
// pandas has int64 for all whole numbers, and float64 as soon as one is missing. So each value is checked.
import { type Data, DataType, type Decimal, type Float, type Int, Precision, util } from 'apache-arrow';
import type { Convert } from './convert.ts';
import { MisfitError } from './misfit-error.ts';
import { withValues } from './with-values.ts';

/** The number `digits` × 10^-`scale`. */
interface Scaled {
  readonly digits: bigint;
  readonly scale: number;
}

type Value = number | bigint | Scaled;

/** Returns undefined if the type doesn't have the value. */
type Exactly<T> = (value: Value) => T | undefined;

const isNumber = (type: DataType): boolean =>
  DataType.isInt(type) || DataType.isFloat(type) || DataType.isDecimal(type);

/** Undefined unless both types are numbers. The converter throws MisfitError for a value that would change. */
export function numberConversion(from: DataType, to: DataType, column: string): Convert | undefined {
  if (!isNumber(from) || !isNumber(to) || (DataType.isFloat(to) && to.precision === Precision.HALF)) return undefined;
  const valueAt = readerOf(from);
  const each = <T>(data: Data, exactly: Exactly<T>, write: (row: number, value: T) => void): void => {
    const hasNulls = data.nullCount > 0;
    for (let row = 0; row < data.length; row++) {
      if (hasNulls && !data.getValid(row)) continue;
      const value = exactly(valueAt(data, row));
      if (value === undefined) throw misfit(column, valueAt(data, row), row, to);
      write(row, value);
    }
  };
  if (DataType.isDecimal(to)) {
    const exactly = asDecimal(to);
    return (data) => {
      const words = new BigUint64Array(data.length * 2);
      each(data, exactly, (row, digits) => {
        words[2 * row] = digits;
        words[2 * row + 1] = digits >> 64n;
      });
      return withValues(data, to, new Uint32Array(words.buffer));
    };
  }
  const exactly = DataType.isInt(to) ? asInteger(to) : asFloat(to as Float);
  return (data) => {
    const values = new (to.ArrayType as new (length: number) => Record<number, number | bigint>)(data.length);
    each(data, exactly, (row, value) => {
      values[row] = value;
    });
    return withValues(data, to, values);
  };
}

function readerOf(type: DataType): (data: Data, row: number) => Value {
  if (DataType.isDecimal(type)) return (data, row) => ({ digits: digitsAt(data, row), scale: type.scale });
  if (DataType.isFloat(type) && type.precision === Precision.HALF)
    return ({ values }, row) => util.uint16ToFloat64(values[row]);
  return ({ values }, row) => values[row];
}

function digitsAt({ values, stride }: Data, row: number): bigint {
  let digits = 0n;
  for (let word = stride - 1; word >= 0; word--) digits = (digits << 32n) | BigInt(values[row * stride + word]!);
  return BigInt.asIntN(stride * 32, digits);
}

function asInteger({ bitWidth, isSigned }: Int): Exactly<number | bigint> {
  const end = 2 ** (isSigned ? bitWidth - 1 : bitWidth);
  const min = isSigned ? -end : 0;
  const convert = bitWidth === 64 ? BigInt : Number;
  return (value) => {
    const whole = typeof value === 'object' ? rescaled(value, 0) : value;
    if (whole === undefined || (typeof whole === 'number' && !Number.isInteger(whole))) return undefined;
    return whole >= min && whole < end ? convert(whole) : undefined;
  };
}

function asFloat({ precision }: Float): Exactly<number> {
  const round = precision === Precision.SINGLE ? Math.fround : Number;
  return (value) => {
    const float = round(typeof value === 'object' ? Number(textOf(value)) : Number(value));
    if (typeof value === 'number') return Object.is(float, value) ? float : undefined;
    if (typeof value === 'bigint') return BigInt(float) === value ? float : undefined;
    const back = scaledOf(float);
    return back && rescaled(back, value.scale) === value.digits ? float : undefined;
  };
}

function asDecimal({ precision, scale }: Decimal): Exactly<bigint> {
  const limit = 10n ** BigInt(precision);
  return (value) => {
    const scaled = typeof value === 'object' ? value : scaledOf(value);
    const digits = scaled && rescaled(scaled, scale);
    return digits !== undefined && digits < limit && digits > -limit ? digits : undefined;
  };
}

/** A fraction counts as the shortest decimal that stands for it, such as 19.99. Undefined for NaN and infinity. */
function scaledOf(value: number | bigint): Scaled | undefined {
  if (typeof value === 'bigint' || Number.isInteger(value)) return { digits: BigInt(value), scale: 0 };
  if (!Number.isFinite(value)) return undefined;
  const [mantissa = '', exponent = '0'] = String(value).split('e');
  const [whole, fraction = ''] = mantissa.split('.');
  return { digits: BigInt(`${whole}${fraction}`), scale: fraction.length - Number(exponent) };
}

/** No type has values with digits this far from the decimal point. A client can name any scale. */
const shiftMax = 400;
const powersOfTen = Array.from({ length: shiftMax + 1 }, (_, i) => 10n ** BigInt(i));

/** The digits of a number at another scale. Undefined if some would be lost. */
function rescaled({ digits, scale }: Scaled, to: number): bigint | undefined {
  if (scale === to || digits === 0n) return digits;
  const factor = powersOfTen[Math.abs(to - scale)];
  if (factor === undefined) return undefined;
  if (to > scale) return digits * factor;
  return digits % factor === 0n ? digits / factor : undefined;
}

function textOf(value: Value): string {
  if (typeof value !== 'object') return String(value);
  const { digits, scale } = value;
  if (scale === 0) return String(digits);
  if (scale < 0 || scale > shiftMax) return `${digits}e${-scale}`;
  const text = String(digits < 0n ? -digits : digits).padStart(scale + 1, '0');
  return `${digits < 0n ? '-' : ''}${text.slice(0, -scale)}.${text.slice(-scale)}`;
}

function misfit(column: string, value: Value, row: number, type: DataType): MisfitError {
  const name = DataType.isDecimal(type) ? `Decimal(${type.precision}, ${type.scale})` : String(type);
  return new MisfitError(
    `column "${column}": the value ${textOf(value)} in row ${row} doesn’t fit ${name} exactly: round it, or use a wider type`,
  );
}
