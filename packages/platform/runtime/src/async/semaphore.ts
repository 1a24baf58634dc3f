import pLimit, { type LimitFunction } from 'p-limit';

export interface SemaphoreOptions {
  /** How many tasks run at the same time. Default 1. */
  readonly atOnce?: number;
  /** Limits how many tasks may wait. Further ones are rejected with the error. Default: no limit. */
  readonly queue?: { readonly max: number; readonly error: () => Error };
}

/** A semaphore: runs tasks in the order of their arrival, a limited number at a time. */
export class Semaphore {
  readonly #limit: LimitFunction;
  readonly #queue: SemaphoreOptions['queue'];

  constructor({ atOnce = 1, queue }: SemaphoreOptions = {}) {
    this.#limit = pLimit(atOnce);
    this.#queue = queue;
  }

  run<T>(task: () => Promise<T>): Promise<T> {
    const { activeCount, pendingCount, concurrency } = this.#limit;
    if (this.#queue && activeCount + pendingCount >= concurrency + this.#queue.max)
      return Promise.reject(this.#queue.error());
    return this.#limit(task);
  }
}
