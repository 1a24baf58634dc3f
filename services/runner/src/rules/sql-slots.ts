// Keeps slow SQL rules from delaying fast ones. DuckDB can't pause a statement, as a querier pauses the other languages.
// So a statement that outlasts its second moves to a slow slot. If none is free, it is cancelled and waits for one.
import { addAbortListener } from 'node:events';
import type { Clock } from './clock.ts';

/** Slots that the waiting groups get in turn. */
class Level {
  readonly #waiting = new Map<string, Set<() => void>>();
  #free: number;

  constructor(slots: number) {
    this.#free = slots;
  }

  tryEnter(): boolean {
    if (this.#free === 0) return false;
    this.#free--;
    return true;
  }

  async enter(group: string, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    if (this.tryEnter()) return;
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const line = this.#waiting.getOrInsert(group, new Set()).add(resolve);
    using _ = addAbortListener(signal, () => line.delete(resolve) && reject(signal.reason));
    await promise;
  }

  leave(): void {
    for (const [group, line] of this.#waiting) {
      const [next] = line;
      this.#waiting.delete(group);
      if (!next) continue;
      line.delete(next);
      if (line.size > 0) this.#waiting.set(group, line);
      next();
      return;
    }
    this.#free++;
  }
}

const fastMsMax = 1000;

/** The slots of one owner's SQL rules. */
export class SqlSlots {
  readonly #clock: Clock;
  readonly #fast: Level;
  readonly #slow: Level;

  constructor(slots: number, clock: Clock) {
    this.#clock = clock;
    this.#fast = new Level(slots);
    this.#slow = new Level(slots);
  }

  /** Runs a statement once or twice. It has to end when its signal aborts. */
  async run<T>(group: string, signal: AbortSignal, query: (signal: AbortSignal) => Promise<T>): Promise<T> {
    let level = this.#fast;
    await level.enter(group, signal);
    const preemption = new AbortController();
    const cancelTimer = this.#clock.after(fastMsMax, () => {
      if (!this.#slow.tryEnter()) return preemption.abort();
      level.leave();
      level = this.#slow;
    });
    try {
      return await query(AbortSignal.any([signal, preemption.signal]));
    } catch (error) {
      if (!preemption.signal.aborted) throw error;
    } finally {
      cancelTimer();
      level.leave();
    }
    await this.#slow.enter(group, signal);
    return query(signal).finally(() => this.#slow.leave());
  }
}
