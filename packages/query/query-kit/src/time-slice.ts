// Shares a thread between queries and everything else. A write takes several turns of the event loop, so it would be
// slow if each query had a time slice in each turn. Paused queries therefore continue one at a time.
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { isMainThread } from 'node:worker_threads';
import { writePriority } from '@signaldb/runtime/async';

/** How long a query works before its first pause, which most searches shouldn't need, and before the later ones. */
const [firstSliceMs, laterSliceMs] = [20, 10];
/** A query that has worked for this long also waits for tasks that pause briefly, such as for a socket or the disk. */
const longMs = 300;
/** A longer slice counts as this long, because the query has probably waited for data. */
const sliceMsMax = 50;
/** A query lets others pass that have worked less. That delays it by at most this share of its work, up to a limit. */
const [delayPerWorkMs, delayMsMax] = [0.2, 200];
/** Other tasks that use less of the time than this have enough. */
const busyShareMin = 0.3;
/** A turn of the event loop in which nothing happens is shorter than this. */
const emptyTurnMs = 0.2;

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

interface Paused {
  /** The query with the earliest time continues first. */
  readonly dueMs: number;
  readonly sliceMs: number;
  readonly isLong: boolean;
  resume(): void;
}

/** Sorted by `dueMs`. */
const paused: Paused[] = [];
let isResuming = false;

/** Lets the event loop turn until it has nothing else to do, or has had as much time as a slice. */
async function whileOthersWork({ sliceMs, isLong }: Paused): Promise<void> {
  const endMs = performance.now() + Math.min(sliceMs, firstSliceMs);
  for (;;) {
    const beganMs = performance.now();
    await setImmediate();
    const nowMs = performance.now();
    if (nowMs - beganMs <= emptyTurnMs || nowMs >= endMs) return;
    if (isLong) return untilIdle(endMs - nowMs);
  }
}

async function resumeAll(): Promise<void> {
  isResuming = true;
  // The slice of the query that has continued last runs within this turn.
  for (await setImmediate(); paused.length > 0; await setImmediate()) {
    // Other threads have only queries to do.
    if (isMainThread) await whileOthersWork(paused[0]!);
    await writePriority.afterBacklog();
    paused.shift()!.resume();
  }
  isResuming = false;
}

/** Pauses a query from time to time, so that other tasks get a turn. Reading columns that are in memory never waits by itself. */
export class TimeSlice {
  readonly #signal: AbortSignal | undefined;
  #resumedAtMs = performance.now();
  #workedMs = 0;
  /** All tasks of the query wait for the same pause. */
  #pause: Promise<void> | undefined;

  constructor(signal: AbortSignal | undefined) {
    this.#signal = signal;
  }

  /** Pauses if the query has worked for long. Rejects if it was cancelled meanwhile. */
  async pause(): Promise<void> {
    const sliceMs = performance.now() - this.#resumedAtMs;
    if (sliceMs < (this.#workedMs === 0 ? firstSliceMs : laterSliceMs)) return;
    this.#signal?.throwIfAborted();
    this.#pause ??= this.#wait(Math.min(sliceMs, sliceMsMax));
    await this.#pause;
    this.#signal?.throwIfAborted();
  }

  async #wait(sliceMs: number): Promise<void> {
    this.#workedMs += sliceMs;
    const dueMs = performance.now() + Math.min(delayPerWorkMs * this.#workedMs, delayMsMax);
    const { promise, resolve: resume } = Promise.withResolvers<void>();
    const place = paused.findLastIndex((other) => other.dueMs <= dueMs) + 1;
    paused.splice(place, 0, { dueMs, sliceMs, isLong: this.#workedMs > longMs, resume });
    if (!isResuming) void resumeAll();
    await promise;
    this.#pause = undefined;
    this.#resumedAtMs = performance.now();
  }
}
