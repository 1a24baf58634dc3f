// What LogQL adds to the shared regular expressions.
import {
  createMatcher,
  type Matcher,
  type MatchOperator,
  type Prefilter,
  Regexp,
  type Spend,
} from '@signaldb/query-kit/patterns';

/** What every matching line has. An index or a search of bytes can exclude the other lines. */
export type Needs =
  | { readonly type: 'text'; readonly text: string; readonly ignoreCase: boolean }
  | { readonly type: 'trace'; readonly id: string }
  | { readonly type: 'and' | 'or'; readonly of: readonly Needs[] };

/** Joins needs. `undefined` stands for "nothing is needed". */
export function joinNeeds(type: 'and' | 'or', parts: readonly (Needs | undefined)[]): Needs | undefined {
  const of = parts.filter((part) => part !== undefined);
  if (type === 'or' && of.length < parts.length) return undefined;
  return of.length > 1 ? { type, of } : of[0];
}

/** The need for a part of the line. */
export const needsText = (text: string, ignoreCase = false): Needs | undefined =>
  text === '' ? undefined : { type: 'text', text, ignoreCase };

function needsOf(filter: Prefilter | null, ignoreCase: boolean): Needs | undefined {
  if (filter?.type === 1) return needsText(filter.str, ignoreCase);
  if (filter?.type !== 2 && filter?.type !== 3) return undefined;
  return joinNeeds(
    filter.type === 2 ? 'and' : 'or',
    filter.subs.map((sub) => needsOf(sub, ignoreCase)),
  );
}

/** What every line has in which an expression matches. */
export function needsOfRegexp({ source, prefilter }: Regexp): Needs | undefined {
  // re2js finds no strings where case is ignored, so it is asked about the expression without the flag.
  const rest = /^\(\?i\)(?![*+?{])(.*)$/s.exec(source)?.[1];
  return rest === undefined ? needsOf(prefilter, false) : needsOf(new Regexp(rest).prefilter, true);
}

/**
 * Creates the matcher of a label filter. As in Loki, it differs from that of a selector in two ways: the empty expression
 * matches every value, and `.` matches a line break only in `.+` alone and in a `.*` at either end.
 */
export function createFilterMatcher(name: string, operator: MatchOperator, value: string, spend?: Spend): Matcher {
  if (!operator.endsWith('~')) return createMatcher(name, operator, value);
  const inner = value.replace(/^(?:\(\?i\))?\.\*|\\.|\.\*$/gs, '');
  const source = value === '' ? '.*' : inner.includes('.') && value !== '.+' ? `(?-s)${value}` : value;
  return { ...createMatcher(name, operator, source, spend), value };
}
