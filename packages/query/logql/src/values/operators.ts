import { arithmetic, comparisons, isComparison } from '@signaldb/promql/vector';

/** Applies an operator to two numbers. A comparison gives 0 or 1. Unlike in PromQL, a division by 0 gives NaN. */
export function applyToNumbers(
  operator: keyof typeof comparisons | keyof typeof arithmetic,
  left: number,
  right: number,
): number {
  if (isComparison(operator)) return Number(comparisons[operator](left, right));
  return operator === '/' && right === 0 ? NaN : arithmetic[operator](left, right);
}
