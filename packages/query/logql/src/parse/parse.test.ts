import { expect, test } from '@jest/globals';
import { QueryError } from '@signaldb/query-kit/errors';
import { randomLogQuery, randomMetricQuery, seededRandom } from '../testing/random-logs.ts';
import { formatQuery } from './format.ts';
import { parseLogQuery, parseQuery, parseSelector } from './parse.ts';

test.each([
  ['({ a = `x\\d` , b!~"\\u00e9\\x41" }) # note', '{a="x\\\\d", b!~"éA"}'],
  ['{offset="1"} /* a */ | JSON // b', '{offset="1"} | json'],
  ['{a="x"} != "a" or ip("::1") |= "" or "b"', '{a="x"} != "a" or ip("::1") |= "b"'],
  ['{a="x"} | a=1 or b>=1.5KiB and c<-5m', '{a="x"} | a==1 or (b>=1.5KiB and c<-5m)'],
  ['{a="x"} | a="1", b="2" or c="3"', '{a="x"} | a="1" and (b="2" or c="3")'],
  [
    '{a="x"}|logfmt --keep-empty --strict a,b="c"|drop a,b=~"x"',
    '{a="x"} | logfmt --strict --keep-empty a,b="c" | drop a,b=~"x"',
  ],
  ['rate({a="x"}[90s] offset -1h |= "b")', 'rate({a="x"} |= "b"[1m30s] offset -1h)'],
  ['sum(rate(({a="x"} | unwrap bytes(b))[1w])) by (a)', 'sum by (a)(rate({a="x"} | unwrap bytes(b)[7d]))'],
  ['1 + 2 * 3 ^ 2 ^ 0 > -2^2', '1'],
  ['vector(1) or vector(2) and vector(3) -1', '(vector(1) or (vector(2) and (vector(3) - 1)))'],
  ['vector(1) > bool on() group_left vector(2)', '(vector(1) > bool on () group_left () vector(2))'],
])('%s is %s', (query, normal) => {
  expect(formatQuery(parseQuery(query))).toBe(normal);
  expect(formatQuery(parseQuery(normal))).toBe(normal);
});

test.each([
  ['', 'col 1: syntax error: unexpected end of the query'],
  ['{a="x",}', 'col 8: syntax error: unexpected }'],
  ['{a=~".*"}', 'at least one regexp or equality matcher'],
  ['{a="\\d"}', 'col 5: invalid escape sequence'],
  ['{a="x}', 'unterminated string'],
  ['{a="x"}\n  |~ "("', 'line 2, col 6: invalid regular expression: missing closing )'],
  ['{a="x"} |~ "(abc{99}){999}"', 'too large'],
  ['{a="x"} |~ ip("::1")', 'ip: invalid operation'],
  ['{a="x"} |= ip("10.0.0.9-10.0.0.1")', 'ip: invalid pattern'],
  ['{a="x"} |> "<a> b"', 'named captures are not allowed'],
  ['{a="x"} | pattern "<a><b>"', 'consecutive capture'],
  ['{a="x"} | pattern "<a> <a>"', 'duplicate capture name'],
  ['{a="x"} | regexp "(a)"', 'at least one named capture'],
  ['{a="x"} | json a="b-c"', 'cannot parse expression'],
  ['{a="x"} | logfmt a="b.c"', 'cannot parse expression'],
  ['{a="x"} | a == "1"', 'strings are compared with = and !='],
  ['{a="x"} | a > 1.5d', 'is not a number'],
  ['{a="x"} | label_format a=b, a=c', 'multiple label name'],
  ['{a="x"} | label_format __error__="x"', 'cannot be formatted'],
  ['{a="x"} | line_format "{{nope}}"', 'function "nope" not defined'],
  ['{a="x"} | line_format "{{if .a}}"', 'unexpected EOF'],
  ['{a="x"} | unwrap a', 'expecting the end of the query'],
  ['{a="x"} + 1', 'got a log query'],
  ['rate({a="x"})', 'a range such as [5m]'],
  ['rate({a="x"}[1.5m])', 'not a valid duration'],
  ['rate({a="x"}[1m]) by (a)', 'grouping not allowed'],
  ['sum_over_time({a="x"}[1m])', 'without unwrap'],
  ['count_over_time({a="x"} | unwrap a [1m])', 'with unwrap'],
  ['quantile_over_time({a="x"} | unwrap a [1m])', 'parameter required'],
  ['topk(0, vector(1))', 'greater than 0'],
  ['sum(1)', 'got a number'],
  ['vector(1) and 1', 'unexpected literal'],
])('%j is rejected', (query, reason) => {
  expect(() => parseQuery(query)).toThrow(reason);
});

test.each([
  ['parentheses', '('.repeat(50_000)],
  ['operators', `vector(1)${'+vector(1)'.repeat(5000)}`],
  ['conditions', `{a="x"} | ${'a=1, '.repeat(5000)}`],
  ['a template', `{a="x"} | line_format "{{${'('.repeat(50_000)}"`],
  ['stages', `{a="x"}${' | json'.repeat(300)}`],
  ['expressions', `{a="x"}${' |~ "a{900}"'.repeat(60)}`],
  ['characters', `{a="${'x'.repeat(2_000_000)}"}`],
])('a query with too many %s is rejected', (_, query) => {
  expect(() => parseQuery(query)).toThrow(/too large|levels deep|the limit|more than|longer than/);
});

test('a query that is cut or has a character less is parsed or rejected with a QueryError', () => {
  const random = seededRandom(1);
  for (let round = 0; round < 200; round++) {
    const query = round % 2 === 0 ? randomLogQuery(random) : randomMetricQuery(random);
    const at = random(query.length);
    try {
      parseQuery(query.slice(0, at) + (round % 3 === 0 ? '' : query.slice(at + 1)));
    } catch (error) {
      expect(error).toBeInstanceOf(QueryError);
    }
  }
});

test('the narrower parsers reject what is more', () => {
  expect(parseSelector('{}', { allowEmpty: true })).toEqual([]);
  expect(() => parseSelector('{a="x"} |= "b"')).toThrow('expecting the end of the query');
  expect(() => parseLogQuery('vector(1)')).toThrow('only a log query');
});

test.each([
  ['{a="x"} | LIST', 'b="N"', ' or ', /^\{a="x"\} \| b=~"0\|1\|/],
  ['{a="x"} | LIST', 'b!="N"', ' and ', /^\{a="x"\} \| b!~"0\|1\|/],
  ['{a="x"} | LIST', 'b=N', ' or ', /b==0 or b==1 or .* or b==2999$/],
  ['{a="x"} |= LIST', '"N"', ' or ', /^\{a="x"\} \|~ "0\|1\|/],
  ['LIST', 'vector(N)', ' or ', /^\({12,40}vector\(0\)/],
])('%s takes thousands of items such as %s', (form, item, glue, formatted) => {
  const list = Array.from({ length: 3000 }, (_, i) => item.replace('N', String(i))).join(glue);
  expect(formatQuery(parseQuery(form.replace('LIST', list)))).toMatch(formatted);
});
