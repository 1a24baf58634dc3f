// Exact conversions of columns without children. If the types have different meanings, there is no conversion. If a
// single value would change, MisfitError is thrown.

import { isUuidField } from '@signaldb/iceberg';
import {
  Binary,
  type Data,
  type DataType,
  type Date_,
  DateUnit,
  DurationNanosecond,
  type Field,
  type FixedSizeBinary,
  type IntervalUnit,
  type Timestamp,
  TimestampMillisecond,
  TimeUnit,
  Type,
  Utf8,
} from 'apache-arrow';
import type { Convert } from './convert.ts';
import { MisfitError } from './misfit-error.ts';
import { numberConversion } from './number-conversions.ts';
import { plainLayout } from './plain-layout.ts';
import { uuidBytes } from './uuid-column.ts';
import { withValues } from './with-values.ts';

type Values = ArrayLike<number | bigint>;

/** Undefined if the types can't be converted. */
export function exactConversion(from: Field, to: Field, column: string): Convert | undefined {
  const [source, target] = [from.type, to.type];
  switch (target.typeId) {
    case Type.Int:
    case Type.Float:
    case Type.Decimal:
      return numberConversion(source, target, column);
    case Type.Date:
      if (isLocalTime(source)) return toDays(perSecond[unitOf(source)] * secondsPerDay, target, column);
      return source.typeId === Type.Date ? dateToDate(source as Date_, target as Date_, column) : undefined;
    case Type.Time:
      return source.typeId === Type.Time ? rescaled(unitOf(source), target, column) : undefined;
    case Type.Timestamp:
      if (source.typeId === Type.Date && isLocalTime(target)) return dateToTimestamp(source as Date_, target, column);
      if (source.typeId !== Type.Timestamp) return undefined;
      return isLocalTime(source) === isLocalTime(target) ? rescaled(unitOf(source), target, column) : undefined;
    case Type.Duration:
      if (source.typeId === Type.Interval) return intervalToDuration(source, target, column);
      return source.typeId === Type.Duration ? rescaled(unitOf(source), target, column) : undefined;
    case Type.Interval:
      return toInterval(source, target, column);
    case Type.FixedSizeBinary:
      return toFixedBytes(source, to, column);
    default:
      return undefined;
  }
}

export const valuesOf = ({ values, length, stride }: Data): Values & Iterable<number | bigint> =>
  (values as never as Int32Array).subarray(0, length * stride);

function typed(type: DataType, length: number): { [i: number]: number | bigint } {
  return new (type.ArrayType as new (length: number) => Int32Array)(length) as never;
}

/** Creates a column by converting each value. The values of null rows don't matter. */
function mapped(data: Data, type: DataType, convert: (value: number | bigint) => number | bigint): Data {
  const from = valuesOf(data);
  const values = typed(type, data.length);
  for (let i = 0; i < data.length; i++) values[i] = convert(from[i]!);
  return withValues(data, type, values);
}

const secondsPerDay = 86_400n;
const msPerDay = secondsPerDay * 1000n;

/** A timestamp without a zone. */
const isLocalTime = (type: DataType): boolean => type.typeId === Type.Timestamp && !(type as Timestamp).timezone;

function dateToDate(from: Date_, to: Date_, column: string): Convert {
  if (from.unit === DateUnit.DAY) return (data) => mapped(data, to, (days) => BigInt(days) * msPerDay);
  return toDays(msPerDay, to, column);
}

/** Converts times at midnight, as which pandas has dates. */
function toDays(perDay: bigint, to: DataType, column: string): Convert {
  return (data) =>
    divided(data, to, perDay, column, 'is no whole day', (days) => {
      if (BigInt.asIntN(32, days) !== days)
        throw new MisfitError(`column "${column}": ${days} days since 1970 are out of range for a date`);
      return Number(days);
    });
}

function dateToTimestamp({ unit }: Date_, to: DataType, column: string): Convert {
  const factor = unit === DateUnit.DAY ? msPerDay : 1n;
  const rescale = rescaled(TimeUnit.MILLISECOND, to, column);
  return (data, budget) =>
    rescale(
      mapped(data, new TimestampMillisecond(), (value) => BigInt(value) * factor),
      budget,
    );
}

const unitOf = (type: DataType): TimeUnit => (type as Timestamp).unit;
const perSecond: Readonly<Record<TimeUnit, bigint>> = {
  [TimeUnit.SECOND]: 1n,
  [TimeUnit.MILLISECOND]: 1000n,
  [TimeUnit.MICROSECOND]: 1_000_000n,
  [TimeUnit.NANOSECOND]: 1_000_000_000n,
};
const unitNames = ['seconds', 'milliseconds', 'microseconds', 'nanoseconds'] as const;

/**
 * Converts times to another unit. If it is finer, the values must fit into it; if it is coarser, they must be whole
 * numbers of it.
 */
function rescaled(from: TimeUnit, to: DataType, column: string): Convert {
  const unit = unitOf(to);
  const convert = typed(to, 0) instanceof BigInt64Array ? BigInt : Number;
  if (perSecond[from] > perSecond[unit]) {
    const divisor = perSecond[from] / perSecond[unit];
    const why = `has a part of ${unitNames[from]}, the column has whole ${unitNames[unit]}: round it`;
    return (data) => divided(data, to, divisor, column, why, convert);
  }
  const factor = perSecond[unit] / perSecond[from];
  return (data) => {
    const isGiven = (i: number) => data.getValid(i);
    let row = -1;
    return mapped(data, to, (value) => {
      row++;
      const product = BigInt(value) * factor;
      if (BigInt.asIntN(64, product) !== product && isGiven(row))
        throw new MisfitError(`column "${column}": ${value} ${unitNames[from]} in row ${row} is out of range`);
      return convert(BigInt.asIntN(64, product));
    });
  };
}

function divided(
  data: Data,
  to: DataType,
  divisor: bigint,
  column: string,
  why: string,
  convert: (value: bigint) => number | bigint,
): Data {
  let row = -1;
  return mapped(data, to, (given) => {
    row++;
    const value = data.getValid(row) ? BigInt(given) : 0n;
    if (value % divisor !== 0n) throw new MisfitError(`column "${column}": the value ${value} in row ${row} ${why}`);
    return convert(value / divisor);
  });
}

/** Converts bytes in any layout, and the text of UUIDs. */
function toFixedBytes(from: DataType, to: Field, column: string): Convert | undefined {
  const asText = isUuidField(to) && plainLayout(from, new Utf8());
  if (asText) return (data, budget) => uuidBytes(asText(data, budget), to.type, column);
  const asBytes = plainLayout(from, new Binary());
  return asBytes && ((data, budget) => fixedBytes(asBytes(data, budget), to.type, column));
}

/** Converts bytes that all have the required length. */
function fixedBytes(data: Data, to: FixedSizeBinary, column: string): Data {
  const { byteWidth } = to;
  const bytes = new Uint8Array(data.length * byteWidth);
  for (let row = 0; row < data.length; row++) {
    if (!data.getValid(row)) continue;
    const [start, end] = [data.valueOffsets[row]!, data.valueOffsets[row + 1]!];
    if (end - start !== byteWidth)
      throw new MisfitError(`column "${column}": the value in row ${row} has ${end - start} bytes, not ${byteWidth}`);
    bytes.set((data.values as Uint8Array).subarray(start, end), row * byteWidth);
  }
  return withValues(data, to, bytes);
}

/** Converts other intervals and durations to months, days and nanoseconds. */
function toInterval(from: DataType, to: DataType, column: string): Convert | undefined {
  const parts = intervalParts(from, column);
  if (parts === undefined) return undefined;
  return (data) => {
    const words = new Int32Array(data.length * 4);
    const nanos = new BigInt64Array(words.buffer);
    for (let i = 0; i < data.length; i++) {
      if (!data.getValid(i)) continue;
      const [months, days, ns] = parts(data, i);
      words[4 * i] = months;
      words[4 * i + 1] = days;
      nanos[2 * i + 1] = ns;
    }
    return withValues(data, to, words);
  };
}

/** SQL has durations as intervals. A day counts as 24 hours, but a month has no fixed length. */
function intervalToDuration(from: DataType, to: DataType, column: string): Convert {
  const parts = intervalParts(from, column)!;
  const rescale = rescaled(TimeUnit.NANOSECOND, to, column);
  return (data, budget) => {
    const values = new BigInt64Array(data.length);
    for (let row = 0; row < data.length; row++) {
      if (!data.getValid(row)) continue;
      const [months, days, rest] = parts(data, row);
      const ns = BigInt(days) * secondsPerDay * perSecond[TimeUnit.NANOSECOND] + rest;
      if (months !== 0 || BigInt.asIntN(64, ns) !== ns)
        throw new MisfitError(
          `column "${column}" has durations, and the interval in row ${row} has months or exceeds 292 years: give it in days or hours`,
        );
      values[row] = ns;
    }
    return rescale(withValues(data, new DurationNanosecond(), values), budget);
  };
}

const yearMonth: IntervalUnit = 0;
const dayTime: IntervalUnit = 1;

function intervalParts(
  from: DataType,
  column: string,
): ((data: Data, i: number) => [number, number, bigint]) | undefined {
  if (from.typeId === Type.Duration) {
    const factor = perSecond[TimeUnit.NANOSECOND] / perSecond[unitOf(from)];
    return ({ values }, i) => {
      const ns = BigInt(values[i]!) * factor;
      if (BigInt.asIntN(64, ns) !== ns)
        throw new MisfitError(`column "${column}": the duration in row ${i} is out of range for an interval`);
      return [0, 0, ns];
    };
  }
  if (from.typeId !== Type.Interval) return undefined;
  const { unit } = from as unknown as { unit: IntervalUnit };
  if (unit === yearMonth) return ({ values }, i) => [values[i]!, 0, 0n];
  if (unit === dayTime) return ({ values }, i) => [0, values[2 * i]!, BigInt(values[2 * i + 1]!) * 1_000_000n];
  return ({ values }, i) => [
    values[4 * i]!,
    values[4 * i + 1]!,
    (BigInt(values[4 * i + 3]!) << 32n) | BigInt(values[4 * i + 2]! >>> 0),
  ];
}
