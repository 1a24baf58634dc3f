import { describe, expect, it } from '@jest/globals';
import { parse, parseMetricsQuery, parseSearch, type SpansetExpression } from './index.ts';
import { formatPipeline } from './testing/format-pipeline.ts';
import { formatQuery } from './testing/format-query.ts';

/** The resolved condition of a search of one pair of braces. */
function conditionOf(text: string): string {
  const { spansets } = parseSearch(text).pipeline;
  return formatPipeline({ spansets: spansets as SpansetExpression, stages: [] });
}

describe('conditions are understood as', () => {
  it.each([
    ['{}', '{}'],
    ['{ true }', '{ true }'],
    ['{ .a }', '{ .a = true }'],
    ['{ !.a }', '{ !(.a = true) }'],
    ['{ !!.a }', '{ !!(.a = true) }'],
    ['{.a=1}', '{ .a = 1 }'],
    ['{ ((.a)) = ((1)) }', '{ .a = 1 }'],
    ['{ 1 = 1 }', '{ true }'],
    ['{ 1 = 1.0 }', '{ true }'],
    ['{ "a" != "a" }', '{ false }'],
    ['{ 5 < .a }', '{ .a > 5 }'],
    ['{ 1s >= duration }', '{ duration <= 1000000000ns }'],
    ['{ -.a = -1 }', '{ -.a = -1 }'],
    ['{ .a = 1 || .b = 2 && .c }', '{ (.a = 1 || .b = 2) && .c = true }'],
    ['{ .a = 1 && .b = 2 || .c || .d && .e }', '{ ((.a = 1 && .b = 2) || .c = true || .d = true) && .e = true }'],
    ['{ .a = 1 || (.b = 2 && .c) }', '{ .a = 1 || (.b = 2 && .c = true) }'],
    ['{ (.a = 1 || .b = 2) && .c }', '{ (.a = 1 || .b = 2) && .c = true }'],
    ['{ .a = 1 != .b = true }', '{ ((.a = 1) != .b) = true }'],
    ['{ .a > 1 + 2 * 3 }', '{ .a > 7 }'],
    ['{ .a > (1 + 2) * 3 }', '{ .a > 9 }'],
    ['{ .a = 2 ^ 3 ^ 2 }', '{ .a = 512 }'],
    ['{ .a = -2 ^ 2 }', '{ .a = -4 }'],
    ['{ .a = (-2) ^ 2 }', '{ .a = 4 }'],
    ['{ .a = 2. ^ -1 }', '{ .a = 0.5 }'],
    ['{ .a = -.b ^ 2 }', '{ .a = -(.b ^ 2) }'],
    ['{ .a = (-.b) ^ 2 }', '{ .a = ((-.b) ^ 2) }'],
    ['{ .a = (-2) ^ .b }', '{ .a = ((-2) ^ .b) }'],
    ['{ .a > 10 * 1024 * 1024 }', '{ .a > 10485760 }'],
    ['{ .a = 7 / 2 }', '{ .a = 3 }'],
    ['{ .a = 7 / 2. }', '{ .a = 3.5 }'],
    ['{ duration > 3 * 500ms }', '{ duration > 1500000000ns }'],
    ['{ .a = 1 / 0 }', '{ .a = (1 / 0) }'],
    ['{ .a = nil }', '{ !(.a != nil) }'],
    ['{ nil != .a }', '{ .a != nil }'],
    ['{ nil = nil }', '{ true }'],
    ['{ name != nil }', '{ name != nil }'],
    ['{ event:name = nil }', '{ !(event:name != nil) }'],
    ['{ nestedSetParent < 0 }', '{ !(span:parentID != nil) }'],
    ['{ nestedSetParent = -1 }', '{ !(span:parentID != nil) }'],
    ['{ 0 > nestedSetParent }', '{ !(span:parentID != nil) }'],
    ['{ nestedSetParent >= 0 }', '{ span:parentID != nil }'],
    ['{ nestedSetParent > 0 }', '{ nestedSetParent > 0 }'],
    ['{ trace:id = "ABC" }', `{ trace:id = "${'0'.repeat(29)}abc" }`],
    ['{ span:id =~ "AB.*" }', '{ span:id =~ "AB.*" }'],
    ['{ .a >= minInt && .a < maxInt }', '{ .a >= -9223372036854775808 && .a < 9223372036854775807 }'],
    ['{ parent.resource.service.name != "a" }', '{ parent.resource.service.name != "a" }'],
    ['{ parent.duration > duration }', '{ parent.duration > duration }'],
    ['{ /* all of it */ .a // the rest\n = 1 }', '{ .a = 1 }'],
    ['{\r\n\t.a\u00a0= 1 }', '{ .a = 1 }'],
    ['{ span.a."b c".d = `x"\\` }', '{ span."a.b c.d" = "x\\"\\\\" }'],
  ])('%s', (text, expected) => {
    expect(conditionOf(text)).toBe(expected);
  });
});

describe('queries are understood as', () => {
  it.each([
    ['count() > 2', '{} | count() > 2'],
    ['max(duration) > 3s | { status = error }', '{} | max(duration) > 3000000000ns | { status = error }'],
    ['by(.a) | count() > 1', '{} | by(.a) | count() > 1'],
    ['{ .a } | count() > 1 | max(.b + 1) > 2', '{ .a } | count() > 1 | max(.b + 1) > 2'],
    ['{ .a } || { .b } && { .c } >> { .d }', '({ .a } || { .b }) && ({ .c } >> { .d })'],
    ['{ .a } >> { .b } > { .c }', '({ .a } >> { .b }) > { .c }'],
    ['{ .a } &>> { .b } !~ { .c }', '({ .a } &>> { .b }) !~ { .c }'],
    ['(((({ .a }))))', '{ .a }'],
    [
      '({ .a } | count() > 1) && ({ .b } | avg(duration) > 1s)',
      '({ .a } | count() > 1) && ({ .b } | avg(duration) > 1000000000ns)',
    ],
    ['(count() > 1) && { .a }', '({} | count() > 1) && { .a }'],
    ['{} | min(.a) < max(duration) + 2 * 3', '{} | min(.a) < (max(duration) + (2 * 3))'],
    ['({ .a } | count()) > ({ .b } | count())', '{} | ({ .a } | count()) > ({ .b } | count())'],
    ['-max(.a) < -3', '{} | (0 - max(.a)) < -3'],
    ['{}|by(.a,name)|coalesce()|select(.b)|{.c}', '{} | by(.a, name) | coalesce() | select(.b) | { .c }'],
    ['{} with(most_recent=true)', '{} with(most_recent=true)'],
    ['{} with (a=-1, b="x", c=2s)', '{} with(a=-1, b="x", c=2000000000ns)'],
    ['{} | rate() > -1s', '({} | rate()) > -1'],
    ['{} | rate()', '{} | rate()'],
    [
      '{} | rate() by (resource.service.name, name) > 10 | topk(2)',
      '(({} | rate() by(resource.service.name, name)) > 10) | topk(2)',
    ],
    ['{} | quantile_over_time(duration, .9, 1) > 1500ms', '({} | quantile_over_time(duration, 0.9, 1)) > 1.5'],
    ['({ .a } | rate()) / ({} | rate()) * 100 | topk(5)', '((({ .a } | rate()) / ({} | rate())) * 100) | topk(5)'],
    ['100 * ({} | rate()) > 5', '(100 * ({} | rate())) > 5'],
    ['({} | rate()) * (-7 / 2)', '({} | rate()) * -3'],
    ['{} | compare({ status = error }, 5, 10, 20)', '{} | compare({ status = error }, 5, 10, 20)'],
    ['{} | compare({ status = error }, 5, 0, 0)', '{} | compare({ status = error }, 5)'],
    ['{ .a } | by(.b) | count() > 1 | rate()', '{ .a } | by(.b) | count() > 1 | rate()'],
  ])('%s', (text, expected) => {
    const query = parse(text);
    (query.kind === 'search' ? parseSearch : parseMetricsQuery)(text);
    expect(formatQuery(query)).toBe(expected);
    expect(formatQuery(parse(expected))).toBe(expected);
  });
});
