// The matchers of silences, as Alertmanager has them.
import { labelName, quote } from '../queries.ts';
import type { Labels } from '../series.ts';

export interface Matcher {
  readonly name: string;
  readonly value: string;
  readonly isRegex: boolean;
  readonly isEqual: boolean;
}

export const operatorOf = ({ isEqual, isRegex }: Matcher): string =>
  (isEqual ? '=' : '!') + (isRegex ? '~' : isEqual ? '' : '=');

export const withOperator = (matcher: Matcher, operator: string): Matcher => ({
  ...matcher,
  isEqual: operator.startsWith('='),
  isRegex: operator.endsWith('~'),
});

export const equalTo = (name: string, value: string): Matcher => ({ name, value, isRegex: false, isEqual: true });

export const matchersText = (matchers: readonly Matcher[]): string =>
  matchers.map((one) => labelName(one.name) + operatorOf(one) + quote(one.value)).join(', ');

/** The label sets that match all. Undefined if the browser can't read a regular expression, which is RE2's. */
export function matching(matchers: readonly Matcher[], alerts: readonly Labels[]): Labels[] | undefined {
  try {
    const tests = matchers.map(({ name, value, isRegex, isEqual }) => {
      const pattern = isRegex && new RegExp(`^(?:${value})$`, 'u');
      return (labels: Labels) => {
        const found = Object.hasOwn(labels, name) ? labels[name]! : '';
        return (pattern ? pattern.test(found) : found === value) === isEqual;
      };
    });
    return alerts.filter((labels) => tests.every((test) => test(labels)));
  } catch {
    return undefined;
  }
}

/**
 * The matchers that depend on an alert's own labels, given those that its rule sets. Undefined if the rule's labels
 * fail a matcher.
 */
export function openMatchers(matchers: readonly Matcher[], ruleLabels: Labels): Matcher[] | undefined {
  const isFixed = ({ name }: Matcher): boolean => Object.hasOwn(ruleLabels, name) && !ruleLabels[name]!.includes('{{');
  return matching(matchers.filter(isFixed), [ruleLabels])?.length === 0
    ? undefined
    : matchers.filter((one) => !isFixed(one));
}
