import { Semaphore } from '@signaldb/runtime/async';
import { CatalogError } from './catalog-error.ts';

/**
 * Runs work that takes much memory a few at a time. Throws ServiceUnavailableException if too many calls wait.
 * @param what for the error: `Too many … at the same time`
 */
export function createTurns(
  what: string,
  { atOnce, waitingMax }: Record<'atOnce' | 'waitingMax', number>,
): <T>(work: () => Promise<T>) => Promise<T> {
  const error = () =>
    new CatalogError('ServiceUnavailableException', `Too many ${what} at the same time, try again later`);
  const turns = new Semaphore({ atOnce, queue: { max: waitingMax, error } });
  return (work) => turns.run(work);
}
