import { allRows, and, andNot, isEmpty, type Mask, noRows, not, or } from '@signaldb/query-kit';
import {
  compileExpression,
  type Field,
  type FieldExpression,
  fieldsOf,
  formatExpression,
  isField,
  typeOfScalar,
  valueOfLiteral,
} from '@signaldb/traceql';
import { patternsOf } from '../fields/bounded-pattern.ts';
import { haveField, matchField } from '../fields/match-field.ts';
import { type FieldReader, fieldReader, mainColumn } from '../fields/read-field.ts';
import { isOfType, isOneOf, testAgainst } from '../fields/value-test.ts';
import type { Spans } from '../spans/spans.ts';

type Comparison = FieldExpression & { readonly node: 'comparison' };

/** The spans that meet a resolved condition, or all if there is none. The mask belongs to the caller. */
export function selectSpans(spans: Spans, condition: FieldExpression | undefined): Mask {
  if (condition === undefined) return allRows(spans.rows);
  switch (condition.node) {
    case 'literal':
      return valueOfLiteral(condition.literal) === true ? allRows(spans.rows) : noRows(spans.rows);
    case 'not':
      return not(selectSpans(spans, condition.operand));
    case 'logical':
      return selectByAll(spans, condition);
    case 'exists':
      return isField(condition.operand) ? haveField(spans, condition.operand) : selectRowByRow(spans, condition);
    case 'comparison':
      return selectByComparison(spans, condition);
    default:
      return selectRowByRow(spans, condition);
  }
}

function selectByAll(spans: Spans, { operator, operands }: FieldExpression & { node: 'logical' }): Mask {
  const listed = operator === '||' ? '=' : '!=';
  // The comparisons of a long list of integers share their field object. Any other operand is a group of its own.
  const groups = Map.groupBy(operands, (operand) =>
    operand.node === 'comparison' && operand.operator === listed && integerOf(operand) !== undefined
      ? operand.left
      : {},
  );
  const select = (group: FieldExpression[]) =>
    group.length > 1 ? selectByList(spans, group as Comparison[]) : selectSpans(spans, group[0]!);
  const [first, ...others] = groups.values();
  const mask = select(first!);
  for (const group of others) {
    if (operator === '||') or(mask, select(group));
    // If no span meets one condition, the columns of the following ones aren't decoded.
    else if (isEmpty(mask)) break;
    else and(mask, select(group));
  }
  return mask;
}

const integerOf = ({ left, right }: Comparison): bigint | undefined =>
  isField(left) && right.node === 'literal' && right.literal.type === 'int' ? right.literal.value : undefined;

function selectByList(spans: Spans, list: readonly Comparison[]): Mask {
  const { left, operator } = list[0] as Comparison & { left: Field };
  const listed = matchField(spans, left, isOneOf(new Set(list.map((comparison) => integerOf(comparison)!))));
  return operator === '=' ? listed : andNot(matchField(spans, left, isOfType('number')), listed);
}

function selectByComparison(spans: Spans, comparison: Comparison): Mask {
  const { operator, left, right } = comparison;
  if (!isField(left) || right.node !== 'literal') return selectRowByRow(spans, comparison);
  const { literal } = right;
  if (operator !== '!=' && operator !== '!~') return matchField(spans, left, testAgainst(operator, literal));
  const comparable = isOfType(typeOfScalar(valueOfLiteral(literal)!));
  const equal = testAgainst(operator === '!=' ? '=' : '=~', literal);
  return andNot(matchField(spans, left, comparable), matchField(spans, left, equal));
}

/** Evaluates comparisons of fields with each other, and arithmetic. With only one field, each value is evaluated once. */
function selectRowByRow(spans: Spans, condition: FieldExpression): Mask {
  const evaluate = expressionReader(spans, condition);
  const fields = fieldsOf(condition);
  const main = new Set(fields.map(formatExpression)).size === 1 ? mainColumn(spans, fields[0]!) : undefined;
  const column = main?.exceptions === undefined ? main?.column : undefined;
  const codes = column?.codes;
  const known = new Int8Array((column?.values.count ?? spans.rows) + 1).fill(-1);
  const mask = noRows(spans.rows);
  for (let row = 0; row < mask.length; row++) {
    const code = codes === undefined ? row : codes[row]!;
    if (known[code] === -1) known[code] = evaluate(row) === true ? 1 : 0;
    mask[row] = known[code]!;
  }
  return mask;
}

/** Returns a function that evaluates an expression for a row. */
export function expressionReader(spans: Spans, expression: FieldExpression): FieldReader {
  if (isField(expression)) return fieldReader(spans, expression);
  const readers = new Map(fieldsOf(expression).map((field) => [field, fieldReader(spans, field)]));
  const evaluate = compileExpression(expression, patternsOf(expression));
  let at = 0;
  const read = (field: Field) => readers.get(field)!(at);
  return (row) => {
    at = row;
    return evaluate(read);
  };
}
