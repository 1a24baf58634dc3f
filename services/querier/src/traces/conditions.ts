import { quoteLiteral } from '@signaldb/duckdb';
import type { TimeRange } from '@signaldb/query-kit/time';

/** SQL conditions that restrict a column of nanoseconds to a range. */
export function timeCondition(column: string, { min, max }: TimeRange): string[] {
  return [...(min === undefined ? [] : [`${column} >= ${min}`]), ...(max === undefined ? [] : [`${column} <= ${max}`])];
}

/** A SQL condition that a column equals one of some texts. */
export function oneOf(column: string, values: readonly string[]): string {
  return `${column} IN (${values.map(quoteLiteral).join(', ')})`;
}
