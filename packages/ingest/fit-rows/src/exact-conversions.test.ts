import { describe, expect, it } from '@jest/globals';
import {
  Data,
  DataType,
  DateDay,
  Decimal,
  DurationMicrosecond,
  Field,
  FixedSizeList,
  Float32,
  Float64,
  Int8,
  Int32,
  Int64,
  IntervalMonthDayNano,
  List,
  TimestampMicrosecond,
  TimestampNanosecond,
  Uint32,
  Uint64,
  Vector,
  vectorFromArray,
} from 'apache-arrow';
import { ByteBudget } from './byte-budget.ts';
import { converterOf } from './column-converter.ts';

function convert(data: Data, to: DataType): Data {
  const converter = converterOf(new Field('c', data.type), new Field('c', to), { column: 'c', purpose: 'accept' });
  return converter!(data, new ByteBudget());
}

const raw = (type: DataType, values: unknown, length = 1) => new Data(type, 0, length, 0, [undefined, values] as never);
const cents = new Decimal(2, 9, 128);

/** A column of one value. That of a decimal is given by its digits. */
function columnOf(type: DataType, value: number | bigint): Data {
  if (DataType.isDecimal(type))
    return raw(type, new Uint32Array(BigInt64Array.of(BigInt(value), BigInt(value) >> 64n).buffer));
  return raw(type, type.ArrayType.of(value));
}

const dayUs = 86_400_000_000n;

describe('a value of another type', () => {
  it.each<[DataType, number | bigint, DataType, number | bigint]>([
    [new Int64(), -(2n ** 31n), new Int32(), -(2 ** 31)],
    [new Int64(), 127n, new Int8(), 127],
    [new Int32(), 1, new Uint32(), 1],
    [new Uint64(), 2n ** 63n - 1n, new Int64(), 2n ** 63n - 1n],
    [new Float64(), 3, new Int64(), 3n],
    [new Float64(), 2 ** 63, new Uint64(), 2n ** 63n],
    [new Int64(), 2n ** 60n, new Float64(), 2 ** 60],
    [new Float64(), 0.5, new Float32(), 0.5],
    [new Float64(), Number.NaN, new Float32(), Number.NaN],
    [new Int64(), -12n, cents, -1200],
    [new Float64(), 19.99, cents, 1999],
    [new Float64(), -1.5e-7, new Decimal(9, 18, 128), -150],
    [new Decimal(4, 38, 128), 125_000, cents, 1250],
    [cents, -700, new Int32(), -7],
    [cents, 1999, new Float64(), 19.99],
    [new TimestampNanosecond(), -2000n * dayUs, new DateDay(), -2],
    [new DateDay(), 3, new TimestampMicrosecond(), 3n * dayUs],
  ])('is taken if it fits exactly: %s %s as %s', (from, value, to, expected) => {
    expect([...convert(columnOf(from, value), to).values]).toEqual([...columnOf(to, expected).values]);
  });

  it.each<[DataType, number | bigint, DataType, string]>([
    [new Int64(), 2n ** 31n, new Int32(), '2147483648 in row 0 doesn’t fit Int32'],
    [new Int32(), -1, new Uint64(), '-1 in row 0 doesn’t fit Uint64'],
    [new Uint64(), 2n ** 63n, new Int64(), '9223372036854775808 in row 0'],
    [new Float64(), 2 ** 63, new Int64(), 'doesn’t fit Int64'],
    [new Float64(), 1.5, new Int64(), '1.5 in row 0'],
    [new Float64(), Number.NaN, new Int32(), 'NaN in row 0'],
    [new Float64(), Number.POSITIVE_INFINITY, cents, 'Infinity in row 0'],
    [new Int64(), 2n ** 53n + 1n, new Float64(), 'doesn’t fit Float64'],
    [new Float64(), 0.1, new Float32(), 'doesn’t fit Float32'],
    [new Float64(), 0.1 + 0.2, cents, '0.30000000000000004 in row 0 doesn’t fit Decimal(9, 2)'],
    [new Int64(), 10_000_000n, cents, '10000000 in row 0'],
    [cents, -5, new Int32(), '-0.05 in row 0'],
    [new Decimal(0, 38, 128), 2n ** 53n + 1n, new Float64(), 'doesn’t fit Float64'],
    [new TimestampMicrosecond(), dayUs + 1n, new DateDay(), 'is no whole day'],
  ])('is rejected if it would change: %s %s as %s', (from, value, to, message) => {
    expect(() => convert(columnOf(from, value), to)).toThrow(message);
  });

  it('doesn’t count behind a null', () => {
    const data = new Data(new Float64(), 0, 2, 1, [
      undefined,
      Float64Array.of(Number.NaN, 4),
      Uint8Array.of(2),
    ] as never);
    expect([...new Vector([convert(data, new Int32())])]).toEqual([null, 4]);
  });
});

it('an interval is a duration unless it has months', () => {
  const interval = (...words: number[]) => raw(new IntervalMonthDayNano(), Int32Array.from(words));
  expect([...convert(interval(0, 2, -3000, -1), new DurationMicrosecond()).values]).toEqual([2n * dayUs - 3n]);
  expect(() => convert(interval(1, 0, 0, 0), new DurationMicrosecond())).toThrow('has months');
});

it('lists are fixed-size lists if all have the size', () => {
  const lists = (...values: (number[] | null)[]) =>
    vectorFromArray(values, new List(new Field('item', new Float64(), true))).data[0]!;
  const pair = new FixedSizeList(2, new Field('item', new Int32(), true));
  const converted = new Vector([convert(lists([1, 2], null, [3, 4], [5, 6]), pair)]);
  expect(JSON.stringify([...converted])).toBe('[[1,2],null,[3,4],[5,6]]');
  expect(() => convert(lists([1, 2], [3]), pair)).toThrow('the list in row 1 has 1 elements, not 2');
});
