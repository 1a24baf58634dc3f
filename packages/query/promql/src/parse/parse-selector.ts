// Selectors, and the modifiers that follow an expression: a range, a subquery, `offset` and `@`.
import type { Expression, InstantSelector, TimeShift } from './ast.ts';
import { createMatcher, type Matcher, matcherSize } from './matcher.ts';
import { parseOffsetMs, parseRangeMs } from './parse-duration.ts';
import type { TokenStream } from './token-stream.ts';

/** Reads `name`, `name{…}` or `{…}`. */
export function parseInstantSelector(tokens: TokenStream): InstantSelector {
  const { start, kind } = tokens.peek();
  const name = kind === 'word' ? tokens.next().text : undefined;
  if (name === undefined && tokens.keyword() !== '{') throw tokens.unexpected('a selector');
  const matchers = tokens.accept('{') ? tokens.list('}', () => parseMatcher(tokens)) : [];
  if (name !== undefined) {
    if (matchers.some((matcher) => matcher.name === '__name__'))
      throw tokens.error('the metric name is set twice, before the braces and between them', start);
    matchers.unshift(createMatcher('__name__', '=', name));
  }
  if (matchers.every((matcher) => matcher.matches('')))
    throw tokens.error('a selector needs a metric name, or a matcher that does not match ""', start);
  return { kind: 'selector', type: 'vector', start, matchers };
}

/** Reads the second argument of `info`, whose matchers may all match "". */
export function parseLabelSelector(tokens: TokenStream): InstantSelector {
  const { start } = tokens.peek();
  if (!tokens.accept('{')) throw tokens.unexpected('label matchers in braces, as in {zone=~".+"}');
  return { kind: 'selector', type: 'vector', start, matchers: tokens.list('}', () => parseMatcher(tokens)) };
}

function parseMatcher(tokens: TokenStream): Matcher {
  if (tokens.peek().kind !== 'word' && tokens.peek().kind !== 'string') throw tokens.unexpected('a label name or "}"');
  const name = tokens.next();
  const operator = tokens.accept('=', '!=', '=~', '!~');
  if (!operator && name.kind === 'string') return createMatcher('__name__', '=', name.text);
  if (!operator) throw tokens.unexpected('"=", "!=", "=~" or "!~"');
  if (tokens.peek().kind !== 'string') throw tokens.unexpected('a string in quotes');
  const value = tokens.next();
  tokens.countPattern(matcherSize(operator, value.text), value.start);
  try {
    return createMatcher(name.text, operator, value.text);
  } catch (error) {
    throw tokens.error((error as Error).message, value.start);
  }
}

/** Reads the modifiers after an operand. An operand in parentheses can only become a subquery. */
export function parseModifiers(tokens: TokenStream, operand: Expression, isInParentheses: boolean): Expression {
  let node = operand;
  for (;;) {
    const keyword = tokens.keyword();
    const isWrapped = isInParentheses && node === operand;
    if (keyword === 'anchored' || keyword === 'smoothed') throw tokens.experimental();
    if (keyword === '[') {
      node = parseBrackets(tokens, node, isWrapped);
      continue;
    }
    if (keyword !== 'offset' && keyword !== '@') return node;
    if (isWrapped || (node.kind !== 'selector' && node.kind !== 'range' && node.kind !== 'subquery'))
      throw tokens.error(`"${keyword}" must follow a selector or a subquery`);
    if ((keyword === '@' ? node.at : node.offsetMs) !== undefined) throw tokens.error(`"${keyword}" is set twice`);
    tokens.next();
    if (keyword === '@') node = { ...node, at: parseAt(tokens) };
    else {
      const [offsetMs, offset] = tokens.duration(parseOffsetMs);
      node = { ...node, offsetMs, ...(offset && { formulas: { ...node.formulas, offset } }) };
    }
  }
}

function parseBrackets(tokens: TokenStream, operand: Expression, isWrapped: boolean): Expression {
  const bracket = tokens.next().start;
  const { start } = operand;
  const [rangeMs, range] = tokens.duration(parseRangeMs);
  if (tokens.accept(':')) {
    const [stepMs, step] = tokens.keyword() === ']' ? [] : tokens.duration(parseRangeMs);
    tokens.expect(']');
    if (operand.type !== 'vector') throw tokens.error('a subquery needs an instant vector', start);
    const formulas = { ...(range && { range }), ...(step && { step }) };
    return { kind: 'subquery', type: 'matrix', start, operand, rangeMs, stepMs, formulas };
  }
  if (!tokens.accept(']')) throw tokens.unexpected('":" or "]"');
  if (isWrapped || operand.kind !== 'selector')
    throw tokens.error('a range must follow a selector; for a subquery, add a colon, as in [5m:]', bracket);
  if (operand.offsetMs !== undefined || operand.at !== undefined)
    throw tokens.error('a range must come before "offset" and "@"', bracket);
  return {
    kind: 'range',
    type: 'matrix',
    start,
    matchers: operand.matchers,
    rangeMs,
    ...(range && { formulas: { range } }),
  };
}

function parseAt(tokens: TokenStream): NonNullable<TimeShift['at']> {
  const edge = tokens.accept('start', 'end');
  if (edge) {
    tokens.expect('(');
    tokens.expect(')');
    return edge;
  }
  const sign = tokens.accept('+', '-') === '-' ? -1 : 1;
  if (tokens.peek().kind !== 'number') throw tokens.unexpected('a time in seconds, start() or end()');
  const ms = Math.round(tokens.peek().value * 1000);
  if (!Number.isSafeInteger(ms)) throw tokens.error('the time after "@" is out of range');
  tokens.next();
  return sign * ms;
}
