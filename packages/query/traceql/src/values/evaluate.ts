// Evaluates expressions over one span.

import { compilePattern } from '@signaldb/query-kit/patterns';
import type { Field, FieldExpression } from '../ast.ts';
import { calculateFields } from './units.ts';
import { calculate, compareValues, scalarsOf, type Value, valueOfLiteral } from './values.ts';

/** Returns the value of a field of the current span. */
export type ReadField = (field: Field) => Value;

/**
 * Compiles a resolved expression to a function. A condition is met if the function returns `true`. Regular expressions
 * are compiled once.
 * @param compile compiles them
 */
export function compileExpression(
  expression: FieldExpression,
  compile: typeof compilePattern = compilePattern,
): (read: ReadField) => Value {
  switch (expression.node) {
    case 'literal': {
      const value = valueOfLiteral(expression.literal);
      return () => value;
    }
    case 'logical': {
      const operands = expression.operands.map((operand) => compileExpression(operand, compile));
      const isAll = expression.operator === '&&';
      return (read) =>
        isAll
          ? operands.every((operand) => operand(read) === true)
          : operands.some((operand) => operand(read) === true);
    }
    case 'not': {
      const operand = compileExpression(expression.operand, compile);
      return (read) => operand(read) !== true;
    }
    case 'exists': {
      const operand = compileExpression(expression.operand, compile);
      return (read) => operand(read) !== undefined;
    }
    case 'negate': {
      const operand = compileExpression(expression.operand, compile);
      return (read) => calculate('*', operand(read), -1n);
    }
    case 'arithmetic': {
      const [left, right] = [compileExpression(expression.left, compile), compileExpression(expression.right, compile)];
      return (read) => calculateFields(expression, left(read), right(read));
    }
    case 'comparison':
      return compileComparison(expression, compile);
    default:
      return (read) => read(expression);
  }
}

function compileComparison(
  comparison: FieldExpression & { node: 'comparison' },
  compile: typeof compilePattern,
): (read: ReadField) => Value {
  const { operator } = comparison;
  const [left, right] = [compileExpression(comparison.left, compile), compileExpression(comparison.right, compile)];
  if (operator !== '=~' && operator !== '!~') return (read) => compareValues(operator, left(read), right(read));
  const { right: pattern } = comparison;
  const text = pattern.node === 'literal' && pattern.literal.type === 'string' ? pattern.literal.value : '';
  const { matches } = compile(text);
  return (read) => {
    const texts = scalarsOf(left(read)).filter((value) => typeof value === 'string');
    // Like `!=`, this needs at least one text, and none may match.
    return operator === '=~' ? texts.some(matches) : texts.length > 0 && !texts.some(matches);
  };
}
