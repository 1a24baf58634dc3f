// Label matchers. Regular expressions have RE2's syntax, and take time proportional to the length of the value.
import { RE2JS, RE2JSSyntaxException } from 're2js';

export type MatchOperator = '=' | '!=' | '=~' | '!~';

/** A condition on one label. A series without the label has the value "". */
export interface Matcher {
  readonly name: string;
  readonly operator: MatchOperator;
  readonly value: string;
  readonly matches: (value: string) => boolean;
  /** All values that match, if they are known. An index can look them up instead of testing every value. */
  readonly values: ReadonlySet<string> | undefined;
}

/** The greatest size of all regular expressions of a query together. It limits the time for compiling them. */
export const patternSizeMax = 50_000;
/** RE2 refuses nested repetitions whose product is greater. */
const repetitionsMax = 1000;

/** Estimates the size of a compiled expression from its length and its counted repetitions, such as `{8}`. */
export function patternSize(text: string): number {
  let size = text.length;
  let factor = 1;
  for (const [, group, least, most] of text.matchAll(/(\)?)\{(\d+)(?:,(\d*))?\}/g)) {
    const count = Math.min(Number(most || least), repetitionsMax);
    if (group) factor *= Math.max(count, 1);
    else size += count;
  }
  return size * Math.min(factor, repetitionsMax);
}

/** The size that a matcher counts for. A list of plain texts isn't compiled. */
export const matcherSize = (operator: MatchOperator, value: string): number =>
  operator.endsWith('~') && !alternativesOf(value) ? patternSize(value) : 0;

/**
 * Compiles a regular expression in which `.` also matches line breaks.
 * @throws Error if the expression is invalid
 */
export function compilePattern(text: string): RE2JS {
  try {
    return RE2JS.compile(text, RE2JS.DOTALL);
  } catch (error) {
    const reason = error instanceof RE2JSSyntaxException ? error.error : (error as Error).message;
    throw new Error(`invalid regular expression: ${reason}`, { cause: error });
  }
}

/** Returns the texts of an expression such as `(a|b\.c)`, which is what Grafana sends for a variable with many values. */
function alternativesOf(text: string): Set<string> | undefined {
  const inner = text.startsWith('(') && text.endsWith(')') ? text.slice(1, -1) : text;
  const escaped = /\\([.+*?()[\]{}^$/-])/g;
  if (/[\\.+*?()[\]{}^$]/.test(inner.replace(escaped, ''))) return undefined;
  return new Set(inner.split('|').map((alternative) => alternative.replace(escaped, '$1')));
}

function patternTest(text: string): (value: string) => boolean {
  if (text === '.*') return () => true;
  if (text === '.+') return (value) => value !== '';
  const pattern = compilePattern(text);
  return (value) => pattern.matches(value);
}

/**
 * Creates a matcher. A regular expression has to match the whole value.
 * @throws Error if the regular expression is invalid
 */
export function createMatcher(name: string, operator: MatchOperator, value: string): Matcher {
  const listed = operator.endsWith('~') ? alternativesOf(value) : new Set([value]);
  const test = listed ? (text: string) => listed.has(text) : patternTest(value);
  if (operator.startsWith('!')) return { name, operator, value, matches: (text) => !test(text), values: undefined };
  return { name, operator, value, matches: test, values: listed };
}
