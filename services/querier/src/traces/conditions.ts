import type { TimeRange } from '@signaldb/query-kit/time';

/** SQL conditions that restrict a column of nanoseconds to a range. */
export function timeCondition(column: string, { min, max }: TimeRange): string[] {
  return [...(min === undefined ? [] : [`${column} >= ${min}`]), ...(max === undefined ? [] : [`${column} <= ${max}`])];
}
