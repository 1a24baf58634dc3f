// Notices when requests may have waited for seconds in the kernel, where their clients may have given up and retried.
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { everyTick } from './ticks.ts';

/** A wait counts as long after this time, which is half of the OpenTelemetry Collector's default timeout. */
const lateMs = 2500;
/** How long a process may need to read the requests that have queued up in its sockets. */
const catchUpMs = 15_000;
const accepted = 'net.server.socket';

/**
 * Requests wait while the process is frozen. They also wait while it is overloaded, because Node.js accepts only one
 * connection in each iteration of the event loop.
 */
export class Backlog {
  #tickMs = performance.now();
  #wokeMs = -Infinity;
  /** The last time at which connections had been queued for longer than `lateMs`. */
  #queuedMs = -Infinity;
  /** Since when each iteration has accepted a connection. */
  #acceptingSinceMs: number | undefined;
  #hasAccepted = false;
  readonly #ticks = everyTick(1000, () => {
    this.wokeMs();
    this.#tickMs = performance.now();
  });

  constructor() {
    subscribe(accepted, this.#onAccepted);
  }

  /** When the process last woke up after it was frozen, by `performance.now`. */
  wokeMs(): number {
    const nowMs = performance.now();
    if (nowMs - this.#tickMs > lateMs) this.#wokeMs = nowMs;
    return this.#wokeMs;
  }

  /** Whether a request that is read now may have waited for longer than `lateMs`. */
  get isBehind(): boolean {
    return performance.now() - Math.max(this.wokeMs(), this.#queuedMs) < catchUpMs;
  }

  close(): void {
    this.#ticks.close();
    unsubscribe(accepted, this.#onAccepted);
  }

  readonly #onAccepted = (): void => {
    const nowMs = performance.now();
    this.#hasAccepted = true;
    if (this.#acceptingSinceMs === undefined) {
      this.#acceptingSinceMs = nowMs;
      setImmediate(this.#endIteration);
    } else if (nowMs - this.#acceptingSinceMs > lateMs) this.#queuedMs = nowMs;
  };

  readonly #endIteration = (): void => {
    if (this.#hasAccepted) setImmediate(this.#endIteration);
    else this.#acceptingSinceMs = undefined;
    this.#hasAccepted = false;
  };
}

/**
 * Whether a client had left before its request was read. Node.js reports a closed connection one iteration of the event
 * loop after its last request.
 * @param left resolves when the client has closed the connection
 */
export const hasLeftBefore = (left: Promise<unknown>): Promise<boolean> =>
  Promise.race([left.then(() => true), nextIteration().then(() => nextIteration(false))]);
