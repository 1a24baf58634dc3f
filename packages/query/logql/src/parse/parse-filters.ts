// Selectors, line filters and label filters.

import { ArgumentError } from '@signaldb/query-kit/errors';
import { anyOf, createMatcher, listLengthMin, type Matcher, Regexp } from '@signaldb/query-kit/patterns';
import { joinBalanced } from '@signaldb/query-kit/syntax';
import type { LabelFilter, LineFilter, LineTest } from '../ast.ts';
import { finderOf } from '../values/find-text.ts';
import { compileIpRange, prefixOfRange } from '../values/ip.ts';
import { linePatternTest, parseLinePattern } from '../values/line-pattern.ts';
import { createFilterMatcher, joinNeeds, needsOfRegexp, needsText } from '../values/regexp.ts';
import { parseBytes, parseDuration, parseNumber, type Unit, unitReaders } from '../values/units.ts';
import type { Tokens } from './tokens.ts';

export const matchOperators = ['=', '!=', '=~', '!~'] as const;
export const lineOperators = ['|=', '!=', '|~', '!~', '|>', '!>'] as const;

/** Parses the operator and the value that follow a name. */
export function parseMatcher(tokens: Tokens, name: string, create = createMatcher): Matcher {
  const operator = tokens.expect(...matchOperators);
  return tokens.compiled((text) => create(name, operator, text, tokens.spend));
}

/** Parses `{…}`. Unless `allowEmpty` is set, one matcher has to exclude lines without its label. */
export function parseMatchers(tokens: Tokens, allowEmpty = false): Matcher[] {
  const first = tokens.peek();
  tokens.expect('{');
  const matchers = tokens.symbol() === '}' ? [] : tokens.list(() => parseMatcher(tokens, tokens.name()));
  if (!tokens.take('}')) tokens.unexpected('} or ,');
  if (allowEmpty || matchers.some(({ matches }) => !matches(''))) return matchers;
  return tokens.fail(
    'queries require at least one regexp or equality matcher that does not have an empty-compatible value; write app=~".+" instead of app=~".*"',
    first.start,
  );
}

const isIpNext = (tokens: Tokens, ahead = 0): boolean =>
  tokens.symbol(ahead) === 'ip' && tokens.symbol(ahead + 1) === '(';

function parseIp(tokens: Tokens, operator: string): { text: string; matches: (text: string) => boolean } {
  if (!['|=', '=', '!='].includes(operator))
    tokens.fail(`ip: invalid operation ${operator}; use |= or != for lines, and = or != for labels`);
  tokens.expect('ip');
  tokens.expect('(');
  const range = tokens.compiled((text) => ({ text, matches: compileIpRange(text) }));
  tokens.expect(')');
  return range;
}

function patternTest(text: string): LineTest {
  const pattern = parseLinePattern(text);
  if (pattern.captures.some((name) => name !== '_'))
    throw new ArgumentError('named captures are not allowed in a line filter; write <_>');
  const needs = joinNeeds(
    'and',
    pattern.literals.map((literal) => needsText(literal)),
  );
  return { kind: 'pattern', text, matches: linePatternTest(pattern), needs };
}

const regexpTest = (regexp: Regexp): LineTest => ({
  kind: 'regexp',
  text: regexp.source,
  matches: regexp.test,
  needs: needsOfRegexp(regexp),
});

function parseLineTest(tokens: Tokens, operator: LineFilter['operator']): LineTest {
  if (isIpNext(tokens)) {
    const range = parseIp(tokens, operator);
    return { kind: 'ip', needs: needsText(prefixOfRange(range.text)), ...range };
  }
  if (!tokens.take('label')) return parseTextTest(tokens, operator);
  tokens.expect('(');
  const name = tokens.symbol(1) === ',' ? tokens.string() : undefined;
  if (name !== undefined) tokens.expect(',');
  const test = parseTextTest(tokens, operator);
  tokens.expect(')');
  return { ...test, label: { name } };
}

function parseTextTest(tokens: Tokens, operator: LineFilter['operator']): LineTest {
  return tokens.compiled((text): LineTest => {
    if (operator[1] === '=') {
      const find = finderOf<string>(text);
      return { kind: 'text', text, matches: (line) => find(line) >= 0, needs: needsText(text) };
    }
    if (operator[1] === '>') return patternTest(text);
    return regexpTest(new Regexp(text, tokens));
  });
}

/** Parses a line filter with its alternatives, such as `|= "a" or "b"`. */
export function parseLineFilter(tokens: Tokens): LineFilter {
  const operator = tokens.expect(...lineOperators);
  const tests = [parseLineTest(tokens, operator)];
  while (tokens.take('or')) tests.push(parseLineTest(tokens, operator));
  // Loki ignores an empty alternative, such as that of a dashboard's unset variable.
  const filled = operator === '|=' ? tests.filter(({ text, label }) => text !== '' || label) : tests;
  // One regular expression finds a long list of strings in one pass.
  if (filled.length >= listLengthMin && filled.every(({ kind, label }) => kind === 'text' && !label)) {
    const list = regexpTest(new Regexp(anyOf(filled.map(({ text }) => text)), tokens));
    return { type: 'line-filter', operator: operator === '|=' ? '|~' : '!~', tests: [list] };
  }
  return { type: 'line-filter', operator, tests: filled.length > 0 ? filled : tests };
}

/** The nanoseconds of a duration in Prometheus' or in Go's syntax. */
export function durationOf(text: string): number | undefined {
  const ms = parseDuration(text);
  const ns = ms === undefined ? unitReaders.duration(text) : ms * 1e6;
  return typeof ns === 'number' ? ns : undefined;
}

function parseConstant(tokens: Tokens): { unit: Unit; value: number; text: string } {
  const sign = tokens.take('-', '+') ?? '';
  const { kind, text } = tokens.peek();
  if (kind !== 'number' && kind !== 'quantity') tokens.unexpected('a string, a number, a duration or a size');
  const unit = kind === 'number' ? 'number' : durationOf(text) === undefined ? 'bytes' : 'duration';
  const value = { number: parseNumber, duration: durationOf, bytes: parseBytes }[unit](text);
  if (value === undefined || (sign !== '' && unit === 'bytes'))
    tokens.fail(`${sign}${text} is not a number, a duration such as 1.5s, or a size such as 20KB`);
  tokens.next();
  return { unit, value: sign === '-' ? -value : value, text: sign + text };
}

function parseCondition(tokens: Tokens): LabelFilter {
  if (tokens.take('(')) {
    const filter = parseLabelFilter(tokens);
    tokens.expect(')');
    return filter;
  }
  const name = tokens.name();
  if (tokens.symbol().endsWith('~') || (tokens.peek(1).kind === 'string' && ['=', '!='].includes(tokens.symbol())))
    return { type: 'matcher', matcher: parseMatcher(tokens, name, createFilterMatcher) };
  const operator = tokens.expect('=', '==', '!=', '<', '<=', '>', '>=');
  if (isIpNext(tokens))
    return { type: 'ip', name, operator: operator === '=' ? '=' : '!=', ...parseIp(tokens, operator) };
  if (tokens.peek().kind === 'string')
    tokens.unexpected(`a number, a duration or a size after ${operator}; strings are compared with = and !=`);
  return { type: 'comparison', name, operator: operator === '=' ? '==' : operator, ...parseConstant(tokens) };
}

/** A long list such as `a="x" or a="y" or …` becomes one matcher, which looks a value up. */
function join(tokens: Tokens, type: 'and' | 'or', filters: readonly LabelFilter[]): LabelFilter {
  const [listed, operator] = type === 'or' ? (['=', '=~'] as const) : (['!=', '!~'] as const);
  const matchers = filters.flatMap((filter) => (filter.type === 'matcher' ? filter.matcher : []));
  const values = matchers.flatMap((one) =>
    one.name === matchers[0]!.name && one.operator === listed ? one.value : [],
  );
  if (values.length >= listLengthMin && values.length === filters.length)
    return { type: 'matcher', matcher: createMatcher(matchers[0]!.name, operator, anyOf(values)) };
  return joinBalanced(tokens, filters, (left, right) => ({ type, left, right }));
}

const isConditionNext = (tokens: Tokens): boolean =>
  tokens.symbol() === '(' || (tokens.peek().kind === 'word' && tokens.symbol() !== 'or');

/** Parses conditions joined by `and` and `or`. A comma or a space also means `and`. */
export function parseLabelFilter(tokens: Tokens): LabelFilter {
  return tokens.nested(() => {
    // As in Loki, a comma or a space takes all that follows as its right side: `a, b or c` is `a and (b or c)`.
    const alternatives: LabelFilter[] = [];
    do {
      const conditions = [parseCondition(tokens)];
      while (tokens.take('and')) conditions.push(parseCondition(tokens));
      if (tokens.take(',') || isConditionNext(tokens)) conditions.push(parseLabelFilter(tokens));
      alternatives.push(join(tokens, 'and', conditions));
    } while (tokens.take('or'));
    return join(tokens, 'or', alternatives);
  });
}
