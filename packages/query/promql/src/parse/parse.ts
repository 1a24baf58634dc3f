// A recursive-descent parser. Binary operators are read by precedence climbing.

import { checkCost, type Matcher } from '@signaldb/query-kit/patterns';
import { joinBalanced } from '@signaldb/query-kit/syntax';
import { quote } from '../errors.ts';
import type { Aggregation, BinaryOperator } from '../operators.ts';
import type { Aggregate, Binary, Call, Expression } from './ast.ts';
import { binaryFault, checkArguments, operandType } from './check.ts';
import { parseGrouping, parseMatching } from './parse-grouping.ts';
import { parseInstantSelector, parseLabelSelector, parseModifiers } from './parse-selector.ts';
import { aggregationSignatures, type FunctionName, functionSignatures, type Signature } from './signatures.ts';
import { type QueryDurations, Tokens } from './tokens.ts';

/** The binary operators, from the lowest precedence to the highest. */
const levels: readonly (readonly BinaryOperator[])[] = [
  ['or'],
  ['and', 'unless'],
  ['==', '!=', '<', '<=', '>', '>=', '</', '>/'],
  ['+', '-'],
  ['*', '/', '%', 'atan2'],
  ['^'],
];
const levelOf = new Map<string, number>(levels.flatMap((operators, level) => operators.map((text) => [text, level])));
const powerLevel = levels.length - 1;

/** The keywords that can't be the name of a metric. */
const reserved = new Set(['on', 'ignoring', 'group_left', 'group_right', 'bool', 'atan2']);

/**
 * Parses a query and checks its types.
 * @throws QueryError with the position of the first fault, as in `1:5: parse error: …`
 */
export function parseQuery(query: string, durations?: QueryDurations): Expression {
  const tokens = new Tokens(query, durations);
  const expression = parseExpression(tokens, 0);
  return tokens.peek().kind === 'end' ? expression : tokens.unexpected('an operator or the end of the query');
}

/**
 * Parses a selector without modifiers, such as the parameter `match[]` of the HTTP API.
 * @throws QueryError
 */
export function parseSelector(selector: string): readonly Matcher[] {
  const tokens = new Tokens(selector);
  const { matchers } = parseInstantSelector(tokens);
  if (tokens.peek().kind !== 'end') tokens.unexpected('the end of the selector');
  return matchers;
}

function parseExpression(tokens: Tokens, levelMin: number): Expression {
  let left = tokens.nested(() => parseUnary(tokens));
  for (;;) {
    const level = levelOf.get(tokens.symbol());
    if (level === undefined || level < levelMin) return left;
    const isUnion = isPlainOr(tokens);
    if (!isUnion) tokens.countOperators();
    left = isUnion ? parseUnion(tokens, left) : parseBinary(tokens, left, level);
  }
}

const isPlainOr = (tokens: Tokens) => tokens.symbol() === 'or' && !['on', 'ignoring'].includes(tokens.symbol(1));

/** Without modifiers, `or` is associative. */
function parseUnion(tokens: Tokens, first: Expression): Expression {
  const links: Binary[] = [];
  while (isPlainOr(tokens)) links.push(parseBinary(tokens, first, 0));
  const operands = [first, ...links.map(({ right }) => right)];
  return joinBalanced(tokens, operands, (left, right) => ({ ...links[0]!, start: left.start, left, right }));
}

function parseBinary(tokens: Tokens, left: Expression, level: number): Binary {
  const operator = tokens.symbol() as BinaryOperator;
  const position = tokens.next().start;
  const bool = tokens.take('bool') !== undefined;
  const matching = parseMatching(tokens) ?? { without: true, names: [], include: [] };
  if (/^fill(_left|_right)?$/.test(tokens.symbol()) && tokens.symbol(1) === '(') tokens.experimental();
  // Only `^` groups from the right.
  const right = tokens.nested(() => parseExpression(tokens, Math.min(level + 1, powerLevel)));
  const types = [left, right].map((operand) => operandType(tokens, operator, operand));
  const type = types.includes('vector') ? 'vector' : 'scalar';
  const node: Binary = { kind: 'binary', type, start: left.start, operator, bool, matching, left, right };
  const fault = binaryFault(node);
  if (fault) tokens.fail(fault, position);
  return node;
}

function parseUnary(tokens: Tokens): Expression {
  const { start } = tokens.peek();
  const sign = tokens.take('+', '-');
  if (sign) {
    const operand = parseExpression(tokens, powerLevel);
    const type = operandType(tokens, sign, operand);
    if (sign === '+') return operand;
    if (operand.kind === 'number') return { ...operand, start, value: -operand.value };
    return { kind: 'negation', type, start, operand };
  }
  if (!tokens.take('(')) return parseModifiers(tokens, parseOperand(tokens), false);
  const inner = parseExpression(tokens, 0);
  tokens.expect(')');
  return parseModifiers(tokens, { ...inner, parentheses: (inner.parentheses ?? 0) + 1 }, true);
}

function parseOperand(tokens: Tokens): Expression {
  const { kind, start } = tokens.peek();
  const keyword = tokens.symbol();
  if (kind === 'number') return { kind, type: 'scalar', start, value: tokens.next().value };
  if (kind === 'string') return { kind, type: 'string', start, value: tokens.next().text };
  if (tokens.take('inf', 'nan'))
    return { kind: 'number', type: 'scalar', start, value: keyword === 'inf' ? Infinity : NaN };
  if (keyword === '{') return parseInstantSelector(tokens);
  if (kind !== 'word' || reserved.has(keyword)) tokens.unexpected('an expression');
  const following = tokens.symbol(1);
  if (['(', 'by', 'without'].includes(following) && Object.hasOwn(aggregationSignatures, keyword))
    return parseAggregate(tokens, keyword as Aggregation);
  return following === '(' ? parseCall(tokens) : parseInstantSelector(tokens);
}

function parseArguments(tokens: Tokens, name?: FunctionName): Expression[] {
  tokens.expect('(');
  let position = 0;
  const args = tokens.listUntil(')', () =>
    ++position === 2 && name === 'info' ? parseLabelSelector(tokens) : parseExpression(tokens, 0),
  );
  if (tokens.symbol(-2) === ',') tokens.fail('remove the comma after the last argument', tokens.peek(-2).start);
  return args;
}

function parseCall(tokens: Tokens): Call {
  const { text, start } = tokens.peek();
  if (text === 'start_timestamp') tokens.experimental();
  if (!Object.hasOwn(functionSignatures, text)) tokens.fail(`unknown function ${quote(text)}`);
  const name = text as FunctionName;
  const signature: Signature = functionSignatures[name];
  const token = tokens.next();
  const args = parseArguments(tokens, name);
  checkArguments(tokens, token, signature, args);
  const pattern = name === 'label_replace' ? args.at(-1) : undefined;
  if (pattern?.kind === 'string') tokens.compiledAt(pattern, () => checkCost(pattern.value, tokens.spend));
  return { kind: 'call', type: signature.result ?? 'vector', start, name, args };
}

function parseAggregate(tokens: Tokens, operator: Aggregation): Aggregate {
  const token = tokens.next();
  const leading = parseGrouping(tokens);
  const args = parseArguments(tokens);
  const grouping = leading ?? parseGrouping(tokens) ?? { without: false, names: [] };
  checkArguments(tokens, token, aggregationSignatures[operator], args);
  const [operand, parameter] = args.toReversed();
  return { kind: 'aggregate', type: 'vector', start: token.start, operator, grouping, parameter, operand: operand! };
}
