import { describe, expect, it } from '@jest/globals';
import { compilePattern } from '@signaldb/query-kit/patterns';
import { RE2JS } from 're2js';
import { pickOne, seededRandom } from '../testing/reference/random.ts';

describe('a pattern matches the whole value', () => {
  it.each([
    ['cart', 'cart', 'carts,a cart'],
    ['.*cart.*', 'cart,a cart,carts', 'car t'],
    ['GET|POST', 'GET,POST', 'GETPOST,GET|POST'],
    ['(GET|POST) .*', 'GET ,POST /x', 'GET,PUT x'],
    ['(a|b)', 'a,b', '(a|b)'],
    ['a.*b.*c', 'abc,a1b2c,abbcc', 'acb,ab'],
    ['a.*a', 'aa,aba', 'a'],
    ['ab.*bc', 'abbc,ab bc', 'abc'],
    ['1\\.0', '1.0', '1x0'],
    ['a\\|b', 'a|b', 'a,b'],
    ['', '', 'a'],
    ['a|', 'a,', 'b'],
    ['[a-c]+\\d{2}', 'a12,abc99', 'a1,d12'],
    ['(?i)get', 'GET,get', 'got'],
    ['(?i).*a\\.b.*', 'a.b,xA.Bx,\nA.b', 'axb,a.'],
    ['(?i).*a.*b.*', 'ab,xA-Bx', 'ba'],
    ['a.c', 'abc,a\nc,a🐘c', 'ac'],
    ['\\pL+', 'äß', 'a1'],
    ['(a*)*b', 'b,aab', 'aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa'],
  ])('%s', (text, matching, others) => {
    const { matches } = compilePattern(text);
    expect(matching.split(',').filter((value) => !matches(value))).toEqual([]);
    expect(others.split(',').filter(matches)).toEqual([]);
  });
});

it('texts joined by .* and | match as RE2 says, and contain what is said of them', () => {
  const random = seededRandom(3);
  const parts = ['a', 'b', 'ab', '.*', '.*', '|', '\\.', '.'];
  const letters = ['a', 'b', 'ab', '.', '\n'];
  const join = (from: readonly string[], most: number) =>
    Array.from({ length: random(most) }, () => pickOne(random, from)).join('');
  for (let i = 0; i < 1000; i++) {
    const text = join(parts, 7).replace(/(\.\*)+/g, '.*');
    const pattern = compilePattern(text);
    const re2 = RE2JS.compile(text, RE2JS.DOTALL);
    for (let j = 0; j < 10; j++) {
      const value = join(letters, 7);
      expect([text, value, pattern.matches(value)]).toEqual([text, value, re2.matches(value)]);
      if (pattern.matches(value) && pattern.contains)
        expect(pattern.contains.some((part) => value.includes(part))).toBe(true);
    }
  }
});

it('a text in any case matches as RE2 says', () => {
  const random = seededRandom(4);
  // Some letters have more than two forms. The third K is the sign for kelvin.
  const letters = ['k', 'K', '\u212a', 's', 'S', 'ſ', 'ß', 'ẞ', 'i', 'İ', 'ı', 'σ', 'ς', 'Σ', '+', '-', '𐐀', '𐐨'];
  const join = () => Array.from({ length: 1 + random(3) }, () => pickOne(random, letters)).join('');
  for (let i = 0; i < 1000; i++) {
    const text = `(?i).*${join().replaceAll('+', '\\+')}.*`;
    const [pattern, re2] = [compilePattern(text), RE2JS.compile(text, RE2JS.DOTALL)];
    for (let j = 0; j < 10; j++) {
      const value = join();
      expect([text, value, pattern.matches(value)]).toEqual([text, value, re2.matches(value)]);
    }
  }
});

it.each([
  ['(', 'missing closing )'],
  ['[a', 'missing closing ]'],
  ['a**', 'invalid nested repetition operator'],
  ['(a)\\1', 'invalid escape sequence'],
  ['a(?=b)', 'invalid or unsupported Perl syntax'],
  ['x{1001}', 'invalid repeat count'],
  ['(x{900}){900}', 'too large'],
  ['x{1000}'.repeat(30), 'too large'],
  ['(ab|[cd]){999}{20}', 'too large'],
])('%s is rejected', (text, reason) => {
  expect(() => compilePattern(text)).toThrow(reason);
});

it.each([
  ['a class with escapes', '[', '\\a', 100],
  ['classes', '', '[', 100_000],
  ['classes of Unicode', '', '\\p{', 40_000],
])('doesn’t read %s again and again to find out that the end is missing', (_what, before, repeated, times) => {
  // Otherwise, this takes from seconds to years.
  expect(() => compilePattern(before + repeated.repeat(times))).toThrow(/regular expression/);
});

it('knows what an expression costs before it is compiled', () => {
  const costOf = (text: string) => {
    let total = 0;
    compilePattern(text, (cost) => (total += cost));
    return total;
  };
  expect(costOf('.*cart.*|POST')).toBe(0);
  expect(costOf('[ab]+')).toBeLessThan(10);
  expect(costOf('(ab){50}')).toBeGreaterThanOrEqual(100);
  expect(costOf('((ab){30}){30}')).toBeGreaterThanOrEqual(1800);
});
