// Selectors, and the modifiers that follow an expression: a range, a subquery, `anchored`, `smoothed`, `offset` and `@`.
import { createMatcher, type Matcher } from '@signaldb/query-kit/patterns';
import { createSeriesMatcher } from '../bounds.ts';
import type { Expression, InstantSelector, RangeModifier, TimeShift } from './ast.ts';
import { parseOffsetMs, parseRangeMs } from './parse-duration.ts';
import type { Tokens } from './tokens.ts';

/** Reads `name`, `name{…}` or `{…}`. */
export function parseInstantSelector(tokens: Tokens): InstantSelector {
  const { start, kind } = tokens.peek();
  const name = kind === 'word' ? tokens.next().text : undefined;
  if (name === undefined && tokens.symbol() !== '{') tokens.unexpected('a selector');
  const matchers = tokens.take('{') ? tokens.listUntil('}', () => parseMatcher(tokens)) : [];
  if (name !== undefined) {
    if (matchers.some((matcher) => matcher.name === '__name__'))
      tokens.fail('the metric name is set twice, before the braces and between them', start);
    matchers.unshift(createMatcher('__name__', '=', name));
  }
  if (matchers.every((matcher) => matcher.matches('')))
    tokens.fail('a selector needs a metric name, or a matcher that does not match ""', start);
  return { kind: 'selector', type: 'vector', start, matchers };
}

/** Reads the second argument of `info`, whose matchers may all match "". Its modifiers have no effect. */
export function parseLabelSelector(tokens: Tokens): Expression {
  const { start } = tokens.peek();
  if (!tokens.take('{')) tokens.unexpected('label matchers in braces, as in {zone=~".+"}');
  const matchers = tokens.listUntil('}', () => parseMatcher(tokens));
  return parseModifiers(tokens, { kind: 'selector', type: 'vector', start, matchers }, false);
}

function parseMatcher(tokens: Tokens): Matcher {
  if (tokens.peek().kind !== 'word' && tokens.peek().kind !== 'string') tokens.unexpected('a label name or "}"');
  const name = tokens.next();
  const operator = tokens.take('=', '!=', '=~', '!~');
  if (!operator && name.kind === 'string') return createMatcher('__name__', '=', name.text);
  if (!operator) tokens.unexpected('"=", "!=", "=~" or "!~"');
  if (tokens.peek().kind !== 'string') tokens.unexpected('a string in quotes');
  const value = tokens.next();
  return tokens.compiledAt(value, () => createSeriesMatcher(name.text, operator, value.text, tokens.spend));
}

/** Reads the modifiers after an operand. An operand in parentheses can only become a subquery. */
export function parseModifiers(tokens: Tokens, operand: Expression, isInParentheses: boolean): Expression {
  let node = operand;
  for (;;) {
    const keyword = tokens.symbol();
    const isWrapped = isInParentheses && node === operand;
    if (keyword === 'anchored' || keyword === 'smoothed') {
      node = parseRangeModifier(tokens, node, keyword, isWrapped);
      continue;
    }
    if (keyword === '[') {
      node = parseBrackets(tokens, node, isWrapped);
      continue;
    }
    if (keyword !== 'offset' && keyword !== '@') return node;
    if (isWrapped || (node.kind !== 'selector' && node.kind !== 'range' && node.kind !== 'subquery'))
      tokens.fail(`"${keyword}" must follow a selector or a subquery`);
    if ((keyword === '@' ? node.at : node.offsetMs) !== undefined) tokens.fail(`"${keyword}" is set twice`);
    tokens.next();
    if (keyword === '@') node = { ...node, at: parseAt(tokens) };
    else {
      const [offsetMs, offset] = tokens.duration(parseOffsetMs);
      node = { ...node, offsetMs, ...(offset && { formulas: { ...node.formulas, offset } }) };
    }
  }
}

function parseRangeModifier(tokens: Tokens, node: Expression, modifier: RangeModifier, isWrapped: boolean): Expression {
  if (node.kind === 'subquery') tokens.fail(`${modifier} modifier is not supported for subqueries`);
  if (isWrapped || (node.kind !== 'selector' && node.kind !== 'range'))
    tokens.fail(`"${modifier}" must follow a selector`);
  if ((node.modifier ?? modifier) !== modifier) tokens.fail('anchored and smoothed modifiers cannot be used together');
  tokens.next();
  return { ...node, modifier };
}

function parseBrackets(tokens: Tokens, operand: Expression, isWrapped: boolean): Expression {
  const bracket = tokens.next().start;
  const { start } = operand;
  const [rangeMs, range] = tokens.duration(parseRangeMs);
  if (tokens.take(':')) {
    const [stepMs, step] = tokens.symbol() === ']' ? [] : tokens.duration(parseRangeMs);
    tokens.expect(']');
    if (operand.type !== 'vector') tokens.fail('a subquery needs an instant vector', start);
    const formulas = { ...(range && { range }), ...(step && { step }) };
    return { kind: 'subquery', type: 'matrix', start, operand, rangeMs, stepMs, formulas };
  }
  if (!tokens.take(']')) tokens.unexpected('":" or "]"');
  if (isWrapped || operand.kind !== 'selector')
    tokens.fail('a range must follow a selector; for a subquery, add a colon, as in [5m:]', bracket);
  if (operand.offsetMs !== undefined || operand.at !== undefined)
    tokens.fail('a range must come before "offset" and "@"', bracket);
  return {
    kind: 'range',
    type: 'matrix',
    start,
    matchers: operand.matchers,
    rangeMs,
    ...(operand.modifier && { modifier: operand.modifier }),
    ...(range && { formulas: { range } }),
  };
}

function parseAt(tokens: Tokens): NonNullable<TimeShift['at']> {
  const edge = tokens.take('start', 'end');
  if (edge) {
    tokens.expect('(');
    tokens.expect(')');
    return edge;
  }
  const sign = tokens.take('+', '-') === '-' ? -1 : 1;
  if (tokens.peek().kind !== 'number') tokens.unexpected('a time in seconds, start() or end()');
  const ms = Math.round(tokens.peek().value * 1000);
  if (!Number.isSafeInteger(ms)) tokens.fail('the time after "@" is out of range');
  tokens.next();
  return sign * ms;
}
