import { expect, it } from '@jest/globals';
import { int64, integer, readInteger } from './json-integers.ts';
import { numberOf, shown, textOf } from './json-scalars.ts';
import { parseJson, parseJsonSequence } from './parse-json.ts';

it.each([
  ['empty arrays', '[],'],
  ['nested arrays', '['],
  ['empty objects', '{},'],
  ['numbers', '1,'],
])('JSON that would take far more memory than it has bytes is rejected: %s', (_, part) => {
  const body = Buffer.from(`{"x":[${part.repeat(3_000_000)}`);
  expect(() => parseJson(body)).toThrow(expect.objectContaining({ code: 'TOO_LARGE' }));
});

it('a sequence of too many objects is rejected', () => {
  expect(() => parseJsonSequence(Buffer.from('{}'.repeat(100_001)))).toThrow('more than 100000 JSON objects');
});

it('a large request with long texts is taken', () => {
  const text = 'a text, [with] {brackets} '.repeat(400_000);
  expect(parseJson(Buffer.from(JSON.stringify({ text })))).toEqual({ text });
});

it('long integers keep all digits, and nothing else changes', () => {
  const body = String.raw`{"text":"a, -1234567890123456789 \\\" :1234567890123456789","n": -1234567890123456789,
    "others":[1.2345678901234567,1e-0000000000000001,1234567890123456.0,"",12]}`;
  const { n, ...rest } = parseJson(Buffer.from(body)) as { n: unknown };
  readInteger(n, int64);
  expect((BigInt(integer.hi) << 32n) | BigInt(integer.lo >>> 0)).toBe(-1234567890123456789n);
  expect(numberOf(n)).toBe(-1234567890123456800);
  expect(shown(n)).toBe('-1234567890123456789');
  expect(() => textOf(n)).toThrow('-1234567890123456789 is not a string');
  const { n: _, ...expected } = JSON.parse(body);
  expect(rest).toEqual(expected);
});

it.each(['{"a":01234567890123456}', '{1234567890123456:1}', '[1234567890123456 1]', '["1234567890123456'])(
  'invalid JSON stays invalid: %s',
  (text) => expect(() => parseJson(Buffer.from(text))).toThrow('the body is not JSON'),
);

it('finds a long integer at every position', () => {
  for (let spaces = 0; spaces < 40; spaces++)
    expect(shown(parseJson(Buffer.from(`${' '.repeat(spaces + 1)}9007199254740993`)))).toBe('9007199254740993');
});
