/**
 * How many requests of all connections may wait. Each takes some kilobytes. If there are more, the first ones start
 * without waiting for the next iteration.
 */
const waitingMax = 10_000;

/** Starts a request. Returns false if its client has cancelled it meanwhile: then the next one starts. */
export type StartRequest = () => unknown;

/**
 * Starts requests in an order that is fair to all connections. A client that sends hundreds of requests at once then
 * delays its own requests, not those of others:
 *
 * - The first request of a connection in an iteration of the event loop starts at once.
 * - Further ones wait. In each iteration, one of them starts, round-robin by connection.
 */
class RequestQueue {
  /** In the order in which the connections are served. */
  readonly #waiting = new Map<object, Set<StartRequest>>();
  /** The connections that have started a request in this iteration of the event loop. */
  readonly #served = new Set<object>();
  #next: NodeJS.Immediate | undefined;
  /** How many requests wait. */
  #count = 0;

  /**
   * Starts a request now or later. Until then, it takes memory. So `cancelAll` has to be called when its connection is
   * closed.
   * @param connection any object that identifies the connection
   * @returns how many requests of the connection wait
   */
  take(connection: object, start: StartRequest): number {
    this.#next ??= setImmediate(() => this.#beginIteration());
    const waiting = this.#waiting.get(connection) ?? new Set<StartRequest>();
    if (waiting.size === 0 && !this.#served.has(connection)) {
      this.#served.add(connection);
      start();
      return 0;
    }
    this.#waiting.set(connection, waiting.add(start));
    if (++this.#count > waitingMax) this.#startNext();
    return waiting.size;
  }

  /** Starts all waiting requests of a connection. */
  startAll(connection: object): void {
    const waiting = this.#waiting.get(connection) ?? [];
    this.cancelAll(connection);
    for (const start of waiting) start();
  }

  /** Whether requests of a connection wait. */
  isWaiting(connection: object): boolean {
    return this.#waiting.has(connection);
  }

  /** Removes all waiting requests of a connection. */
  cancelAll(connection: object): void {
    this.#count -= this.#waiting.get(connection)?.size ?? 0;
    this.#waiting.delete(connection);
  }

  #beginIteration(): void {
    this.#next = undefined;
    this.#served.clear();
    if (this.#count === 0) return;
    this.#next = setImmediate(() => this.#beginIteration());
    while (this.#count > 0 && !this.#startNext());
  }

  /** Returns false if the request was cancelled. */
  #startNext(): boolean {
    const [first] = this.#waiting;
    const [connection, waiting] = first!;
    const [start] = waiting;
    waiting.delete(start!);
    this.#count--;
    // The other connections come first now.
    this.#waiting.delete(connection);
    if (waiting.size > 0) this.#waiting.set(connection, waiting);
    return start!() !== false;
  }
}

/** All servers of a process share its event loop. */
export const requestQueue = new RequestQueue();

const readQueue = new RequestQueue();
/**
 * Starts to read from an unknown client that has probably sent many requests. Node parses up to 64 KiB in one piece,
 * which takes some milliseconds. So only one such client is read in each iteration of the event loop.
 */
export const queueRead = (start: () => void): void => void readQueue.take(readQueue, start);
