import { orAfter } from '@signaldb/runtime/async';
import { SortDatabase } from '../../files/sort-database.ts';
import { FileJobs } from '../../side-files/file-jobs.ts';

/** What the maintenance of one table has for itself. Both parts start at their first use. */
export interface MaintenanceWorker {
  readonly jobs: FileJobs;
  readonly database: SortDatabase;
}

/** Creates a worker. Without a thread, its jobs run on the calling one. */
export const createWorker = (hasThread: boolean): MaintenanceWorker => ({
  jobs: new FileJobs({ hasThread }),
  database: new SortDatabase(),
});

/** Further workers join after this time, so that a light load doesn't pay for their memory. */
const joinAfterMs = 2000;

/**
 * Works on each item, one at a time in each worker. Settles when all workers have ended.
 * @param hasRoom whether memory and disk allow work in a further worker
 */
export async function inWorkers<T, L>(
  items: Iterator<T> | AsyncIterator<T>,
  { workers, hasRoom }: { readonly workers: readonly L[]; readonly hasRoom: () => boolean },
  work: (item: T, worker: L) => Promise<void>,
): Promise<void> {
  async function drain(worker: L, mayContinue: () => boolean): Promise<void> {
    while (mayContinue()) {
      const next = await items.next();
      if (next.done) return;
      await work(next.value, worker);
    }
  }
  const first = drain(workers[0]!, () => true);
  const others = workers.slice(1).map((worker) => orAfter(first, joinAfterMs).then(() => drain(worker, hasRoom)));
  for (const result of await Promise.allSettled([first, ...others]))
    if (result.status === 'rejected') throw result.reason;
}
