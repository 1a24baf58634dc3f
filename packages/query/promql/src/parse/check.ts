// The type rules. The parser applies them to each node as it builds it.
import { quote } from '../errors.ts';
import { isComparison, isSetOperator } from '../operators.ts';
import type { Binary, Expression, ValueType } from './ast.ts';
import type { Token } from './lexer.ts';
import type { Signature } from './signatures.ts';
import type { Tokens } from './tokens.ts';

const typeNames: Record<ValueType, string> = {
  scalar: 'a scalar',
  string: 'a string',
  vector: 'an instant vector',
  matrix: 'a range vector',
};

/** Checks the number and the types of the arguments of a function or an aggregation. */
export function checkArguments(tokens: Tokens, name: Token, signature: Signature, args: Expression[]): void {
  const { length } = signature.args;
  const least = signature.lastCountMax ? length - 1 : length;
  const most = length - 1 + (signature.lastCountMax ?? 1);
  if (args.length < least || args.length > most) {
    const several = most === Infinity ? `at least ${least}` : `${least} ${most === least + 1 ? 'or' : 'to'} ${most}`;
    const expected = least === most ? least : several;
    tokens.fail(`${name.text}() takes ${expected} argument(s), got ${args.length}`, name.start);
  }
  for (const [i, { type, start }] of args.entries()) {
    const expected = signature.args[Math.min(i, length - 1)]!;
    if (type === expected) continue;
    const reason = `argument ${i + 1} of ${name.text}() must be ${typeNames[expected]}, got ${typeNames[type]}`;
    tokens.fail(reason, start);
  }
}

/** Checks the operand of an operator, and returns its type. */
export function operandType(tokens: Tokens, operator: string, { type, start }: Expression): 'scalar' | 'vector' {
  if (type === 'scalar' || type === 'vector') return type;
  return tokens.fail(`"${operator}" needs a scalar or an instant vector, got ${typeNames[type]}`, start);
}

/** Returns what is wrong with the modifiers of a binary operation, if anything. */
export function binaryFault({ operator, bool, matching, left, right, type }: Binary): string | undefined {
  const hasScalar = left.type === 'scalar' || right.type === 'scalar';
  if (bool && !isComparison(operator)) return '"bool" must follow a comparison';
  if (!bool && isComparison(operator) && type === 'scalar') return 'a comparison of two scalars needs "bool"';
  if (hasScalar && isSetOperator(operator)) return `"${operator}" needs two instant vectors`;
  if (hasScalar && matching.names.length > 0) return '"on" and "ignoring" need two instant vectors';
  if (matching.many && isSetOperator(operator)) return `"${operator}" does not take "group_${matching.many}"`;
  const included = new Set(matching.include);
  const twice = matching.without ? undefined : matching.names.find((name) => included.has(name));
  return twice && `the label ${quote(twice)} must not be in both "on" and "group_${matching.many}"`;
}
