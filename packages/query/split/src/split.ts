import type { DivideRequest, Ticket } from '@signaldb/protocol';
import type { Answer } from './answer.ts';

/** How a query is split into sub-queries by time, and how their results are merged. */
export interface Split {
  /** The rows that the query reads. */
  readonly rows: Pick<DivideRequest, 'signal' | 'start' | 'end'>;
  /** The sub-queries, the oldest first, given the times at which the second and all further ones should begin. */
  subqueries(boundaries: readonly bigint[]): readonly Ticket[];
  /**
   * Merges the results, which are in the order of the sub-queries. Those that it doesn't wait for are cancelled.
   * Undefined if the query has to run whole.
   */
  merge(results: readonly Promise<Answer>[]): Promise<Answer | undefined>;
}

/** The first and the last step of each sub-query, for the steps from `first` up to `last`. */
export function stepRanges(
  first: bigint,
  last: bigint,
  step: bigint,
  boundaries: readonly bigint[],
): [start: bigint, end: bigint][] {
  // A step reads the rows before its time, so the step nearest to a boundary is the last one of its sub-query.
  const nearestStep = (time: bigint) => first + ((time - first + step / 2n) / step) * step;
  const innerEnds = [...new Set(boundaries.map(nearestStep))].filter((end) => end >= first && end + step <= last);
  const starts = [first, ...innerEnds.map((end) => end + step)];
  return starts.map((start, i) => [start, innerEnds[i] ?? last]);
}

/** Divides the window after `start` and up to `end` into such windows. */
export function windowsOf(start: bigint, end: bigint, boundaries: readonly bigint[]): [start: bigint, end: bigint][] {
  const inner = boundaries.filter((time) => time > start && time < end);
  return [...inner, end].map((to, i) => [inner[i - 1] ?? start, to]);
}

/** Gives the value of a window from the values of its two halves. */
export type Combine = (a: number, b: number) => number;

export const combinations = {
  sum: (a, b) => a + b,
  min: (a, b) => Math.min(a, b),
  max: (a, b) => Math.max(a, b),
} satisfies Record<string, Combine>;
