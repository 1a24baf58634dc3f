import { threadCpuMs } from '@signaldb/query-kit/patterns';
import { orAfter } from '@signaldb/runtime/async';

const checkMs = 10;

/**
 * The CPU time that a query still needs: what is left of its engine's estimate, or as much again as it has overrun it.
 * The clock is the main thread's. So waiting for I/O doesn't count, and the work of other queries and of ingest does.
 */
export class CpuForecast {
  readonly #cpuMs: () => number;
  /** When the announced work will be done. */
  #plannedEndMs: number;
  /** What the clock shows beyond this is an overrun. Work that each thread would repeat is no reason to move. */
  #allowedEndMs: number;

  constructor(cpuMs = threadCpuMs) {
    this.#cpuMs = cpuMs;
    this.#plannedEndMs = cpuMs();
    this.#allowedEndMs = this.#plannedEndMs;
  }

  get remainingMs(): number {
    const nowMs = this.#cpuMs();
    return this.#allowedEndMs === Infinity ? 0 : Math.max(0, this.#plannedEndMs - nowMs, nowMs - this.#allowedEndMs);
  }

  /** See `QueryRun.onPlanned`. */
  announce(cpuMs: number, undividedMs = 0): void {
    this.#plannedEndMs = Math.max(this.#plannedEndMs, this.#cpuMs()) + cpuMs;
    this.#allowedEndMs += cpuMs + undividedMs;
  }

  /** The result of `work`, or undefined if the forecast exceeds `ms` first. */
  async untilAbove<T>(ms: number, work: Promise<T>): Promise<T | undefined> {
    let result: T | undefined;
    while (result === undefined && this.remainingMs <= ms) result = await orAfter(work, checkMs);
    return result ?? Promise.race([work, undefined]);
  }
}
