import { expect, it } from '@jest/globals';
import { type Data, Int32, Int64, makeData, Timestamp, TimeUnit, Uint32, Uint64 } from 'apache-arrow';
import { type AsciiOfRow, asciiBytesMax, asciiOfIntegers, asciiOfTimes } from './ascii-values.ts';

/** The numbers around each power of 2 and of 10, with both signs. */
const numbers = [2n, 10n]
  .flatMap((base) => Array.from({ length: 65 }, (_, power) => base ** BigInt(power)))
  .flatMap((power) => [power - 1n, power, power + 1n, 1n - power, -power, -1n - power]);

function textsOf({ length }: Data, write: AsciiOfRow): string[] {
  const bytes = Buffer.alloc(1 + asciiBytesMax);
  return Array.from({ length }, (_, row) => bytes.toString('latin1', 1, write(bytes, 1, row)));
}

it.each([
  [new Int64(), BigInt64Array.from(numbers)],
  [new Uint64(), BigUint64Array.from(numbers)],
  [new Int32(), Int32Array.from(numbers, Number)],
  [new Uint32(), Uint32Array.from(numbers, Number)],
])('writes all digits of %s', (type, values) => {
  const data = makeData({ type, length: values.length, data: values }).slice(1, values.length - 1);
  expect(textsOf(data, asciiOfIntegers(data))).toEqual(Array.from(values.subarray(1) as Iterable<unknown>, String));
});

it.each([TimeUnit.SECOND, TimeUnit.MILLISECOND, TimeUnit.MICROSECOND, TimeUnit.NANOSECOND])(
  'writes times of the unit %i as a Date does, with all their digits',
  (unit) => {
    const values = BigInt64Array.from(numbers);
    const perSecond = 1000n ** BigInt(unit);
    const expected = Array.from(values, (count) => {
      const rest = ((count % perSecond) + perSecond) % perSecond;
      const text = new Date(Number((count - rest) / perSecond) * 1000).toJSON()?.slice(0, -5);
      if (text === undefined || count >= 2n ** 63n - 1n || count <= 1n - 2n ** 63n)
        return count > 0n ? 'infinityZ' : '-infinityZ';
      return `${text}${`.${String(perSecond + rest).slice(1)}`.replace(/\.?0*$/, '')}Z`;
    });
    const data = makeData({ type: new Timestamp(unit, 'UTC'), length: values.length, data: values });
    expect(textsOf(data, asciiOfTimes(data))).toEqual(expected);
  },
);
