import { setImmediate } from 'node:timers/promises';

/**
 * How long a query works before other tasks get a turn. During ingest, each pause takes tens of milliseconds, so most
 * searches should need none.
 */
const workMsMax = 20;

/** Pauses a query from time to time, so that other tasks get a turn. Reading columns that are in memory never waits by itself. */
export class TimeSlice {
  readonly #signal: AbortSignal | undefined;
  #pausedAt = performance.now();

  constructor(signal: AbortSignal | undefined) {
    this.#signal = signal;
  }

  /** Pauses if the query has worked for long. Rejects if it was cancelled meanwhile. */
  async pause(): Promise<void> {
    if (performance.now() - this.#pausedAt < workMsMax) return;
    await setImmediate();
    this.#signal?.throwIfAborted();
    this.#pausedAt = performance.now();
  }
}
