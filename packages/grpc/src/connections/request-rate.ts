import type { Duplex } from 'node:stream';
import { startReading, stopReading } from './keep-reading.ts';
import { queueRead } from './request-queue.ts';

/** The shortest time for which a connection isn't read. */
const pauseMsMin = 100;

/**
 * Limits how many requests an unknown client may begin per second on an HTTP/2 connection. Beyond the limit, the
 * connection isn't read for a while. Closing it instead would only make the client connect again.
 *
 * HTTP/2's limit of concurrent requests doesn't help against clients that cancel each request at once.
 */
export class RequestRate {
  readonly #socket: Duplex;
  readonly #perSecondMax: number;
  /** By how many requests the client was ahead of the rate at the time `#countedAtMs`. */
  #ahead = 0;
  #countedAtMs = 0;
  /** How many requests have begun in this iteration of the event loop. */
  #begun = 0;
  /** Whether reading was stopped in this iteration. */
  #isStopped = false;
  #pause: NodeJS.Timeout | undefined;

  /** @param socket the socket of the HTTP/2 session */
  constructor(socket: Duplex, perSecondMax: number) {
    this.#socket = socket;
    this.#perSecondMax = perSecondMax;
  }

  /** Counts a request that has begun. Returns how many have begun in this iteration of the event loop. */
  count(): number {
    if (this.#begun++ === 0) this.#beginIteration();
    this.#ahead++;
    if (this.#ahead > this.#perSecondMax && !this.#isStopped) {
      this.#isStopped = true;
      stopReading(this.#socket);
      this.#pause ??= setTimeout(() => this.#endPause(), pauseMsMin).unref();
    }
    return this.#begun;
  }

  #beginIteration(): void {
    setImmediate(() => {
      this.#begun = 0;
      this.#isStopped = false;
    });
    this.#ahead = this.#aheadNow();
    this.#countedAtMs = performance.now();
  }

  #aheadNow(): number {
    return Math.max(0, this.#ahead - ((performance.now() - this.#countedAtMs) / 1000) * this.#perSecondMax);
  }

  #endPause(): void {
    // Hundreds of requests may have arrived in one piece.
    const leftMs = (this.#aheadNow() / this.#perSecondMax - 1) * 1000;
    if (leftMs > 0) this.#pause = setTimeout(() => this.#endPause(), leftMs).unref();
    else queueRead(() => this.lift());
  }

  /** Continues to read. */
  lift(): void {
    clearTimeout(this.#pause);
    this.#pause = undefined;
    startReading(this.#socket);
  }
}
