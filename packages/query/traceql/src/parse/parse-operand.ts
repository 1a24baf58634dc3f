// Parses operators outside of braces: between spansets, numbers and series. By precedence, lowest first: && and ||,
// comparison and structure, + and -, * / and %, ^.

import { listLengthMin } from '@signaldb/query-kit/patterns';
import { parserLimits } from '@signaldb/query-kit/syntax';
import type {
  AggregateName,
  ArithmeticOperator,
  ComparisonOperator,
  FieldExpression,
  ScalarExpression,
  SeriesExpression,
  SeriesOperand,
  SpansetExpression,
  SpansetOperator,
  Stage,
} from '../ast.ts';
import type { Position } from '../errors.ts';
import { arithmeticLevels, comparisonOperators, logicalOperators, structuralOperators } from '../operators.ts';
import { calculateScalars, isDurationScalar } from '../values/units.ts';
import { type Value, valueOfLiteral } from '../values/values.ts';
import { negativeOf, parseField, tryLiteral } from './parse-field.ts';
import type { Tokens } from './tokens.ts';

/** An operand, as far as its kind is known. */
export type Operand =
  | { readonly kind: 'spansets'; readonly spansets: SpansetExpression }
  | { readonly kind: 'scalar'; readonly scalar: ScalarExpression }
  /** A comparison of numbers that isn't in parentheses. */
  | { readonly kind: 'compared'; readonly stage: Stage; readonly at: Position }
  | { readonly kind: 'series'; readonly series: SeriesExpression };

/** Parses an expression in parentheses. */
export type ParseParenthesized = (tokens: Tokens) => Operand;

const aggregates: readonly string[] = ['count', 'avg', 'min', 'max', 'sum'] satisfies AggregateName[];

const scalarOperand = (scalar: ScalarExpression): Operand => ({ kind: 'scalar', scalar });

/** Parses an operand and all operators after it. */
export function parseOperand(tokens: Tokens, parenthesized: ParseParenthesized): Operand {
  return logical();

  function logical(): Operand {
    let left = relation();
    for (let { at } = tokens.peek(); ; { at } = tokens.peek()) {
      const operator = tokens.take(...logicalOperators);
      if (!operator) return left;
      const operands = [left];
      do operands.push(relation());
      while (tokens.take(operator));
      const union = operator === '||' ? unionOfFilters(operands, at) : undefined;
      tokens.countOperators(union ? 1 : operands.length - 1, parserLimits.traceqlOperatorsMax);
      left = union ?? operands.reduce((a, b) => joined(operator, a, b, at));
    }
  }

  function joined(operator: SpansetOperator, left: Operand, right: Operand, at: Position): Operand {
    const [a, b] = [spansetsOf(left, at), spansetsOf(right, at)];
    return { kind: 'spansets', spansets: { node: 'spansets', operator, left: a, right: b, at } };
  }

  function spansetsOf(operand: Operand, at: Position): SpansetExpression {
    if (operand.kind === 'spansets') return operand.spansets;
    if (operand.kind === 'compared')
      return tokens.fail('a comparison that is combined with others needs parentheses: (count() > 2) && …', operand.at);
    return tokens.fail('this operator combines spansets such as { … } or ({ … } | count() > 2)', at);
  }

  function relation(): Operand {
    let left = sum(0);
    for (;;) {
      const { at } = tokens.peek();
      const operator =
        left.kind === 'spansets' ? tokens.takeJoin(structuralOperators) : tokens.takeJoin(comparisonOperators);
      if (!operator) return left;
      const right = sum(0);
      left =
        left.kind === 'spansets'
          ? joined(operator as SpansetOperator, left, right, at)
          : compared(operator as ComparisonOperator, left, right, at);
    }
  }

  function compared(operator: ComparisonOperator, left: Operand, right: Operand, at: Position): Operand {
    if (left.kind === 'compared') return tokens.fail('comparisons can’t be chained: combine them with |', at);
    if (left.kind === 'scalar' && right.kind === 'scalar')
      return {
        kind: 'compared',
        stage: { node: 'scalarFilter', operator, left: left.scalar, right: right.scalar, at },
        at,
      };
    const [a, b] = [seriesOf(left, at), seriesOf(right, at)];
    return { kind: 'series', series: { node: 'seriesComparison', operator, left: a, right: b, at } };
  }

  function seriesOf(operand: Operand, at: Position): SeriesOperand {
    if (operand.kind === 'series') return operand.series;
    if (operand.kind !== 'scalar') return tokens.fail('numbers and series don’t go with spansets here', at);
    return seriesNumber(operand.scalar, tokens);
  }

  function sum(level: number): Operand {
    const operators = arithmeticLevels[level];
    if (!operators) return unary();
    let left = sum(level + 1);
    for (;;) {
      const { at } = tokens.peek();
      const operator = tokens.takeJoin(operators);
      if (!operator) return left;
      // `^` is right-associative: 2 ^ 3 ^ 2 is 2 ^ 9.
      const right = operator === '^' ? tokens.nested(() => sum(level)) : sum(level + 1);
      left = calculated(operator, left, right, at);
    }
  }

  function calculated(operator: ArithmeticOperator, left: Operand, right: Operand, at: Position): Operand {
    if (left.kind === 'scalar' && right.kind === 'scalar')
      return scalarOperand({ node: 'scalarArithmetic', operator, left: left.scalar, right: right.scalar, at });
    const [a, b] = [seriesOf(left, at), seriesOf(right, at)];
    return { kind: 'series', series: { node: 'seriesArithmetic', operator, left: a, right: b, at } };
  }

  function unary(): Operand {
    const { at } = tokens.peek();
    if (!tokens.take('-')) return primary();
    const operand = tokens.nested(() => unary());
    if (operand.kind !== 'scalar') return tokens.fail('- takes a number', at);
    const negative = operand.scalar.node === 'scalar' ? negativeOf(operand.scalar.literal) : undefined;
    if (negative) return scalarOperand({ node: 'scalar', literal: negative, at });
    const zero: ScalarExpression = { node: 'scalar', literal: { type: 'int', value: 0n }, at };
    return scalarOperand({ node: 'scalarArithmetic', operator: '-', left: zero, right: operand.scalar, at });
  }

  function primary(): Operand {
    const { at, text } = tokens.peek();
    if (tokens.is('(')) return parenthesized(tokens);
    if (tokens.take('{')) return { kind: 'spansets', spansets: parseFilter(at) };
    if (tokens.isCall() && aggregates.includes(text)) return scalarOperand(aggregate());
    const literal = tryLiteral(tokens);
    if (literal) return scalarOperand({ node: 'scalar', literal, at });
    return tokens.unexpected(
      'expected a spanset such as { … }, or a stage: count(), avg(), min(), max(), sum(), by(), …',
    );
  }

  function parseFilter(at: Position): SpansetExpression {
    if (tokens.take('}')) return { node: 'filter', at };
    const filter = parseField(tokens);
    tokens.require('}', ' or an operator');
    return { node: 'filter', filter, at };
  }

  function aggregate(): ScalarExpression {
    const { at, text } = tokens.next();
    tokens.require('(');
    const field = tokens.is(')') ? undefined : parseField(tokens);
    tokens.require(')', ' or an operator');
    if (field && text === 'count') tokens.fail('count() takes no field: it counts spans', field.at);
    if (!field && text !== 'count') tokens.fail(`${text}() takes a field, as in ${text}(duration)`, at);
    return { node: 'aggregate', name: text as AggregateName, ...(field && { field }), at };
  }
}

/** A number that is combined with series. Durations are in seconds, like samples. */
function seriesNumber(scalar: ScalarExpression, tokens: Tokens): SeriesOperand {
  const value = constantOf(scalar);
  if (value === undefined) return tokens.fail('series go with numbers, durations and other series', scalar.at);
  return { node: 'number', value, at: scalar.at };
}

/** Turns a long list `{ a } || { b } || …` into `{ a || b || … }`, which selects the same spans in one pass. */
function unionOfFilters(operands: readonly Operand[], at: Position): Operand | undefined {
  const [first, ...others] = operands.flatMap((operand) =>
    operand.kind === 'spansets' && operand.spansets.node === 'filter' ? (operand.spansets.filter ?? []) : [],
  );
  if (operands.length < listLengthMin || others.length + 1 < operands.length) return undefined;
  const filter: FieldExpression = { node: 'logical', operator: '||', operands: [first!, ...others], at };
  return { kind: 'spansets', spansets: { node: 'filter', filter, at } };
}

/**
 * The value of a constant expression that is combined with series, with durations in seconds. Undefined if it has
 * aggregates or isn't a number.
 */
function constantOf(scalar: ScalarExpression): number | undefined {
  const value = valueOfConstant(scalar);
  if (typeof value !== 'number' && typeof value !== 'bigint') return undefined;
  return isDurationScalar(scalar) ? Number(value) / 1e9 : Number(value);
}

function valueOfConstant(scalar: ScalarExpression): Value {
  if (scalar.node === 'scalar') return valueOfLiteral(scalar.literal);
  if (scalar.node !== 'scalarArithmetic') return undefined;
  return calculateScalars(scalar, valueOfConstant(scalar.left), valueOfConstant(scalar.right));
}
