// Parses the complete parts of queries that are still being typed.
import { ParseError } from '@signaldb/query-kit/errors';
import type { FieldExpression } from './ast.ts';
import { Lexer, type Token } from './parse/lexer.ts';
import { parseField } from './parse/parse-field.ts';
import { Tokens } from './parse/tokens.ts';
import { isField, joined } from './plan.ts';
import { ExpressionResolver } from './resolve.ts';
import { checkFilter } from './types.ts';

/** Each condition narrows the result, so further ones can be left out. */
const partsMax = 100;

/**
 * A resolved condition that describes the spans of an unfinished query, as far as it is known; undefined if nothing is
 * known.
 *
 * Inside open braces, as in `{ .a = 1 } >> { .b = 2 && span.`, these are the finished conditions that are joined by
 * `&&`. If all braces are closed, as in `{ .a = 1 } | by(span.`, the spans match one of them. Never throws, whatever
 * was typed.
 */
export function parseUnfinished(text: string): FieldExpression | undefined {
  const resolver = new ExpressionResolver();

  const conditionOf = (inside: readonly Token[], isClosed: boolean) => {
    // Next to an unfinished `||`, no condition is certain.
    if (split(inside, '||').length > 1) return isClosed ? wholeCondition(inside, resolver, true) : undefined;
    const parts = split(inside, '&&')
      .slice(0, partsMax)
      .map((part, index, all) => wholeCondition(part, resolver, index === all.length - 1));
    return joined(
      '&&',
      parts.filter((part) => part !== undefined),
    );
  };
  const { closed, open } = bracesOf(new Lexer(text).readable());
  if (open) return conditionOf(open, false);
  const alternatives: FieldExpression[] = [];
  for (const inside of closed.slice(0, partsMax)) {
    const condition = conditionOf(inside, true);
    if (!condition) return undefined;
    alternatives.push(condition);
  }
  return closed.length > partsMax ? undefined : joined('||', alternatives);
}

const isSymbol = (token: Token, symbol: string) => token.kind === 'symbol' && token.text === symbol;

/** The content of each pair of braces, and of the last one if it is still open. */
function bracesOf(tokens: readonly Token[]): { closed: Token[][]; open: Token[] | undefined } {
  const closed: Token[][] = [];
  let open: Token[] | undefined;
  for (const token of tokens) {
    if (isSymbol(token, '{')) open = [];
    else if (isSymbol(token, '}')) {
      if (open) closed.push(open);
      open = undefined;
    } else if (token.kind !== 'end') open?.push(token);
  }
  return { closed, open };
}

/** Splits at an operator, except inside parentheses. */
function split(tokens: readonly Token[], operator: string): Token[][] {
  const parts: Token[][] = [[]];
  let depth = 0;
  for (const token of tokens) {
    if (isSymbol(token, '(')) depth++;
    if (isSymbol(token, ')')) depth--;
    if (depth === 0 && isSymbol(token, operator)) parts.push([]);
    else parts.at(-1)!.push(token);
  }
  return parts;
}

function wholeCondition(
  part: readonly Token[],
  resolver: ExpressionResolver,
  isLast: boolean,
): FieldExpression | undefined {
  const last = part.at(-1);
  if (!last) return undefined;
  try {
    const tokens = new Tokens(new Lexer(''), [...part, { ...last, kind: 'end' }]);
    const condition = parseField(tokens);
    checkFilter(condition);
    // A bare `span.http` at the end may be an unfinished name. Before `&&`, it is a condition.

    return tokens.peek().kind === 'end' && !(isLast && isField(condition)) ? resolver.condition(condition) : undefined;
  } catch (error) {
    if (error instanceof ParseError) return undefined;
    throw error;
  }
}
