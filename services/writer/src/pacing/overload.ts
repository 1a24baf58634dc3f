import { availableParallelism } from 'node:os';
import { measureCoreWaits, type ThreadPeriod } from '@signaldb/runtime/scheduler';

/** An overload has ended when no acceptor has reported it for this long. */
const quietMs = 10_000;
/** After this long, an overload counts as the usual load. Compaction then resumes, because queries need it. */
const postponedMsMax = 600_000;
/** Cores are short if the thread has waited for one for this share of its working time. */
const waitShareMin = 1 / 4;
/** In a storm, the main thread, the encoder and queries each want a core. */
const stormCores = 3;

/**
 * Knows whether acceptors are rejecting requests for lack of time, while cores are short. Work that can wait then leaves
 * the cores to them. On a spare core it goes on, because it makes the queries of a flood cheaper.
 */
export class Overload {
  readonly #now: () => number;
  readonly #measure: () => ThreadPeriod;
  readonly #hasSpareCore: boolean;
  /** The thread's wait for a core minus the tolerated wait, as a decaying sum. If it is positive, cores are short. */
  #excessMs = 0;
  #reportedMs = Number.NEGATIVE_INFINITY;
  /** Calm time pays this back, so a series of storms can't postpone work for ever. */
  #postponedMs = 0;

  constructor(
    now: () => number = () => performance.now(),
    measure: () => ThreadPeriod = measureCoreWaits(),
    cores: number = availableParallelism(),
  ) {
    this.#now = now;
    this.#measure = measure;
    this.#hasSpareCore = cores > stormCores;
  }

  get postponesWork(): boolean {
    return this.#now() - this.#reportedMs < quietMs && this.#postponedMs < postponedMsMax;
  }

  report(): void {
    const { ms, busyMs, waitedMs } = this.#measure();
    const kept = Math.exp(-ms / quietMs);
    this.#excessMs = kept * (this.#excessMs + waitedMs - waitShareMin * busyMs);
    if (this.#hasSpareCore && this.#excessMs <= 0) return;
    const gapMs = this.#now() - this.#reportedMs;
    const overloadedMs = Math.min(gapMs, quietMs);
    const calmMs = gapMs - overloadedMs;
    this.#postponedMs = Math.max(0, Math.min(this.#postponedMs + overloadedMs, postponedMsMax) - calmMs);
    this.#reportedMs = this.#now();
  }
}
