import { describe, expect, it } from '@jest/globals';
import { ParseError } from '@signaldb/query-kit/errors';
import { parseMetricsQuery, parseSearch } from './index.ts';

function errorOf(read: (text: string) => unknown, text: string): string {
  try {
    read(text);
  } catch (error) {
    if (error instanceof ParseError) return error.message;
    throw error;
  }
  return 'no error';
}

describe('a search is rejected, with place and reason', () => {
  it.each([
    ['{ name = 1 }', "type error at line 1, col 8: a string can't be compared with a number"],
    ['{ status > ok }', 'type error at line 1, col 10: a status is compared with = or !=, not with >'],
    ['{ duration = "1s" }', "type error at line 1, col 12: a number can't be compared with a string"],
    ['{ kind =~ "x" }', 'type error at line 1, col 8: =~ is for strings, this is a kind'],
    ['{ .a =~ "(" }', 'type error at line 1, col 9: invalid regular expression: missing closing )'],
    ['{ name = nil }', 'type error at line 1, col 8: every span has a span:name: it is never nil'],
    [
      '{ resource.service.name = nil }',
      'type error at line 1, col 25: every service has a name: it is never nil. Spans that were sent without one are found by !(resource.service.name != nil)',
    ],
    [
      '{ foo = 1 }',
      'parse error at line 1, col 3: unknown field foo; an attribute is written .foo, span.foo or resource.foo',
    ],
    ['{} | avg(name) > 1', 'type error at line 1, col 10: avg() takes numbers, this is a string'],
    [
      '{} | count() + 1',
      'parse error at line 1, col 17: unexpected end of the query, expected a comparison, as in | count() > 2',
    ],
    [
      'count()',
      'parse error at line 1, col 8: unexpected end of the query, expected a comparison, as in | count() > 2',
    ],
    [
      '{} | count() | count() > 1',
      'parse error at line 1, col 14: unexpected |, expected a comparison before it, as in count() > 2',
    ],
    ['{} | avg(name) > 1', 'type error at line 1, col 10: avg() takes numbers, this is a string'],
    ['{} | by()', 'parse error at line 1, col 9: unexpected ), expected an attribute, a field or a value'],
    ['{ true } | count()', expect.stringMatching(/col 19: .*expected a comparison, as in \| count\(\) > 2$/)],
    ['{} | avg(duration) with(a=1)', expect.stringContaining('expected a comparison')],
    ['coalesce()', 'parse error at line 1, col 1: coalesce() needs spans before it: write {} | coalesce(…)'],
    ['rate()', 'parse error at line 1, col 1: rate() needs spans before it: write {} | rate(…)'],
    [
      `{} | rate() by(${Array(21).fill('.a').join()})`,
      'parse error at line 1, col 76: series can be grouped by up to 20 fields',
    ],
    ['{} | topk(3)', 'parse error at line 1, col 6: topk() needs series before it: write | rate() by(name) | topk(…)'],
    [
      'count() > 1 && {}',
      'parse error at line 1, col 9: a comparison that is combined with others needs parentheses: (count() > 2) && …',
    ],
    ['{ } | sum(3) = 2', 'type error at line 1, col 11: sum() takes a field of the spans, as in sum(duration)'],
    ['{} | by(3)', 'type error at line 1, col 9: by() takes a field of the spans, as in by(duration)'],
    ['{ 1 }', 'type error at line 1, col 3: a filter has to be true or false, this is a number'],
    ['{ "a" }', 'type error at line 1, col 3: a filter has to be true or false, this is a string'],
    ['{ nil }', 'type error at line 1, col 3: a filter has to be true or false, this is nil'],
    ['{ .a } = 1', 'parse error at line 1, col 8: unexpected =, expected the end of the query, an operator or |'],
    ['{ .a } | rate()', 'type error at line 1, col 10: this is a metrics query: a search can’t answer it with traces'],
    ['{ .a } .b', 'parse error at line 1, col 8: unexpected .b, expected the end of the query, an operator or |'],
    ['{ .a && }', 'parse error at line 1, col 9: unexpected }, expected an attribute, a field or a value'],
    ['{', 'parse error at line 1, col 2: unexpected end of the query, expected an attribute, a field or a value'],
    [
      '}',
      'parse error at line 1, col 1: unexpected }, expected a spanset such as { … }, or a stage: count(), avg(), min(), max(), sum(), by(), …',
    ],
    ['{ .a = 1 } }', 'parse error at line 1, col 12: unexpected }, expected the end of the query, an operator or |'],
    ['({ .a }', 'parse error at line 1, col 8: unexpected end of the query, expected ")" or an operator'],
    [
      '{ .a } |',
      'parse error at line 1, col 9: unexpected end of the query, expected a spanset such as { … }, or a stage: count(), avg(), min(), max(), sum(), by(), …',
    ],
    [
      '{ .a } ||',
      'parse error at line 1, col 10: unexpected end of the query, expected a spanset such as { … }, or a stage: count(), avg(), min(), max(), sum(), by(), …',
    ],
    [
      '| { .a }',
      'parse error at line 1, col 1: unexpected |, expected a spanset such as { … }, or a stage: count(), avg(), min(), max(), sum(), by(), …',
    ],
    ['{} | max(.a) = "x"', 'type error at line 1, col 16: aggregates are numbers: they can’t go with a string'],
    ['{} | count() =~ 2', 'type error at line 1, col 14: =~ is for strings'],
    ['{} | 1 = 1', 'type error at line 1, col 8: a comparison in a pipeline needs an aggregate such as count()'],
    ['{ 1 < .a < 3 }', 'parse error at line 1, col 10: unexpected <, comparisons can’t be chained: write them with &&'],
    ['{ .a = 1 = 1 }', "type error at line 1, col 10: a bool can't be compared with a number"],
    ['{ true > false }', 'type error at line 1, col 8: a bool is compared with = or !=, not with >'],
    ['{ .a =~ .b }', 'type error at line 1, col 6: =~ takes a regular expression in quotes on its right'],
    [
      '{ parent = nil }',
      'parse error at line 1, col 3: unknown field parent; an attribute is written .parent, span.parent or resource.parent',
    ],
    ['{ .a ^ }', 'parse error at line 1, col 8: unexpected }, expected an attribute, a field or a value'],
    ['{} + {}', 'parse error at line 1, col 4: numbers and series don’t go with spansets here'],
    ['{} with(order="x")', 'type error at line 1, col 9: order is "time" or "duration"'],
    ['{ !1 = 1 }', 'type error at line 1, col 4: ! takes what is true or false, this is a number'],
    ['{ -"a" = 1 }', 'type error at line 1, col 4: - takes numbers, this is a string'],
    ["{ .a = 'x' }", 'parse error at line 1, col 8: unexpected "\'"'],
    ['{ 1 = nil }', 'type error at line 1, col 5: a value is never nil'],
    ['{ .a + 1 }', 'type error at line 1, col 6: a filter has to be true or false, this is a number'],
    ['{ .a } { .b }', 'parse error at line 1, col 8: unexpected {, expected the end of the query, an operator or |'],
    ['{ duration && .a }', 'type error at line 1, col 3: && takes what is true or false, this is a number'],
    ['{} | select(1)', 'type error at line 1, col 13: select() takes attributes and fields'],
    ['{} | select()', 'parse error at line 1, col 13: unexpected ), expected an attribute, a field or a value'],
    ['{} | rate() | { .a }', 'parse error at line 1, col 15: unexpected {, expected topk() or bottomk()'],
    ['{} | count(.a) > 1', 'parse error at line 1, col 12: count() takes no field: it counts spans'],
  ])('%s', (text, message) => {
    expect(errorOf(parseSearch, text)).toEqual(message);
  });
});

describe('a metrics query is rejected, with place and reason', () => {
  it.each([
    [
      '{}',
      'type error at line 1, col 1: this is a query for traces: a metrics query ends in a metrics function, as in {} | rate()',
    ],
    ['{} | rate(5)', 'parse error at line 1, col 11: unexpected 5, expected ")"; rate() takes nothing'],
    ['{} | rate() by()', 'parse error at line 1, col 16: unexpected ), expected an attribute, a field or a value'],
    [
      '{} | quantile_over_time(duration)',
      'parse error at line 1, col 33: unexpected ), expected a comma and a quantile, as in quantile_over_time(duration, .99)',
    ],
    ['{} | quantile_over_time(duration, 2)', 'parse error at line 1, col 35: a quantile is a number from 0 to 1'],
    ['{} | quantile_over_time(duration, "a")', 'parse error at line 1, col 35: a quantile is a number from 0 to 1'],
    [
      '{} | max_over_time()',
      'parse error at line 1, col 20: max_over_time() takes a field, as in max_over_time(duration)',
    ],
    ['{} | max_over_time(name)', 'type error at line 1, col 20: max_over_time() takes numbers, this is a string'],
    [
      '{} | max_over_time(1)',
      'type error at line 1, col 20: max_over_time() takes a field of the spans, as in max_over_time(duration)',
    ],
    [
      '{} | compare()',
      'parse error at line 1, col 14: unexpected ), expected "{"; compare() takes the condition of its selection, as in compare({ status = error })',
    ],
    [
      '{} | compare({}, 1, 2)',
      'parse error at line 1, col 22: unexpected ), expected ","; the selection’s time needs a beginning and an end',
    ],
    ['{} | compare({}, 1, 20, 10)', 'parse error at line 1, col 25: the selection’s end has to be after its beginning'],
    ['{} | compare({}, 0)', 'parse error at line 1, col 18: compare() takes a whole number from 1 to 100000'],
    [
      '{} | compare({}) by(.a)',
      'parse error at line 1, col 18: unexpected by, compare() groups by every attribute and takes no by()',
    ],
    ['{} | rate() | topk(0)', 'parse error at line 1, col 20: topk() takes a whole number from 1 to 100000'],
    ['{} | rate() | topk(-1)', 'parse error at line 1, col 20: topk() takes a whole number from 1 to 100000'],
    ['{} | rate() | topk()', 'parse error at line 1, col 20: topk() takes a whole number from 1 to 100000'],
    ['{} | rate() | topk(1.5)', 'parse error at line 1, col 20: topk() takes a whole number from 1 to 100000'],
    [
      '{} | compare({ .a }) | topk(3)',
      'type error at line 1, col 6: the series of compare() can’t be filtered, ranked or calculated with',
    ],
    [
      '{} | compare({ .a }) > 2',
      'type error at line 1, col 6: the series of compare() can’t be filtered, ranked or calculated with',
    ],
    [
      '({} | rate()) / ({} | compare({ .a }))',
      'type error at line 1, col 23: the series of compare() can’t be filtered, ranked or calculated with',
    ],
    ['{} | rate() | rate()', 'parse error at line 1, col 15: unexpected rate, expected topk() or bottomk()'],
    ['{} | rate() | count() > 1', 'parse error at line 1, col 15: unexpected count, expected topk() or bottomk()'],
    [
      '({} | rate()) && ({} | rate())',
      'parse error at line 1, col 15: this operator combines spansets such as { … } or ({ … } | count() > 2)',
    ],
    [
      '{} | rate() + 1',
      'parse error at line 1, col 13: unexpected +, series need parentheses to be calculated with: ({} | rate()) * 2',
    ],
    ['{} | rate() by(1)', 'parse error at line 1, col 16: series are grouped by attributes and fields'],
    ['{} | rate() =~ 1', 'type error at line 1, col 13: =~ is for strings'],
    ['{} | rate() > "a"', 'parse error at line 1, col 15: expected a number or a duration'],
    ['({} | rate()) / {}', 'parse error at line 1, col 15: numbers and series don’t go with spansets here'],
    [
      '{} | rate() by(.a) by(.b)',
      'parse error at line 1, col 20: unexpected by, expected the end of the query, an operator or |',
    ],
    ['rate() by(.a)', 'parse error at line 1, col 1: rate() needs spans before it: write {} | rate(…)'],
    [
      '{} | histogram_over_time(duration, 1)',
      'parse error at line 1, col 34: unexpected ,, expected ")" or an operator',
    ],
    ['{} | topk(3)', 'parse error at line 1, col 6: topk() needs series before it: write | rate() by(name) | topk(…)'],
    ['({} | rate()) | { .a }', 'parse error at line 1, col 17: unexpected {, expected topk() or bottomk()'],
  ])('%s', (text, message) => {
    expect(errorOf(parseMetricsQuery, text)).toBe(message);
  });
});
