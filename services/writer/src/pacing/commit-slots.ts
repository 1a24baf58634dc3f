/** The right to commit now. */
export interface Slot {
  /** Lets another table commit while this one waits for its next attempt. */
  pause(wait: () => Promise<void>): Promise<void>;
  release(): void;
}

interface Waiter {
  /** When the oldest waiting row arrived, by `performance.now()`. Called when a slot becomes free. */
  readonly since: () => number;
  readonly isRetry: boolean;
  readonly start: () => void;
}

export interface CommitSlotsOptions {
  /** How many commits run at the same time. */
  readonly slots: number;
  /** After this time, a commit continues without its slot, so that a table that hangs doesn't delay others. */
  readonly slotMsMax: number;
}

/**
 * Lets several tables commit at the same time. The one with the oldest rows is first. Tables that have failed get at
 * most half of the slots.
 */
export class CommitSlots {
  readonly #options: CommitSlotsOptions;
  readonly #waiting = new Set<Waiter>();
  #held = 0;
  #retries = 0;

  constructor(options: CommitSlotsOptions) {
    this.#options = options;
  }

  /** Waits for a slot. */
  async take(since: () => number): Promise<Slot> {
    let release = await this.#take(since, false);
    return {
      release: () => release(),
      pause: async (wait) => {
        release();
        await wait();
        release = await this.#take(since, true);
      },
    };
  }

  async #take(since: () => number, isRetry: boolean): Promise<() => void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#waiting.add({ since, isRetry, start: resolve });
    this.#startNext();
    await promise;
    let isHeld = true;
    const release = () => {
      clearTimeout(timer);
      if (!isHeld) return;
      isHeld = false;
      this.#held--;
      if (isRetry) this.#retries--;
      this.#startNext();
    };
    const timer = setTimeout(release, this.#options.slotMsMax).unref();
    return release;
  }

  #startNext(): void {
    while (this.#held < this.#options.slots) {
      const next = this.#oldest();
      if (!next) return;
      this.#waiting.delete(next);
      this.#held++;
      if (next.isRetry) this.#retries++;
      next.start();
    }
  }

  #oldest(): Waiter | undefined {
    const mayRetry = this.#retries < Math.ceil(this.#options.slots / 2);
    let oldest: Waiter | undefined;
    let oldestSince = Number.POSITIVE_INFINITY;
    for (const waiter of this.#waiting) {
      if (waiter.isRetry && !mayRetry) continue;
      const since = waiter.since();
      if (oldest && since >= oldestSince) continue;
      oldest = waiter;
      oldestSince = since;
    }
    return oldest;
  }
}
