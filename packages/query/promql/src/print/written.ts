// A query with what its syntax tree leaves to its text.
import { QueryError } from '@signaldb/query-kit/errors';
import type { Expression, InstantSelector, RangeSelector } from '../parse/ast.ts';
import type { Matcher } from '../parse/matcher.ts';
import { parseQuery } from '../parse/parse.ts';

/** Parses a query that isn't evaluated. `step()` and `range()` get values with which a duration is valid. */
export const parseUnevaluated = (query: string): Expression =>
  parseQuery(query, { stepMs: 60_000, rangeMs: 3_600_000 });

/** The parser reads a chain of operators in a loop, but printing is recursive. */
const depthMax = 500;

/** @throws QueryError if a node is too deep to print */
export function checkDepth(depth: number): void {
  if (depth > depthMax)
    throw new QueryError('BAD_QUERY', `the query has more than ${depthMax} nested operators, too many to print`);
}

/** The metric name that is written before the braces, or "", and the matchers between them. */
export function splitName(query: string, node: InstantSelector | RangeSelector): [string, readonly Matcher[]] {
  return query[node.start] === '{' ? ['', node.matchers] : [node.matchers[0]!.value, node.matchers.slice(1)];
}
