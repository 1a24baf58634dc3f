import { orAfter } from '@signaldb/runtime/async';
import { SortDatabase } from '../../files/sort-database.ts';
import { FileJobs } from '../../side-files/file-jobs.ts';

/** What the maintenance of one table has for itself. Both parts start at their first use. */
export interface Lane {
  readonly jobs: FileJobs;
  readonly database: SortDatabase;
}

/** Creates a lane. Without a thread, its jobs run on the calling one. */
export const createLane = (hasThread: boolean): Lane => ({
  jobs: new FileJobs({ hasThread }),
  database: new SortDatabase(),
});

/** Further lanes join after this time, so that a light load doesn't pay for their memory. */
const joinAfterMs = 2000;

/**
 * Works on each item, one at a time in each lane. Settles when all lanes have ended.
 * @param hasRoom whether memory and disk allow work in a further lane
 */
export async function inLanes<T, L>(
  items: Iterator<T> | AsyncIterator<T>,
  { lanes, hasRoom }: { readonly lanes: readonly L[]; readonly hasRoom: () => boolean },
  work: (item: T, lane: L) => Promise<void>,
): Promise<void> {
  async function drain(lane: L, mayContinue: () => boolean): Promise<void> {
    while (mayContinue()) {
      const next = await items.next();
      if (next.done) return;
      await work(next.value, lane);
    }
  }
  const first = drain(lanes[0]!, () => true);
  const others = lanes.slice(1).map((lane) => orAfter(first, joinAfterMs).then(() => drain(lane, hasRoom)));
  for (const result of await Promise.allSettled([first, ...others]))
    if (result.status === 'rejected') throw result.reason;
}
