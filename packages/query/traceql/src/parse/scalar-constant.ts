import type { ScalarExpression } from '../ast.ts';
import { calculateScalars, isDurationScalar } from '../values/units.ts';
import { type Value, valueOfLiteral } from '../values/values.ts';

/**
 * The value of a constant expression that is combined with series, with durations in seconds. Undefined if it has
 * aggregates or isn't a number.
 */
export function constantOf(scalar: ScalarExpression): number | undefined {
  const value = evaluate(scalar);
  if (typeof value !== 'number' && typeof value !== 'bigint') return undefined;
  return isDurationScalar(scalar) ? Number(value) / 1e9 : Number(value);
}

function evaluate(scalar: ScalarExpression): Value {
  if (scalar.node === 'scalar') return valueOfLiteral(scalar.literal);
  if (scalar.node !== 'scalarArithmetic') return undefined;
  return calculateScalars(scalar, evaluate(scalar.left), evaluate(scalar.right));
}
