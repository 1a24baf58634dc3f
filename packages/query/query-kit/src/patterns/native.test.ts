import { expect, test } from '@jest/globals';
import { RE2JS } from 're2js';
import { nativePattern } from './native.ts';
import { Regexp } from './regexp.ts';

test.each([
  ['(?i)(error|exception|fatal)', Infinity],
  [String.raw`^(?P<ip>\S+) - (?P<user>\S+) \[(?P<time>[^\]]+)\] "(?P<rest>.*)`, Infinity],
  [String.raw`" 5\d{2} `, Infinity],
  [String.raw`took (?P<ms>\d+)ms`, Infinity],
  [String.raw`(?P<ms>\d+)ms`, 1024],
  [String.raw`1(\d+)ms`, 1024],
  [String.raw`x?(\d+)ms`, 1024],
  [String.raw`(x|\d+ms)`, 1024],
  ['(?i)K[a-z]+ ', 1024],
  ['user.*failed', 1024],
  [String.raw`"(?P<method>[A-Z]+) (?P<path>\S+) HTTP.*" (?P<status>\d+) `, 1024],
  [String.raw`(\w+)=.* (\d+)ms`, 1024],
  [String.raw`a.*b(\w+) `, 0],
  ['a.*b.*c', 0],
  ['(a+)+b', 0],
  ['(a|a)(a|a)(a|a)(a|a)(a|a)(a|a)(a|a)b', 0],
  ['a?a?a?a?a?a?a?a?a?a?aaaaaaaaaa', 0],
  [String.raw`\pL+`, 0],
  ['[[:alpha:]]', 0],
  ['[^][ ]+', 0],
  ['[^]([a]', 0],
  ['[][a]', 0],
  ['(?s).', 0],
  ['é', 0],
])('%s may backtrack in texts of up to %d characters', (source, lengthMax) => {
  const suits = (length: number) => nativePattern(source)?.suits('a'.repeat(length)) ?? false;
  expect([1, 1024, 1025].map(suits)).toEqual([1, 1024, 1025].map((length) => length <= lengthMax));
});

test('a letter beyond ASCII suits, and a surrogate pair doesn’t', () =>
  expect(['Jürgen 日本', '😀'].map((text) => nativePattern('a.b')!.suits(text))).toEqual([true, false]));

test('random expressions have the matches and groups that they have in RE2', () => {
  let state = 1;
  const pick = <T>(list: readonly T[]): T => {
    state = (state * 48_271) % 0x7fff_ffff;
    return list[state % list.length]!;
  };
  const some = (make: () => string) => Array.from({ length: pick([0, 1, 2, 3, 4]) }, make).join('');
  const atoms = String.raw`a b K . \s \S \w \D \. \- [a-c] [^a\s] [\s-] [-1] [\]a] [^\n] - /`.split(' ');
  const repeats = ['', '', '', '', '*', '+', '?', '*?', '+?', '??', '{2}', '{1,2}', '{0,}'];
  const group = (): string => `${pick(['(', '(?:'])}${some(() => part(false))})${pick(['', '', '?'])}`;
  const part = (mayNest: boolean): string =>
    pick([0, 1, 2, 3]) > 0 ? pick(atoms) + pick(repeats) : pick(['|', '^', '$', '\\b', mayNest ? group() : 'a']);
  let translated = 0;
  for (let i = 0; i < 1500; i++) {
    const source = pick(['', '', '(?i)']) + some(() => pick([part(true), part(true), group()]));
    if (!nativePattern(source)) continue;
    translated++;
    const [own, re2] = [new Regexp(source), RE2JS.compile(source)];
    for (let j = 0; j < 8; j++) {
      const text = some(() =>
        some(() => pick([...'aaabbAk1 .-]/\n\r\v', ...(['\u212aé', 'ſ😀', 'üИı日\u00a0\u2028\u0085'][j] ?? '')])),
      );
      const matcher = re2.matcher(text);
      const expected: (string | undefined)[][] = [];
      for (let end = -1; matcher.find(); end = matcher.end())
        if (matcher.end() !== end)
          expected.push(Array.from({ length: re2.groupCount() + 1 }, (_, n) => matcher.group(n) ?? undefined));
      const first = own.first(text)?.map((value) => value ?? undefined);
      const found = [own.test(text), first && [...first], own.all(text).map(({ groups }) => [...groups])];
      if (JSON.stringify(found) !== JSON.stringify([expected.length > 0, expected[0], expected]))
        expect({ source, text, found }).toEqual({ source, text, found: [expected.length > 0, expected[0], expected] });
    }
  }
  expect(translated).toBeGreaterThan(500);
});
