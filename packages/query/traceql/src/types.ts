// Checks the types in an expression over a span.

import type { FieldExpression } from './ast.ts';
import { typeError } from './errors.ts';
import { intrinsicTypes, optionalIntrinsics } from './intrinsics.ts';
import { comparisons } from './operators.ts';
import { fieldsOf } from './plan.ts';

/** The type of an expression, as far as the text determines it. An attribute can have any type (`any`). */
export type StaticType = 'string' | 'number' | 'bool' | 'status' | 'kind' | 'nil' | 'any';

/** Checks an expression that must be true or false. @throws ParseError */
export function checkFilter(filter: FieldExpression): void {
  expectType('bool', filter, 'a filter has to be true or false');
}

/** Checks an expression that must be a number, as in `max(duration)`. @throws ParseError */
export function checkNumber(expression: FieldExpression, taker: string): void {
  expectType('number', expression, `${taker} takes numbers`);
  checkNamesField(expression, taker);
}

/** Refuses expressions that have the same value for every span. */
export function checkNamesField(expression: FieldExpression, taker: string): void {
  typeOf(expression);
  if (fieldsOf(expression).length === 0)
    throw typeError(expression.at, `${taker} takes a field of the spans, as in ${taker.replace('()', '')}(duration)`);
}

function expectType(wanted: 'bool' | 'number', expression: FieldExpression, rule: string): void {
  const type = typeOf(expression);
  if (type !== wanted && type !== 'any') throw typeError(expression.at, `${rule}, this is ${withArticle(type)}`);
}

const withArticle = (type: StaticType) => (type === 'nil' || type === 'any' ? type : `a ${type}`);

/** The type of an expression. @throws ParseError if the types of its parts don't match */
export function typeOf(expression: FieldExpression): StaticType {
  switch (expression.node) {
    case 'literal':
      return numeric(expression.literal.type);
    case 'intrinsic':
      return numeric(intrinsicTypes[expression.intrinsic]);
    case 'parent':
      return typeOf(expression.field);
    case 'attribute':
      return 'any';
    case 'not':
      expectType('bool', expression.operand, '! takes what is true or false');
      return 'bool';
    case 'exists':
      typeOf(expression.operand);
      return 'bool';
    case 'negate':
      expectType('number', expression.operand, '- takes numbers');
      return 'number';
    case 'arithmetic':
      for (const side of [expression.left, expression.right])
        expectType('number', side, `${expression.operator} takes numbers`);
      return 'number';
    case 'logical':
      for (const operand of expression.operands)
        expectType('bool', operand, `${expression.operator} takes what is true or false`);
      return 'bool';
    case 'comparison':
      checkComparison(expression);
      return 'bool';
  }
}

function numeric(type: string): StaticType {
  return type === 'int' || type === 'float' || type === 'duration' ? 'number' : (type as StaticType);
}

function checkComparison(comparison: FieldExpression & { node: 'comparison' }): void {
  const { operator, left, right, at } = comparison;

  const [a, b] = [typeOf(left), typeOf(right)];
  if ((operator === '=~' || operator === '!~') && (right.node !== 'literal' || b !== 'string'))
    throw typeError(at, `${operator} takes a regular expression in quotes on its right`);
  if (comparisons[operator].isForTexts) {
    const other = [a, b].find((type) => type !== 'string' && type !== 'any');
    if (other) throw typeError(at, `${operator} is for strings, this is ${withArticle(other)}`);
    return;
  }
  const isEquality = operator === '=' || operator === '!=';
  if (a === 'nil' || b === 'nil') {
    if (!isEquality) throw typeError(at, `nil is compared with = or !=, not with ${operator}`);
    if (a !== b) checkNil(comparison, a === 'nil' ? right : left);
    return;
  }
  if (a !== b && a !== 'any' && b !== 'any')
    throw typeError(at, `${withArticle(a)} can't be compared with ${withArticle(b)}`);
  const type = a === 'any' ? b : a;
  if (!isEquality && (type === 'bool' || type === 'status' || type === 'kind'))
    throw typeError(at, `a ${type} is compared with = or !=, not with ${operator}`);
}

function checkNil({ operator, at }: FieldExpression & { node: 'comparison' }, side: FieldExpression): void {
  if (side.node === 'literal') throw typeError(at, 'a value is never nil');
  if (operator !== '=') return;
  if (side.node === 'intrinsic' && !optionalIntrinsics.has(side.intrinsic))
    throw typeError(at, `every span has a ${side.intrinsic}: it is never nil`);
  if (side.node === 'attribute' && side.scope === 'resource' && side.name === 'service.name')
    throw typeError(
      at,
      'every service has a name: it is never nil. Spans that were sent without one are found by !(resource.service.name != nil)',
    );
}
