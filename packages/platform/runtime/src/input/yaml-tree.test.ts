import { expect, test } from '@jest/globals';
import { parseYaml, plainYaml } from './yaml-tree.ts';

const lines = (count: number, line: (i: number) => string) =>
  Array.from({ length: count }, (_, i) => line(i)).join('\n');
const tenfold = (levels: number, first: string) =>
  `a0: &a0 ${first}\n${lines(levels, (i) => `a${i + 1}: &a${i + 1} [${Array(10).fill(`*a${i}`)}]`)}`;

test.each([
  ['a: &x [1, 007]\nb: *x', { a: ['1', '007'], b: ['1', '007'] }],
  ['a: &x 1\nb: &x 2\nc: *x', { a: '1', b: '2', c: '2' }],
  ['a: &x [&x 1]\nb: *x', { a: ['1'], b: '1' }],
  [
    '- &x {a: 1, b: 1}\n- &y {b: 2, c: 2}\n- {<<: [*x, *y], a: 3}',
    [
      { a: '1', b: '1' },
      { b: '2', c: '2' },
      { a: '3', b: '1', c: '2' },
    ],
  ],
  ['%YAML 1.1\n---\na: ~\nb: |\n  x\n\n---\n', { a: null, b: 'x' }],
])('reads %j', (text, expected) => {
  expect(plainYaml(parseYaml(text)!)).toEqual(expected);
});

test.each([
  ['aliases of aliases', tenfold(9, '[x]'), /more than 100000 values, counting what aliases repeat/],
  ['aliases of a long string', tenfold(3, 'x'.repeat(10_000)), /more than 4194304 characters/],
  [
    'merges of merges',
    `a0: &a0 {k: v}\n${lines(30, (i) => `a${i + 1}: &a${i + 1} {<<: [*a${i}, *a${i}]}`)}`,
    /100000 values/,
  ],
  ['nesting by aliases', `a0: &a0 x\n${lines(70, (i) => `a${i + 1}: &a${i + 1} [*a${i}]`)}`, /64 levels/],
  ['nested brackets', '['.repeat(100_000), /64 levels/],
  ['nested lists', '- '.repeat(100_000), /64 levels/],
  ['many bytes', `a: ${'é'.repeat(600_000)}`, /1048576 bytes/],
  ['many documents', '---\n'.repeat(1000), /100 documents/],
  ['many blank lines', `a:${'\n'.repeat(3000)}`, /2000 comments and blank lines/],
  ['an alias within its anchor', 'a: &x [*x]', /alias/],
  ['an alias before its anchor', 'a: *x\nb: &x 1', /alias/],
  ['a key twice', '1: a\n"1": b', /appears twice/],
  ['an ordered map', '!!omap [a: 1]', /tag/],
])('rejects %s', (_, text, message) => {
  expect(() => parseYaml(text)).toThrow(message);
});

test.each([
  [{ tokens: 10 }, '[1, 2, 3, 4, 5, 6]', /10 tokens/],
  [{ aliases: 1 }, '[&a 1, *a, *a]', /1 aliases/],
])('applies the limit %j', (limits, text, message) => {
  expect(parseYaml(text)).toBeDefined();
  expect(() => parseYaml(text, { limits })).toThrow(message);
});

test('a file for another program may contain what looks like a variable', () => {
  const text = `summary: \${NAME} is down`;
  expect(() => parseYaml(text)).toThrow(/not expanded/);
  expect(plainYaml(parseYaml(text, { isForeign: true })!)).toEqual({ summary: `\${NAME} is down` });
});
