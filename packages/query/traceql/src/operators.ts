// What the lexer, the parser and the checks need to know about operators. Their meaning is described in ast.ts.

import type { ArithmeticOperator, ComparisonOperator, Relation, SpansetOperator } from './ast.ts';

interface ComparisonRules {
  /**
   * The operator that means the same with the sides exchanged: `2 < .a` is `.a > 2`. If there is none, a constant on
   * the left side stays there.
   */
  readonly mirrored?: ComparisonOperator;
  /** Whether both sides have to be texts. Such operators may match a part of a text, so ids in them aren't completed. */
  readonly isForTexts?: true;
}

export const comparisons: Readonly<Record<ComparisonOperator, ComparisonRules>> = {
  '=': { mirrored: '=' },
  '!=': { mirrored: '!=' },
  '<': { mirrored: '>' },
  '<=': { mirrored: '>=' },
  '>': { mirrored: '<' },
  '>=': { mirrored: '<=' },
  '=~': { isForTexts: true },
  '!~': { isForTexts: true },
};
export const comparisonOperators = Object.keys(comparisons) as readonly ComparisonOperator[];

/** From the lowest precedence to the highest. */
export const arithmeticLevels: readonly (readonly ArithmeticOperator[])[] = [['+', '-'], ['*', '/', '%'], ['^']];

/** They have the same precedence and apply from left to right, also between spansets. */
export const logicalOperators = ['&&', '||'] as const;

/** Each relation with its opposite: if `b` is a child of `a`, then `a` is a parent of `b`. */
export const oppositeRelations: Readonly<Record<Relation, Relation>> = {
  '>': '<',
  '<': '>',
  '>>': '<<',
  '<<': '>>',
  '~': '~',
};
export const structuralOperators = Object.keys(oppositeRelations).flatMap((relation) => [
  relation,
  `!${relation}`,
  `&${relation}`,
]) as readonly SpansetOperator[];
