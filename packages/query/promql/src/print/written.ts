// A query with what its syntax tree leaves to its text.
import type { Matcher } from '@signaldb/query-kit/patterns';
import type { Expression, InstantSelector, RangeSelector } from '../parse/ast.ts';
import { parseQuery } from '../parse/parse.ts';

/** Parses a query that isn't evaluated. `step()` and `range()` get values with which a duration is valid. */
export const parseUnevaluated = (query: string): Expression =>
  parseQuery(query, { stepMs: 60_000, rangeMs: 3_600_000 });

/** The metric name that is written before the braces, or "", and the matchers between them. */
export function splitName(query: string, node: InstantSelector | RangeSelector): [string, readonly Matcher[]] {
  return query[node.start] === '{' ? ['', node.matchers] : [node.matchers[0]!.value, node.matchers.slice(1)];
}
