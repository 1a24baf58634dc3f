import { expect, it } from '@jest/globals';
import { copyBytes } from './copy-bytes.ts';

const source = Uint8Array.from({ length: 310 }, (_, i) => 1 + (i % 251));

it('copies exactly the given bytes, of every length', () => {
  for (let size = 0; size <= 300; size++) {
    const [target, expected] = [Buffer.alloc(310), Buffer.alloc(310)];
    copyBytes(new DataView(source.buffer, 1), 2, 2 + size, new DataView(target.buffer, 3), 4);
    expected.set(source.subarray(3, 3 + size), 7);
    expect(target.toString('hex')).toBe(expected.toString('hex'));
  }
});

it.each([3, 30, 300])('rejects %i bytes that exceed a view', (size) => {
  const [whole, short] = [new DataView(source.buffer), new DataView(new ArrayBuffer(310), 0, size - 1)];
  expect(() => copyBytes(whole, 0, size, short, 0)).toThrow(RangeError);
  expect(() => copyBytes(short, 0, size, new DataView(new ArrayBuffer(310)), 0)).toThrow(RangeError);
});
