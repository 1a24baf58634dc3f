import { gzipSync } from 'node:zlib';
import { expect, it } from '@jest/globals';
import { gunzipSmall } from './small-gzip.ts';

it('decompresses with the pinned version of Node, also after an error', () => {
  const packed = gzipSync('a small message');
  expect(String(gunzipSmall(packed, 15))).toBe('a small message');
  expect(gunzipSmall(packed.subarray(1), 15)).toBeUndefined();
  expect(String(gunzipSmall(packed, 15))).toBe('a small message');
  expect(gunzipSmall(packed, 14)).toBeUndefined();
});
