// A cluster has hundreds of Collectors, each of which sends a small request now and then. Served one by one, each request
// finds the CPU's caches cold and gets an fsync of its own. So they wait for each other briefly, and are served in bursts.
import { setTimeout as sleep } from 'node:timers/promises';
import { Cache } from '@signaldb/runtime/cache';

const waitMs = 40;
/** A connection that was answered more recently doesn't wait. So no client spends over a fifth of its time waiting. */
const idleMsMin = 4 * waitMs;
/** A larger request doesn't wait, because its rows cost far more than its fsync. */
const bytesMax = 64 << 10;
/** With fewer requests a second from idle connections, too few would share a burst. */
const requestsMin = 50;
const connectionsMax = 10_000;

export class Bursts {
  readonly #now: () => number;
  /** When each connection was last answered, by its address and port. */
  readonly #answeredMs = new Cache<number>({ entriesMax: connectionsMax });
  #second = 0;
  #requests = 0;
  #requestsBefore = 0;
  #next: Promise<void> | undefined;

  constructor(now: () => number = () => performance.now()) {
    this.#now = now;
  }

  /** Serves a request of a connection, at once or with the next burst. */
  async serve<T>(peer: string, bytes: number, work: () => Promise<T>): Promise<T> {
    const nowMs = this.#now();
    const isIdle = nowMs - (this.#answeredMs.get(peer) ?? nowMs) >= idleMsMin;
    if (isIdle && bytes <= bytesMax && this.#count(nowMs) >= requestsMin) {
      this.#next ??= sleep(waitMs).then(() => (this.#next = undefined));
      await this.#next;
    }
    try {
      return await work();
    } finally {
      this.#answeredMs.set(peer, this.#now());
    }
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
