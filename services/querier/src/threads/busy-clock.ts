import { threadCpuMs } from '@signaldb/query-kit/patterns';
import { orAfter } from '@signaldb/runtime/async';

/** What a thread has spent since it started. */
export interface ThreadTimes {
  readonly cpuMs: number;
  /** The time in which its event loop had nothing to do. */
  readonly idleMs: number;
}

export const checkMs = 20;
const ownTimes = (): ThreadTimes => ({ cpuMs: threadCpuMs(), idleMs: performance.eventLoopUtilization().idle });

/**
 * Measures for how long this thread has been the bottleneck. CPU time advances the clock, whichever task uses it, and
 * idle time turns it back. So it stays near zero while a query waits for the object store, also during ingest.
 */
export class BusyClock {
  readonly #times: () => ThreadTimes;
  readonly #sharers: () => number;
  #last: ThreadTimes;
  #busyMs = 0;

  /** @param sharers the number of tasks among which the time is divided */
  constructor(times: () => ThreadTimes = ownTimes, sharers = (): number => 1) {
    this.#sharers = sharers;
    this.#times = times;
    this.#last = times();
  }

  /** Adds the time since the last reading, and returns the total. */
  readMs(): number {
    const now = this.#times();
    const netMs = now.cpuMs - this.#last.cpuMs - (now.idleMs - this.#last.idleMs);
    this.#busyMs = Math.max(0, this.#busyMs + netMs / this.#sharers());
    this.#last = now;
    return this.#busyMs;
  }

  /** The result of `work`, or undefined if the clock passes `ms` first. */
  async until<T>(ms: number, work: Promise<T>): Promise<T | undefined> {
    let result: T | undefined;
    while (result === undefined && this.readMs() <= ms) result = await orAfter(work, checkMs);
    return result ?? Promise.race([work, undefined]);
  }
}
