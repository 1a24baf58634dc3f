import { Turns } from '@signaldb/runtime/async';
import { CatalogError } from './catalog-error.ts';

export interface TurnsOptions {
  /** Calls that run at the same time. */
  readonly atOnce: number;
  /** Calls that wait. More are refused. */
  readonly waitingMax: number;
  /** What there is too much of, for the error: `Too many … at the same time`. */
  readonly what: string;
}

/** Runs work that takes much memory a few at a time. Throws ServiceUnavailableException if too many calls wait. */
export function createTurns({ atOnce, waitingMax, what }: TurnsOptions): <T>(work: () => Promise<T>) => Promise<T> {
  const error = () =>
    new CatalogError('ServiceUnavailableException', `Too many ${what} at the same time, try again later`);
  const turns = new Turns({ atOnce, queue: { max: waitingMax, error } });
  return (work) => turns.run(work);
}
