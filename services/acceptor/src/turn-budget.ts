import { writePriority } from '@signaldb/runtime/async';

const catchUpMsMax = 30;

/**
 * Limits the time that decoding requests takes in each turn of the event loop. The work consists of short parts. After
 * other tasks have kept it waiting, it may take as long as they did, so that it gets about half of a busy thread.
 */
export class TurnBudget {
  readonly #msMax: number;
  /**
   * By tenant: the next part of each piece of work, in the order of the calls. A part returns whether its piece is done.
   * The first tenant has its turn.
   */
  readonly #waiting = new Map<string, (() => boolean)[]>();

  #waitsSinceMs = 0;

  constructor(msMax: number) {
    this.#msMax = msMax;
  }

  /**
   * Does a piece of work after the tenant's earlier ones. Tenants take turns with whole pieces. `finish` is called
   * together with the last part, and its result is returned.
   */
  run<Done, Result>(parts: Generator<void, Done>, finish: (done: Done) => Result, tenant = ''): Promise<Result> {
    return new Promise((resolve, reject) => {
      if (this.#waiting.size === 0) {
        writePriority.beginBacklog();
        this.#waitForTurn();
      }
      const pieces = this.#waiting.get(tenant) ?? [];
      this.#waiting.set(tenant, pieces);
      pieces.push(() => {
        try {
          const { done, value } = parts.next();
          if (done) resolve(finish(value));
          return done === true;
        } catch (error) {
          reject(error);
          return true;
        }
      });
    });
  }

  #waitForTurn(): void {
    this.#waitsSinceMs = performance.now();
    setImmediate(this.#work);
  }

  readonly #work = (): void => {
    const nowMs = performance.now();
    const ends = nowMs + Math.max(this.#msMax, Math.min(nowMs - this.#waitsSinceMs, catchUpMsMax));
    do {
      const [tenant, pieces] = this.#waiting.entries().next().value!;
      if (!pieces[0]!()) continue;
      pieces.shift();
      this.#waiting.delete(tenant);
      if (pieces.length > 0) this.#waiting.set(tenant, pieces);
    } while (this.#waiting.size > 0 && performance.now() < ends);
    if (this.#waiting.size > 0) this.#waitForTurn();
    else writePriority.endBacklog();
  };
}
