import { expect, it } from '@jest/globals';
import { guessEncoding } from './encoding.ts';

it.each([
  ['UTF-8', 'Gr\xc3\xb6\xc3\x9fe', 'utf-8'],
  ['UTF-8 that is cut', '\xe2\x82\xac 5, \xe2\x82', 'utf-8'],
  ['UTF-8 with a damaged byte', '\xd1\x8f \xff', 'utf-8'],
  ['German', 'Gr\xf6\xdfe', 'windows-1252'],
  ['a last letter that could begin a character of UTF-8', 'caf\xe9', 'windows-1252'],
  ['French quotes', '\xab\xa0cr\xe9\xe9\xa0\xbb \xab\xa0\xe9t\xe9', 'windows-1252'],
  ['a price class', 'Bistro,\x80\x80\x80\x80', 'windows-1252'],
  ['a Russian word in English', 'the server \xd1\xe5\xf0\xe2\xe5\xf0 is down', undefined],
  ['Chinese', 'name\n\xd6\xd0\xce\xc4\xca\xfd\xbe\xdd\n', undefined],
])('%s', (_, latin1, encoding) => {
  expect(guessEncoding(Buffer.from(latin1, 'latin1'))).toBe(encoding);
});
