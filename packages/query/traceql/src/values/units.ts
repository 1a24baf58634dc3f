// Determines which expressions are durations. Their values are in nanoseconds, but series and their labels show
// seconds.
import type { ArithmeticOperator, FieldExpression, ScalarExpression } from '../ast.ts';
import { intrinsicTypes } from '../intrinsics.ts';
import { calculate, scalarsOf, type Value, valueOfMany } from './values.ts';

/** Whether an expression over a span is a duration. Attributes never are, because their numbers have no unit. */
export function isDuration(expression: FieldExpression): boolean {
  switch (expression.node) {
    case 'literal':
      return expression.literal.type === 'duration';
    case 'intrinsic':
      return intrinsicTypes[expression.intrinsic] === 'duration';
    case 'parent':
      return isDuration(expression.field);
    case 'negate':
      return isDuration(expression.operand);
    case 'arithmetic':
      return resultIsDuration(expression.operator, isDuration(expression.left), isDuration(expression.right));
    default:
      return false;
  }
}

/** Whether an expression over a spanset is a duration, such as `max(duration)`. */
export function isDurationScalar(scalar: ScalarExpression): boolean {
  switch (scalar.node) {
    case 'scalar':
      return scalar.literal.type === 'duration';
    case 'aggregate':
      return scalar.field !== undefined && isDuration(scalar.field);
    case 'piped':
      return isDurationScalar(scalar.value);
    case 'scalarArithmetic':
      return resultIsDuration(scalar.operator, isDurationScalar(scalar.left), isDurationScalar(scalar.right));
  }
}

function resultIsDuration(operator: ArithmeticOperator, left: boolean, right: boolean): boolean {
  if (operator === '*') return left !== right;
  if (operator === '/') return left && !right;
  return operator !== '^' && (left || right);
}

/**
 * {@link calculate} for the operands of an expression. Dividing durations gives a fraction, so `duration /
 * traceDuration` is a share.
 */
export function calculateFields(
  { operator, left, right }: FieldExpression & { node: 'arithmetic' },
  a: Value,
  b: Value,
): Value {
  return operator === '/' && (isDuration(left) || isDuration(right)) ? divide(a, b) : calculate(operator, a, b);
}

/** The same for numbers of a spanset. */
export function calculateScalars(
  { operator, left, right }: ScalarExpression & { node: 'scalarArithmetic' },
  a: Value,
  b: Value,
): Value {
  return operator === '/' && (isDurationScalar(left) || isDurationScalar(right))
    ? divide(a, b)
    : calculate(operator, a, b);
}

function divide(a: Value, b: Value): Value {
  if (typeof a === 'bigint') return calculate('/', Number(a), b);
  const elements = scalarsOf(a).map((element) => (typeof element === 'bigint' ? Number(element) : element));
  return calculate('/', valueOfMany(elements), b);
}
