import type { DivideRequest, Ticket } from '@signaldb/protocol';
import type { Answer } from '../querier-pool.ts';

/** How a query is divided by time, and how the answers of its parts become one. */
export interface Split {
  /** The rows that the query reads. */
  readonly rows: Pick<DivideRequest, 'signal' | 'start' | 'end'>;
  /** The tickets of the parts, the oldest first, given the times at which the second and all further ones should begin. */
  parts(borders: readonly bigint[]): readonly Ticket[];
  /**
   * Joins the answers, which are in the order of the tickets. Parts that it doesn't wait for are cancelled. Undefined if the
   * query has to run as a whole.
   */
  join(answers: readonly Promise<Answer>[]): Promise<Answer | undefined>;
}

/** The times of the first and the last sample of each part, for samples from `first` on, up to `last`. */
export function stepRanges(
  first: bigint,
  last: bigint,
  step: bigint,
  borders: readonly bigint[],
): [start: bigint, end: bigint][] {
  // A sample has the rows before its time.
  const ends = new Set(borders.map((border) => first + ((border - first + step / 2n) / step) * step));
  const inner = [...ends].filter((end) => end >= first && end + step <= last);
  return [...inner, last].map((end, i) => [i === 0 ? first : inner[i - 1]! + step, end]);
}
