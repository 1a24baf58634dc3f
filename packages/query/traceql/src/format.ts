// Formats expressions as text, for the names of fields in answers and for the labels of series.
import type { Aggregate, AttributeScope, Field, FieldExpression, Intrinsic, Literal } from './ast.ts';
import { unscopedIntrinsics } from './intrinsics.ts';

const olderNames = new Map<Intrinsic, string>([...unscopedIntrinsics].map(([name, intrinsic]) => [intrinsic, name]));

/**
 * The name of a field for Tempo's clients. Built-in fields have their older names if there are any (`duration`,
 * `rootServiceName`), and attributes include their scope (`resource.service.name`).
 */
export function labelOf(field: Field): string {
  if (field.node === 'parent') return `parent.${labelOf(field.field)}`.replace('parent..', 'parent.');
  if (field.node === 'intrinsic') return olderNames.get(field.intrinsic) ?? field.intrinsic;
  return labelOfAttribute(field.scope, field.name);
}

/** The name of an attribute with its scope, quoted if a query needs the quotes. */
export function labelOfAttribute(scope: AttributeScope, name: string): string {
  const isPlain = /^[^\s{}()=~!<>&|^,"`]+$/.test(name);
  return `${scope === 'any' ? '' : scope}.${isPlain ? name : JSON.stringify(name)}`;
}

/** Formats an expression as in a query. Parentheses are added where it would otherwise be ambiguous. */
export function formatExpression(expression: FieldExpression): string {
  const inner = (part: FieldExpression) =>
    'left' in part || part.node === 'logical' || part.node === 'exists'
      ? `(${formatExpression(part)})`
      : formatExpression(part);
  switch (expression.node) {
    case 'literal':
      return formatLiteral(expression.literal);
    case 'not':
      return `!${inner(expression.operand)}`;
    case 'negate':
      return `-${inner(expression.operand)}`;
    case 'exists':
      return `${inner(expression.operand)} != nil`;
    case 'logical':
      return expression.operands
        .map((operand) => (operand.node === 'logical' ? inner(operand) : formatExpression(operand)))
        .join(` ${expression.operator} `);
    case 'comparison':
    case 'arithmetic': {
      const left = inner(expression.left);
      const needsParentheses = expression.operator === '^' && /^[-!]/.test(left); // -.a ^ 2 is -(.a ^ 2)
      return `${needsParentheses ? `(${left})` : left} ${expression.operator} ${inner(expression.right)}`;
    }
    default:
      return labelOf(expression);
  }
}

/** Formats a literal as in a query. */
export function formatLiteral(literal: Literal): string {
  if (literal.type === 'nil') return 'nil';
  if (literal.type === 'string') return JSON.stringify(literal.value);
  if (literal.type === 'float' && Number.isInteger(literal.value)) return `${literal.value}.0`;
  return `${literal.value}${literal.type === 'duration' ? 'ns' : ''}`;
}

/** Formats an aggregate, such as `avg(duration)`. */
export const formatAggregate = ({ name, field }: Aggregate): string =>
  `${name}(${field ? formatExpression(field) : ''})`;
