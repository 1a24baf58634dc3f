import { expect, it } from '@jest/globals';
import { ByteCursor, decompressLz4Block, decompressSnappy, varintBytes, writeVarint } from './index.ts';

class Damage extends Error {}
const damaged = (problem: string) => new Damage(problem);
const hex = (digits: string) => Buffer.from(digits.replaceAll(' ', ''), 'hex');

it.each([
  [0, '00'],
  [127, '7f'],
  [300, 'ac02'],
  [2 ** 32, '8080808010'],
  [Number.MAX_SAFE_INTEGER, 'ffffffffffffff0f'],
])('writes and reads the varint %d, and rejects it if it is cut', (value, digits) => {
  const bytes = Buffer.alloc(varintBytes(value));
  expect(writeVarint(bytes, 0, value)).toBe(bytes.length);
  expect(bytes.toString('hex')).toBe(digits);
  expect(new ByteCursor(bytes, damaged).varint()).toBe(value);
  expect(() => new ByteCursor(bytes, damaged).varint(bytes.length - 1)).toThrow(Damage);
});

it.each([
  ['01', -1n],
  ['feffffff1f', 2n ** 32n - 1n],
  ['feffffffffffffffff01', 2n ** 63n - 1n],
  ['ffffffffffffffffff01', -(2n ** 63n)],
])('reads the zigzag varint %s with all its bits', (digits, value) => {
  const [low, high] = new ByteCursor(hex(digits), damaged).zigzag64();
  expect((BigInt(high) << 32n) + BigInt(low)).toBe(value);
});

it.each<[string, (cursor: ByteCursor) => unknown]>([
  ['a varint of eleven bytes', (cursor) => cursor.varint()],
  ['a zigzag varint of eleven bytes', (cursor) => cursor.zigzag64()],
  ['a negative length', (cursor) => cursor.take(-1)],
  ['a length beyond the end', (cursor) => cursor.take(12)],
])('rejects %s', (_, read) => {
  expect(() => read(new ByteCursor(hex('80808080808080808080 01'), damaged))).toThrow(Damage);
});

function lz4(block: Uint8Array): Buffer {
  const output = Buffer.alloc(32);
  if (decompressLz4Block(block, output, 0, damaged) !== output.length) throw damaged('it is too short');
  return output;
}

it.each([
  ['Snappy', (block: Uint8Array) => decompressSnappy(block, damaged), '20 04 6162 72 0200 00 21'],
  ['LZ4', lz4, '2f 6162 0200 0a 10 21'],
])('decompresses a %s block whose copy overlaps itself, and rejects it if it is cut', (_, decompress, digits) => {
  const block = hex(digits);
  expect(decompress(block).toString()).toBe(`${'ab'.repeat(15)}a!`);
  for (let end = 0; end < block.length; end++) expect(() => decompress(block.subarray(0, end))).toThrow(Damage);
  expect(() => decompress(hex(digits.replace('0200', '0300')))).toThrow(Damage);
});
