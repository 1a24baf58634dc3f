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

/** The greatest size of a compiled expression, estimated as its length multiplied by its counted repetitions. */
const patternSizeMax = 50_000;
/** RE2 refuses nested repetitions whose product is greater. */
const repetitionsMax = 1000;

/**
 * Compiles a regular expression in which `.` also matches line breaks.
 * @throws Error if the expression is invalid or too large
 */
export function compilePattern(text: string): RE2JS {
  let repetitions = 1;
  for (const [, least, most] of text.matchAll(/\{(\d+)(?:,(\d*))?\}/g)) repetitions *= Number(most || least) || 1;
  if (text.length * Math.min(repetitions, repetitionsMax) > patternSizeMax && isLarge(text))
    throw new Error('the regular expression is too large; shorten it, or use fewer counted repetitions');
  try {
    return RE2JS.compile(text, RE2JS.DOTALL);
  } catch (error) {
    const reason = error instanceof RE2JSSyntaxException ? error.error : (error as Error).message;
    throw new Error(`invalid regular expression: ${reason}`, { cause: error });
  }
}

/** A closer estimate: unless a group is repeated, each repetition adds only its count to the size. */
function isLarge(text: string): boolean {
  if (/\)\{\d/.test(text)) return true;
  let size = text.length;
  for (const [, least, most] of text.matchAll(/\{(\d+)(?:,(\d*))?\}/g)) size += Number(most || least);
  return size > patternSizeMax;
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
 * @throws Error if the regular expression is invalid or too large
 */
export function createMatcher(name: string, operator: MatchOperator, value: string): Matcher {
  const listed = operator.endsWith('~') ? alternativesOf(value) : new Set([value]);
  const test = listed ? (text: string) => listed.has(text) : patternTest(value);
  if (operator.startsWith('!')) return { name, operator, value, matches: (text) => !test(text), values: undefined };
  return { name, operator, value, matches: test, values: listed };
}
