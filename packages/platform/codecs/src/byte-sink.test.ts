import { expect, it } from '@jest/globals';
import { ByteSink } from './byte-sink.ts';

it.each([
  [0, '00'],
  [-1, '01'],
  [64, '8001'],
  [-64n, '7f'],
  [-(2 ** 53 - 1), 'fdffffffffffff1f'],
  [2n ** 63n - 1n, 'feffffffffffffffff01'],
  [-(2n ** 63n), 'ffffffffffffffffff01'],
])('writes %s in zigzag encoding', (value, hex) => {
  const sink = new ByteSink();
  sink.zigzag(value);
  expect(Buffer.from(sink.written).toString('hex')).toBe(hex);
});

it('keeps its bytes while it grows', () => {
  const sink = new ByteSink(0);
  sink.byte(7);
  sink.varint(300);
  sink.raw(new Uint8Array(100).fill(9));
  expect([...sink.written]).toEqual([7, 0xac, 2, ...Array<number>(100).fill(9)]);
});
