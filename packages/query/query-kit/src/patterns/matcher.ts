import { compilePattern, type Pattern } from './pattern.ts';
import type { Spend } from './scan.ts';

export type MatchOperator = '=' | '!=' | '=~' | '!~';

/** A condition on one label. A series or line without the label has the value "". */
export interface Matcher extends Pick<Pattern, 'matches' | 'values'> {
  readonly name: string;
  readonly operator: MatchOperator;
  readonly value: string;
}

/**
 * Creates a matcher. A regular expression has to match the whole value.
 * @throws ArgumentError if the regular expression is invalid or too large
 */
export function createMatcher(name: string, operator: MatchOperator, value: string, spend?: Spend): Matcher {
  const { matches, values }: Pattern = operator.endsWith('~')
    ? compilePattern(value, spend)
    : { matches: (text) => text === value, values: new Set([value]) };
  if (operator.startsWith('!')) return { name, operator, value, matches: (text) => !matches(text) };
  return { name, operator, value, matches, ...(values && { values }) };
}
