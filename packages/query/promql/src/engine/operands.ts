// What can be known of an operand before it is evaluated, to spare it work.
import { type ComparisonOperator, comparisons, isComparison } from '../operators.ts';
import type { Binary, Call, Expression, InstantSelector, NumberLiteral } from '../parse/ast.ts';
import type { Consumer } from './select.ts';

/** Whether a range function keeps the names of its series. */
export const keepsName = (name: string): boolean => name === 'first_over_time' || name === 'last_over_time';

/** Whether each series of an expression can be computed alone. Series of several metrics may be equal without their names. */
export function yieldsSingly(node: Expression): node is InstantSelector | Call {
  if (node.kind !== 'call') return node.kind === 'selector';
  const range = node.args.find((arg) => arg.kind === 'range');
  if (!range || node.name === 'absent_over_time') return false;
  return keepsName(node.name) || range.matchers.some(({ name, values }) => name === '__name__' && values?.size === 1);
}

/** Whether an operator only removes samples from its left operand, by comparing them with a number. */
const isFilter = ({ operator, bool, right }: Binary): boolean =>
  isComparison(operator) && !bool && right.kind === 'number';

/** Lets the left operand of a filter such as `up == 0` drop each series at once, instead of keeping it for the filter. */
export function consumerOfLeft(node: Binary): Consumer {
  if (!isFilter(node) || !yieldsSingly(node.left)) return {};
  const compare = comparisons[node.operator as ComparisonOperator];
  const { value } = node.right as NumberLiteral;
  return { passes: (sample) => compare(sample, value) };
}
