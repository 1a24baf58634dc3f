import { expect, it } from '@jest/globals';
import { decompressor } from './avro-codecs.ts';

const plain = Buffer.from('manifest '.repeat(600));

// Compressed by Python's libraries, as PyIceberg does it.
it.each([
  [
    'snappy',
    'mCogbWFuaWZlc3Qg/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkA/gkAOgkA570RvA==',
  ],
  ['bzip2', 'QlpoOTFBWSZTWQxccPMABweRgEAAIyMMACAAUIMmIClUM0TopGCkbFIwUjgpGxSMFI4KR0Uj8XckU4UJAMXHDzA='],
])('reads a block of the codec %s, unless it is too large or damaged', (codec, base64) => {
  const block = Buffer.from(base64, 'base64');
  expect(decompressor(codec, plain.length)(block)).toEqual(plain);
  expect(() => decompressor(codec, plain.length - 1)(block)).toThrow(String(plain.length - 1));
  block[10]! ^= 1;
  expect(() => decompressor(codec, plain.length)(block)).toThrow(/checksum|CRC/);
});
