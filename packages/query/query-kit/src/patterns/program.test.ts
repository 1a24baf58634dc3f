import { expect, test } from '@jest/globals';
import { RE2JS } from 're2js';
import { compilePattern, patternBudget, Regexp } from './index.ts';
import { Program } from './program.ts';

test('expressions with lists match as they do in RE2', () => {
  let state = 1;
  const random = (limit: number) => {
    state = (state * 48_271) % 2_147_483_647;
    return state % limit;
  };
  const pick = (items: readonly string[]) => items[random(items.length)]!;
  const join = (most: number, item: () => string, glue = '') => Array.from({ length: random(most) }, item).join(glue);
  const word = () => join(4, () => pick(['a', 'a', 'b', 'K', 'ſ', '.', '\\.', '🐘']));
  const list = () => join(6, () => (random(8) === 0 ? pick(['a+', '[|)]', '(?i)b', '\\Q|\\E']) : word()), '|');
  const group = () => `${pick(['(', '(?:', '(?i:', '(?s:'])}${list()})${pick(['', '', '*', '?', '{2}', '+?'])}`;
  const part = () => (random(2) === 0 ? group() : pick(['a', '.*', '^', '$', '\\b', '[ab]+', '|', '(?i)', '(?m)']));
  for (let round = 0; round < 400; round++) {
    const source = round % 5 === 0 ? list() : join(5, part);
    const [program, re2] = [new Program(source, {}, 2), RE2JS.compile(source)];
    for (let i = 0; i < 8; i++) {
      const text = join(6, () => pick(['a', 'a', 'b', 'k', 'K', 'S', '.', '\n', '🐘']));
      const groups = (compiled: RE2JS) => compiled.re2().findSubmatch(text);
      const found = [program.matches(text), program.test(text), groups(program.variantFor(text))];
      expect([source, text, found]).toEqual([source, text, [re2.matches(text), re2.test(text), groups(re2)]]);
    }
  }
});

const pods = Array.from({ length: 3000 }, (_, i) => `web\\-${i}\\.eu`).join('|');

test.each([
  ['LIST', 'web-2999.eu', 'web-2999xeu'],
  ['^(LIST)$', 'web-7.eu', 'web-7.eu2'],
  ['(?i)(LIST)', 'WEB-7.eu', 'WEB-3000.eu'],
  ['(LIST)-.*', 'web-7.eu-x', 'web-7.eux'],
  ['(?i)x/(?:LIST):\\d+', 'X/Web-12.EU:80', 'x/web-12.eu:'],
  ['(LIST)(,(LIST))*|none', 'web-1.eu,web-2.eu', 'web-1.eu,none'],
])('thousands of values in %s cost little', (form, matching, other) => {
  const { matches } = compilePattern(form.replaceAll('LIST', pods), (cost) => expect(cost).toBeLessThan(300));
  expect([matches(matching), matches(other)]).toEqual([true, false]);
});

test('a search with thousands of values finds its groups', () => {
  const regexp = new Regexp(`(?P<pod>${pods.replaceAll('\\.', '.')}):(\\d+)`);
  expect(regexp.first('to web-42_eu:80 ok')).toEqual(['web-42_eu:80', 'web-42_eu', '80']);
  expect([[...regexp.names], regexp.test('to web-42.eu:x')]).toEqual([[['pod', 1]], false]);
});

test('groups in a row add to the cost, and nested ones multiply it', () => {
  const spend = patternBudget();
  const uuid = '([0-9a-f]){8}-([0-9a-f]){4}-([0-9a-f]){4}-([0-9a-f]){4}-([0-9a-f]){12}';
  expect(compilePattern(uuid, spend).matches('0a1b2c3d-0000-4000-8000-0123456789ab')).toBe(true);
  expect(() => compilePattern('((abcd){99}){99}')).toThrow('too large');
  expect(() => compilePattern('('.repeat(100_000))).toThrow('too large');
  const small = patternBudget();
  expect(() => Array.from({ length: 3000 }, () => small(2))).toThrow('too large');
  spend(49_000);
  expect(() => compilePattern('a{999}', spend)).toThrow('the regular expressions are too large');
});

test.each(['(?i)(LIST)', '(?i)(LIST).*', '(?i)(LIST)x?'])(
  '%s ignores case as RE2 does, without normalising',
  (form) => {
    const words = ['fi', 'a', 'é', 'k', 'ka', 'ss', 'σ', 'i', 'µ', 'ǆ'];
    const source = form.replace('LIST', [...words, ...Array.from({ length: 60 }, (_, i) => `v${i}`)].join('|'));
    const values = ['ﬁ', 'ａ', 'e\u0301', 'É', '\u212a', '\u212aA', 'ß', 'ſS', 'ς', 'İ', 'ı', 'I', 'Μ', 'ǅ', 'V7'];
    const re2 = RE2JS.compile(source);
    expect(values.filter(compilePattern(source).matches)).toEqual(values.filter((value) => re2.matches(value)));
  },
);
