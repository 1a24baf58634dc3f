// A cluster has hundreds of Collectors, each of which sends a small request now and then. Served one by one, each request
// finds the CPU's caches cold and gets an fsync of its own. So they wait for each other briefly, and are served in bursts.
import { Cache } from '@signaldb/runtime/cache';

/** A request waits at most this share of its connection's idle time. So no client spends over a fifth of its time waiting. */
const idleShareMax = 0.25;
const waitMsMax = 100;
/** A request that may wait less than this is served at once. */
const waitMsMin = 40;
/** A larger request doesn't wait, because its rows cost far more than its fsync. */
const bytesMax = 64 << 10;
/** With fewer requests a second from idle connections, too few would share a burst. */
const requestsMin = 50;
/** A burst with this many requests begins at once. Further ones would save little, and delay the others. */
const burstRequestsMax = 32;
const connectionsMax = 10_000;

/** The requests that wait. They are served when the first of them is due. */
interface Burst extends PromiseWithResolvers<void> {
  requests: number;
  dueMs: number;
  timer?: NodeJS.Timeout;
}

export class Bursts {
  readonly #now: () => number;
  /** When each connection was last answered, by its address and port. */
  readonly #answeredMs = new Cache<number>({ entriesMax: connectionsMax });
  #second = 0;
  #requests = 0;
  #requestsBefore = 0;
  #next: Burst | undefined;

  constructor(now: () => number = () => performance.now()) {
    this.#now = now;
  }

  /** Serves a request of a connection, at once or with the next burst. */
  async serve<T>(peer: string, bytes: number, work: () => Promise<T>): Promise<T> {
    const nowMs = this.#now();
    const waitMs = Math.min(waitMsMax, idleShareMax * (nowMs - (this.#answeredMs.get(peer) ?? nowMs)));
    if (waitMs >= waitMsMin && bytes <= bytesMax && this.#count(nowMs) >= requestsMin) await this.#join(nowMs, waitMs);
    try {
      return await work();
    } finally {
      this.#answeredMs.set(peer, this.#now());
    }
  }

  /** Resolves with the next burst, which begins within `waitMs`. */
  #join(nowMs: number, waitMs: number): Promise<void> {
    this.#next ??= { ...Promise.withResolvers<void>(), requests: 0, dueMs: Number.POSITIVE_INFINITY };
    const burst = this.#next;
    if (++burst.requests === burstRequestsMax) this.#begin(burst);
    else if (nowMs + waitMs < burst.dueMs) {
      clearTimeout(burst.timer);
      burst.dueMs = nowMs + waitMs;
      burst.timer = setTimeout(() => this.#begin(burst), Math.floor(waitMs));
    }
    return burst.promise;
  }

  #begin(burst: Burst): void {
    clearTimeout(burst.timer);
    this.#next = undefined;
    burst.resolve();
  }

  /** Counts a request, and returns the number of those in the previous second. */
  #count(nowMs: number): number {
    const second = Math.floor(nowMs / 1000);
    if (second !== this.#second) {
      this.#requestsBefore = second === this.#second + 1 ? this.#requests : 0;
      [this.#second, this.#requests] = [second, 0];
    }
    this.#requests++;
    return this.#requestsBefore;
  }
}
