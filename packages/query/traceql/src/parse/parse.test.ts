import { describe, expect, it } from '@jest/globals';
import { ParseError } from '@signaldb/query-kit/errors';
import { parse, parseSearch } from '../index.ts';

function errorOf(text: string): string {
  try {
    parseSearch(text);
  } catch (error) {
    if (error instanceof ParseError) return error.message;
    throw error;
  }
  return 'no error';
}

const filterOf = (text: string) => {
  const query = parse(text);
  const spansets = query.kind === 'search' ? query.pipeline.spansets : undefined;
  return spansets?.node === 'filter' ? spansets.filter : undefined;
};

describe('literals', () => {
  it.each([
    ['"a\\"b\\n\\u00e9"', { type: 'string', value: 'a"b\né' }],
    ['"\\101\\x42 \\303\\xa9"', { type: 'string', value: 'AB é' }],
    ['`raw \\n "x"`', { type: 'string', value: 'raw \\n "x"' }],
    ['42', { type: 'int', value: 42n }],
    ['-42', { type: 'int', value: -42n }],
    ['1.5', { type: 'float', value: 1.5 }],
    ['.5', { type: 'float', value: 0.5 }],
    ['2e3', { type: 'float', value: 2000 }],
    ['1h30m', { type: 'duration', value: 5_400_000_000_000n }],
    ['1.5s', { type: 'duration', value: 1_500_000_000n }],
    ['100ms', { type: 'duration', value: 100_000_000n }],
    ['7us', { type: 'duration', value: 7_000n }],
    ['3ns', { type: 'duration', value: 3n }],
    ['true', { type: 'bool', value: true }],
    ['nil', { type: 'nil' }],
    ['error', { type: 'status', value: 'error' }],
    ['consumer', { type: 'kind', value: 'consumer' }],
  ])('%s', (text, literal) => {
    expect(filterOf(`{ .a = ${text} }`)).toMatchObject({ node: 'comparison', right: { literal } });
  });
});

describe('attributes', () => {
  it.each([
    ['.http.status_code', 'any', 'http.status_code'],
    ['resource.k8s.pod.name', 'resource', 'k8s.pod.name'],
    ['span.a-b/c:d@e+f', 'span', 'a-b/c:d@e+f'],
    ['span."a b"', 'span', 'a b'],
    ['span.a."b c".d', 'span', 'a.b c.d'],
    ['span.`a "b"`', 'span', 'a "b"'],
    ['span.a`b@#$%*?;\\', 'span', 'a`b@#$%*?;\\'],
    ['event.x', 'event', 'x'],
    ['link.x', 'link', 'x'],
    ['instrumentation.x', 'instrumentation', 'x'],
    ['.größe', 'any', 'größe'],
  ])('%s', (text, scope, name) => {
    expect(filterOf(`{ ${text} = 1 }`)).toMatchObject({ left: { node: 'attribute', scope, name } });
  });
});

describe('errors name the place and what is wrong', () => {
  it.each([
    ['', 'parse error at line 1, col 1: the query is empty; {} finds everything'],
    ['{ .a = }', 'parse error at line 1, col 8: unexpected }, expected an attribute, a field or a value'],
    [
      '{ foo = 1 }',
      'parse error at line 1, col 3: unknown field foo; an attribute is written .foo, span.foo or resource.foo',
    ],
    ['{ .a = "x }', 'parse error at line 1, col 8: unterminated string; close it with "'],
    ['{\n  .a = 1h3 }', 'parse error at line 2, col 8: "1h3" is neither a number nor a duration'],
    ['{ .a = 1', 'parse error at line 1, col 9: unexpected end of the query, expected "}" or an operator'],
    ['{ .a = 1 } }', 'parse error at line 1, col 12: unexpected }, expected the end of the query, an operator or |'],
    ['{ .a < 1 < 2 }', 'parse error at line 1, col 10: unexpected <, comparisons can’t be chained: write them with &&'],
    ['{ . = 1 }', 'parse error at line 1, col 3: an attribute name is missing after the dot'],
    [
      '{ .a = "\\q" }',
      'parse error at line 1, col 9: invalid escape sequence \\q; write a backslash as \\\\, or use backticks',
    ],
    [
      '{ .a = "it\\\'s" }',
      "parse error at line 1, col 11: invalid escape sequence \\'; write a backslash as \\\\, or use backticks",
    ],
    [
      '{ .a = "\\x4" }',
      'parse error at line 1, col 9: invalid escape sequence \\x; write a backslash as \\\\, or use backticks',
    ],
    ['{ .a ; }', 'parse error at line 1, col 6: unexpected ";"'],
    [
      `{} | select(.${'a'.repeat(1025)})`,
      'parse error at line 1, col 13: an attribute name in a list has more than 1024 characters',
    ],
    [`{} | select(${Array(101).fill('.a').join()})`, 'parse error at line 1, col 315: a list has more than 100 items'],
    [`{ ${'('.repeat(5000)}`, 'parse error at line 1, col 253: the query is nested more than 250 levels deep'],
    ['{ span:nonsense = 1 }', expect.stringContaining('unknown field span:nonsense; there are: span:duration')],
    ['{ name > 1 }', "type error at line 1, col 8: a string can't be compared with a number"],
    ['{ duration = "1s" }', "type error at line 1, col 12: a number can't be compared with a string"],
    ['{ status > ok }', 'type error at line 1, col 10: a status is compared with = or !=, not with >'],
    ['{ .a < nil }', 'type error at line 1, col 6: nil is compared with = or !=, not with <'],
    ['{ .a =~ 3 }', 'type error at line 1, col 6: =~ takes a regular expression in quotes on its right'],
    ['{ 1 + 2 }', 'type error at line 1, col 5: a filter has to be true or false, this is a number'],
    ['{ name + 1 = 2 }', 'type error at line 1, col 3: + takes numbers, this is a string'],
  ])('%s', (text, message) => {
    expect(errorOf(text)).toEqual(message);
  });

  it('reads or rejects every beginning of a query, and nothing else happens', () => {
    const text = '{ .a = "x\\n" && span."b c" >= 1.5e3 || !(duration > 1h30m) } >> {} | by(.x) | rate() with(a=1)';
    for (let length = 0; length < text.length; length++) {
      try {
        parse(text.slice(0, length));
      } catch (error) {
        expect(error).toBeInstanceOf(ParseError);
      }
    }
  });
});

it.each([
  ['{ LIST }', '.pod = "VALUE"', ' || ', '=~'],
  ['{ LIST }', 'name != "VALUE"', ' && ', '!~'],
  ['LIST', '{ .pod = "VALUE" }', ' || ', '=~'],
])('a list of thousands of values in %s, each as %s, becomes one comparison', (form, item, glue, operator) => {
  const list = Array.from({ length: 2000 }, (_, i) => item.replace('VALUE', `a.${i}`)).join(glue);
  const right = { literal: { value: expect.stringMatching(/^a\\\.0\|a\\\.1\|.*1999$/) } };
  expect(parseSearch(form.replace('LIST', list)).pipeline.spansets).toMatchObject({ filter: { operator, right } });
});
