// Converts expressions to the form for evaluation.

import { anyOf, compilePattern, listLengthMin, patternBudget } from '@signaldb/query-kit/patterns';
import type { ComparisonOperator, FieldExpression, Literal } from './ast.ts';
import { typeError } from './errors.ts';
import { idDigits } from './intrinsics.ts';
import { comparisons } from './operators.ts';
import { calculateFields, isDuration } from './values/units.ts';
import { compareValues, type Value, valueOfLiteral } from './values/values.ts';

type Comparison = FieldExpression & { node: 'comparison' };

/**
 * Resolves the expressions of one query, whose types have been checked. In the result,
 *
 * - constants are calculated, and are on the right side of comparisons, unless the operator can't be mirrored;
 * - an attribute that is used as a condition is compared with `true`, and comparisons with `nil` use `exists`;
 * - a long list such as `.a = "x" || .a = "y" || …` is one regular expression, which needs one pass.
 *   In a long list of integers, the comparisons share one field object, by which an engine recognises it;
 * - ids have all their digits, in lower case;
 * - conditions such as `nestedSetParent < 0`, which identify roots, test for a parent id, which needs no other span.
 *
 * Regular expressions are compiled once, to refuse invalid ones. There is a limit for all of a query together.
 */
export class ExpressionResolver {
  readonly #spend = patternBudget();

  /** Resolves an expression that is true or false for a span. @throws ParseError */
  condition(expression: FieldExpression): FieldExpression {
    const resolved = this.value(expression);
    const { node, at } = resolved;
    if (node !== 'attribute' && node !== 'parent') return resolved;
    return { node: 'comparison', operator: '=', left: resolved, right: truth(true, at), at };
  }

  /** Resolves an expression with any value. @throws ParseError */
  value(expression: FieldExpression): FieldExpression {
    const { at } = expression;
    switch (expression.node) {
      case 'not':
        return { ...expression, operand: this.condition(expression.operand) };
      case 'logical':
        return withLists({ ...expression, operands: expression.operands.map((operand) => this.condition(operand)) });
      case 'negate':
      case 'exists':
        return { ...expression, operand: this.value(expression.operand) };
      case 'arithmetic': {
        const [left, right] = [this.value(expression.left), this.value(expression.right)];
        const resolved = { ...expression, left, right };
        if (left.node !== 'literal' || right.node !== 'literal') return resolved;
        const constant = calculateFields(resolved, valueOfLiteral(left.literal), valueOfLiteral(right.literal));
        const literal = numberLiteral(constant, isDuration(resolved));
        return literal ? { node: 'literal', literal, at } : resolved;
      }
      case 'comparison':
        return this.#comparison(expression);
      default:
        return expression;
    }
  }

  #comparison(comparison: Comparison): FieldExpression {
    const { at } = comparison;
    const [left, right] = [this.value(comparison.left), this.value(comparison.right)];
    const isLeftConstant = left.node === 'literal' && right.node !== 'literal';
    const mirrored = isLeftConstant ? comparisons[comparison.operator].mirrored : undefined;
    const operator = mirrored ?? comparison.operator;
    const [side, other] = mirrored ? [right, left] : [left, right];
    if (other.node !== 'literal') return { ...comparison, left, right };
    const { literal } = other;
    if (literal.type === 'nil')
      return side.node === 'literal' ? truth(operator === '=', at) : existence(side, operator === '!=', at);
    if (operator === '=~' || operator === '!~') this.#checkPattern(literal, other);
    else if (side.node === 'literal')
      return truth(compareValues(operator, valueOfLiteral(side.literal), valueOfLiteral(literal)), at);
    if (tellsRoots(side, operator, literal)) {
      const parentId: FieldExpression = { node: 'intrinsic', intrinsic: 'span:parentID', at };
      return existence(parentId, operator.startsWith('>') || operator === '!=', at);
    }
    return { ...comparison, operator, left: side, right: { ...other, literal: wholeId(side, operator, literal) } };
  }

  #checkPattern(literal: Literal, { at }: FieldExpression): void {
    const text = literal.type === 'string' ? literal.value : '';
    try {
      compilePattern(text, this.#spend);
    } catch (error) {
      throw typeError(at, (error as Error).message);
    }
  }
}

function withLists(logical: FieldExpression & { node: 'logical' }): FieldExpression {
  if (logical.operands.length < listLengthMin) return logical;
  const [listed, operator] = logical.operator === '||' ? (['=', '=~'] as const) : (['!=', '!~'] as const);
  const lists = Map.groupBy(logical.operands, (operand) => {
    if (operand.node !== 'comparison' || operand.operator !== listed) return operand;
    const { left, right } = operand;
    if ((left.node !== 'attribute' && left.node !== 'intrinsic') || right.node !== 'literal') return operand;
    return ['string', 'int'].includes(right.literal.type)
      ? JSON.stringify([{ ...left, at: 0 }, right.literal.type])
      : operand;
  });
  const operands = [...lists.values()].flatMap((same): FieldExpression[] => {
    if (same.length < listLengthMin) return same;
    const list = same as (Comparison & { right: { literal: Literal } })[];
    const strings = list.flatMap(({ right: { literal } }) => (literal.type === 'string' ? literal.value : []));
    if (strings.length === 0) return list.map((comparison) => ({ ...comparison, left: list[0]!.left }));
    return [
      {
        ...list[0]!,
        operator,
        right: { node: 'literal', literal: { type: 'string', value: anyOf(strings) }, at: logical.at },
      },
    ];
  });
  return operands.length === 1 ? operands[0]! : { ...logical, operands };
}

const truth = (value: boolean, at: FieldExpression['at']): FieldExpression => ({
  node: 'literal',
  literal: { type: 'bool', value },
  at,
});

function existence(operand: FieldExpression, isWanted: boolean, at: FieldExpression['at']): FieldExpression {
  const exists: FieldExpression = { node: 'exists', operand, at };
  return isWanted ? exists : { node: 'not', operand: exists, at };
}

function numberLiteral(value: Value, isDurationValue: boolean): Literal | undefined {
  if (typeof value === 'bigint') return { type: isDurationValue ? 'duration' : 'int', value };
  if (typeof value !== 'number') return undefined;
  // A duration with a fraction of a nanosecond stays an expression, so that nothing is rounded.
  if (!isDurationValue) return { type: 'float', value };
  return Number.isSafeInteger(value) ? { type: 'duration', value: BigInt(value) } : undefined;
}

/** Whether a comparison is true for a root's -1 and false for all numbers from 0 on, or the other way round. */
function tellsRoots(side: FieldExpression, operator: ComparisonOperator, literal: Literal): boolean {
  if (side.node !== 'intrinsic' || side.intrinsic !== 'nestedSetParent' || literal.type !== 'int') return false;
  return literal.value === (operator === '<' || operator === '>=' ? 0n : -1n);
}

function wholeId(side: FieldExpression, operator: ComparisonOperator, literal: Literal): Literal {
  const field = side.node === 'parent' ? side.field : side;
  const digits = field.node === 'intrinsic' ? idDigits[field.intrinsic] : undefined;
  if (!digits || literal.type !== 'string' || !/^[0-9a-fA-F]+$/.test(literal.value) || comparisons[operator].isForTexts)
    return literal;
  return { type: 'string', value: literal.value.toLowerCase().padStart(digits, '0') };
}
