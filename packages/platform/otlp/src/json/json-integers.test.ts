import { expect, it, jest } from '@jest/globals';
import { WireWriter } from '../wire/writer.ts';
import { type IntegerType, int32, int64, integer, readInteger, uint32, uint64 } from './json-integers.ts';
import { messages } from './messages.ts';
import { toJson } from './to-json.ts';
import { writeJson } from './to-protobuf.ts';

function read(json: unknown, type: IntegerType): string {
  try {
    readInteger(json, type);
  } catch (error) {
    return (error as Error).message;
  }
  const value = (BigInt(integer.hi) << 32n) | BigInt(integer.lo >>> 0);
  return String(type.isSigned ? value : BigInt.asUintN(64, value));
}

it.each([
  [int32, -(2n ** 31n), 2n ** 31n - 1n],
  [uint32, 0n, 2n ** 32n - 1n],
  [int64, -(2n ** 63n), 2n ** 63n - 1n],
  [uint64, 0n, 2n ** 64n - 1n],
])('%j has exactly the values from %s to %s', (type, min, max) => {
  const powers = Array.from({ length: 70 }, (_, i) => [2n ** BigInt(i), 3n ** BigInt(i), 3n * 2n ** BigInt(i)]).flat();
  const values = powers.flatMap((power) => [power - 1n, power, power + 1n]).flatMap((value) => [value, -value]);
  const expected = (value: bigint) =>
    value < min || value > max ? `${value} is not between ${min} and ${max}` : `${value}`;
  expect(values.map((value) => read(String(value), type))).toEqual(values.map(expected));
  const numbers = values.map(Number);
  expect(numbers.map((value) => read(value, type))).toEqual(numbers.map(BigInt).map(expected));
});

it.each([
  ['-0', '0'],
  ['007', '7'],
  ['1.5e3', '1500'],
  ['12.0', '12'],
  ['1.5', '"1.5" is not an integer'],
  ['1e30', '"1e30" is not an integer'],
  ['', '"" is not an integer'],
  ['-', '"-" is not an integer'],
  [' 1', '" 1" is not an integer'],
  ['0x10', '"0x10" is not an integer'],
  [true, 'true is not an integer'],
])('reads %j as %s', (json, expected) => expect(read(json, uint64)).toBe(expected));

it('converts the ids, times and enums of a span without a BigInt or a buffer', () => {
  const span = { traceId: 'aF'.repeat(16), kind: 2, startTimeUnixNano: '1767225600000000001', droppedLinksCount: 3 };
  const out = new WireWriter();
  {
    using bigints = jest.spyOn(globalThis, 'BigInt');
    using buffers = jest.spyOn(Buffer, 'from');
    writeJson(out, messages.span, span);
    expect([bigints.mock.calls.length, buffers.mock.calls.length]).toEqual([0, 0]);
  }
  expect(toJson(messages.span, out.written)).toEqual({ ...span, traceId: 'af'.repeat(16) });
});
