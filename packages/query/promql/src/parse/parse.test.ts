import { describe, expect, it } from '@jest/globals';
import { createMatcher } from '@signaldb/query-kit/patterns';
import type { Expression } from './ast.ts';
import { parseQuery, parseSelector } from './parse.ts';

/** Writes operators with parentheses around each operation. */
function nesting(node: Expression): string {
  if (node.kind === 'binary') return `(${nesting(node.left)} ${node.operator} ${nesting(node.right)})`;
  if (node.kind === 'negation') return `-${nesting(node.operand)}`;
  return node.kind === 'selector' ? node.matchers[0]!.value : String(node.kind === 'number' ? node.value : node.kind);
}

describe('the parser', () => {
  it.each([
    ['a + b * c', '(a + (b * c))'],
    ['a - b - c', '((a - b) - c)'],
    ['a ^ b ^ c', '(a ^ (b ^ c))'],
    ['-2 ^ 2', '-(2 ^ 2)'],
    ['-a * b', '(-a * b)'],
    ['a OR b unless c > 1', '(a or (b unless (c > 1)))'],
    ['a offset 1m + 2', '(a + 2)'],
    ['sum + offset # a comment', '(sum + offset)'],
    ['job:rate:5m atan2 :b', '(job:rate:5m atan2 :b)'],
  ])('reads %s as %s', (query, expected) => {
    expect(nesting(parseQuery(query))).toBe(expected);
  });

  it.each<[string, Record<string, unknown>]>([
    ['0x1e', { value: 30 }],
    ['017', { value: 15 }],
    ['1_000.5e-1', { value: 100.05 }],
    ['1h2m3s4ms', { value: 3723.004 }],
    ['-iNf', { value: -Infinity }],
    [String.raw`'\'\n\xc3\251\u20ac'`, { value: "'\né€" }],
    ['`\\d\n`', { value: '\\d\n' }],
    ['{"a.b", "c d"!~"x",}', { matchers: [{ name: '__name__', value: 'a.b' }, { name: 'c d' }] }],
    ['a[1.001] @ 2.5 offset -1m', { kind: 'range', rangeMs: 1001, at: 2500, offsetMs: -60_000 }],
    ['a[2 * (1m + 30):step()] @ end()', { kind: 'subquery', rangeMs: 180_000, stepMs: 15_000, at: 'end' }],
    ['TOPK(3, a) without (on, "b.c",)', { operator: 'topk', grouping: { without: true, names: ['on', 'b.c'] } }],
    ['a > bool on (x) group_right (y) b', { bool: true, matching: { names: ['x'], many: 'right', include: ['y'] } }],
    ['time() - scalar(a)', { type: 'scalar' }],
  ])('reads %s', (query, expected) => {
    expect(parseQuery(query, { stepMs: 15_000, rangeMs: 60_000 })).toMatchObject(expected);
  });

  it.each([
    ['', '1:1', 'unexpected end of input, expected an expression'],
    ['sum(\n  a b)', '2:5', 'unexpected "b", expected "," or ")"'],
    ['a{b="c}', '1:5', 'unterminated string'],
    ['a{b="\\d"}', '1:6', 'invalid escape sequence \\d'],
    ['a{b=~"("}', '1:6', 'invalid regular expression'],
    [`a{b=~"${'(ab){999}'.repeat(10)}"}`, '1:6', 'the regular expression is too large'],
    ['a{b=1}', '1:5', 'unexpected "1", expected a string'],
    ['{b=~".*"}', '1:1', 'a selector needs'],
    ['a{"b"}', '1:1', 'the metric name is set twice'],
    ['a[1s1m]', '1:3', 'invalid number or duration "1s1m"'],
    ['a[0]', '1:3', 'a duration must be at least 1ms'],
    ['a[1m/0]', '1:6', 'division by zero'],
    ['a[1e12]', '1:3', 'the duration is out of range'],
    ['(a)[1m]', '1:4', 'a range must follow a selector'],
    ['a offset 1m [1m]', '1:13', 'a range must come before'],
    ['sum(a) offset 1m', '1:8', '"offset" must follow'],
    ['a @ 1 @ 2', '1:7', '"@" is set twice'],
    ['1[1m:]', '1:1', 'a subquery needs an instant vector'],
    ['rate(a)', '1:6', 'argument 1 of rate() must be a range vector, got an instant vector'],
    ['round()', '1:1', 'round() takes 1 or 2 argument(s), got 0'],
    ['abs(a,)', '1:6', 'remove the comma'],
    ['constructor(a)', '1:1', 'unknown function "constructor"'],
    ['1 > 2', '1:3', 'a comparison of two scalars needs "bool"'],
    ['a and 1', '1:3', '"and" needs two instant vectors'],
    ['a[1m] + 1', '1:1', '"+" needs a scalar or an instant vector'],
    ['a * on (x) group_left (x) b', '1:3', 'the label "x" must not be in both'],
    ['start_timestamp(a)', '1:1', '"start_timestamp" is an experimental feature'],
    ['info(a, target_info)', '1:9', 'unexpected "target_info", expected label matchers in braces'],
    ['histogram_quantiles(a, "q")', '1:1', 'histogram_quantiles() takes 3 to 12 argument(s), got 2'],
    ['a[1m] smoothed anchored', '1:16', 'anchored and smoothed modifiers cannot be used together'],
    ['a[1m:] anchored', '1:8', 'anchored modifier is not supported for subqueries'],
    ['(a) smoothed', '1:5', '"smoothed" must follow a selector'],
    ['rate(a[1m]) smoothed', '1:13', '"smoothed" must follow a selector'],
    ['a + fill(0) b', '1:5', '"fill" is an experimental feature'],
  ])('rejects %s', (query, position, reason) => {
    expect(() => parseQuery(query)).toThrow(`${position}: parse error: ${reason}`);
  });

  it.each([
    ['', '('],
    ['', '-'],
    ['', 'abs('],
    ['', '2^'],
    ['a[', '-('],
  ])('rejects deep nesting of %s%s', (start, part) => {
    expect(() => parseQuery(start + part.repeat(300))).toThrow('nested more than');
  });

  it('limits operators in a row, except in a list of alternatives', () => {
    expect(() => parseQuery(`${'1*'.repeat(2000)}1`)).toThrow('more than 1000 operators');
    expect(() => parseQuery(`${'1*'.repeat(300_000)}1`)).toThrow('more than 100000 tokens');
    const names = Array.from({ length: 3000 }, (_, i) => `a${i}`);
    expect(nesting(parseQuery(names.join(' or '))).match(/a\d+/g)).toEqual(names);
  });

  it('reads a selector alone', () => {
    expect(parseSelector('up{job="a"}').map(({ name }) => name)).toEqual(['__name__', 'job']);
    expect(() => parseSelector('up[5m]')).toThrow('expected the end of the selector');
  });
});

describe('a regular expression matches the whole value', () => {
  it.each([
    ['a.c', 'a\nc', 'abcd', undefined],
    ['(?i)get|put', 'PUT', 'gets', undefined],
    ['(a)|(b)', 'b', 'a)', undefined],
    ['a\\|b', 'a|b', 'a', ['a|b']],
    ['.+', ' ', '', undefined],
    ['(a\\.b|c|)', 'a.b', 'axb', ['a.b', 'c', '']],
  ])('%s', (pattern, matching, other, listed) => {
    const { matches, values } = createMatcher('x', '=~', pattern);
    expect([matches(matching), matches(other), values && [...values]]).toEqual([true, false, listed]);
    expect(createMatcher('x', '!~', pattern).matches(other)).toBe(true);
  });
});
