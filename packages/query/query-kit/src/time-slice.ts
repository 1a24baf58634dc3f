import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { isMainThread } from 'node:worker_threads';

/**
 * How long a query works before other tasks get a turn. During ingest, each pause takes tens of milliseconds, so most
 * searches should need none.
 */
const workMsMax = 20;
/** A query that has worked for this long leaves a quarter of the time to other tasks, if they need it. */
const longMs = 300;
const pauseMsPerWorkMs = 1 / 3;
/** The longest pause, however long the work before it was. */
const pauseMsMax = 100;
/** Other tasks that use less of the time than this have enough. */
const busyShareMin = 0.3;
/** A turn of the event loop in which nothing happens is shorter than this. */
const emptyTurnMs = 0.2;

/** The pause that all long queries of this thread share, so that they don't use each other's. */
let sharedPause: Promise<void> | undefined;
/** The length of all such pauses so far. It doesn't count as work. */
let sharedPausesMs = 0;

/** Resolves when this thread has had an idle moment, or after `msMax`. */
export async function untilIdle(msMax: number): Promise<void> {
  const beganMs = performance.now();
  let share: number;
  do {
    const before = performance.eventLoopUtilization();
    await sleep(2);
    share = performance.eventLoopUtilization(before).utilization;
  } while (share > busyShareMin && performance.now() - beganMs < msMax);
}

/**
 * Pauses long queries until the event loop is idle. Receiving a request takes many turns of the loop, so ingest would
 * nearly stop if queries yielded only one turn after each time slice.
 */
async function whileOthersWork(msMax: number): Promise<void> {
  const beganMs = performance.now();
  await untilIdle(msMax);
  sharedPause = undefined;
  sharedPausesMs += performance.now() - beganMs;
}

const workClockMs = (): number => performance.now() - sharedPausesMs;

/** Pauses a query from time to time, so that other tasks get a turn. Reading columns that are in memory never waits by itself. */
export class TimeSlice {
  readonly #signal: AbortSignal | undefined;
  #pausedAt = workClockMs();
  #workedMs = 0;

  constructor(signal: AbortSignal | undefined) {
    this.#signal = signal;
  }

  /** Pauses if the query has worked for long. Rejects if it was cancelled meanwhile. */
  async pause(): Promise<void> {
    const nowMs = performance.now();
    const sliceMs = nowMs - sharedPausesMs - this.#pausedAt;
    if (sliceMs < workMsMax) return;
    this.#workedMs += sliceMs;
    await setImmediate();
    // Other threads have only queries to do.
    if (isMainThread && this.#workedMs > longMs) {
      if (performance.now() - nowMs > emptyTurnMs)
        sharedPause ??= whileOthersWork(Math.min(sliceMs * pauseMsPerWorkMs, pauseMsMax));
      await sharedPause;
    }
    this.#signal?.throwIfAborted();
    this.#pausedAt = workClockMs();
  }
}
