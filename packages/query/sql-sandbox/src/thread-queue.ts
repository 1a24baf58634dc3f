/** The number of threads that are kept for later queries. Others are ended when they have been idle for a while. */
const keptMax = 2;
const idleMs = 10_000;
/** Most queries end within this time, and leave their thread to the next one. */
const startAfterMs = 100;
/** The same if no query waits. A process that has only short queries then keeps a single thread. */
const spareAfterMs = 500;

interface Waiter<T> {
  readonly resolve: (thread: T) => void;
  readonly reject: (reason: unknown) => void;
}

/**
 * Lends threads to queries. Starting one costs as much as a hundred small queries. So a query takes whichever thread is
 * free first, and a further one is started only when none has been idle for a while, one at a time. This happens even if
 * no query waits yet, so that a short query finds a thread beside a slow one.
 */
export class ThreadQueue<T extends { terminate(): unknown }> {
  readonly #start: () => Promise<T>;
  readonly #idle: T[] = [];
  readonly #waiters = new Set<Waiter<T>>();
  #isStarting = false;
  /** When the last idle thread was taken, or the newest one was started. */
  #busySinceMs = 0;
  #timer: NodeJS.Timeout | undefined;

  /** Starts the first thread. @param start resolves when a new thread can run a query */
  constructor(start: () => Promise<T>) {
    this.#start = start;
    void this.#grow();
  }

  /** Rejects with the signal's reason, or if a thread can't be started. */
  async take(signal: AbortSignal): Promise<T> {
    signal.throwIfAborted();
    if (this.#idle.length === 1) this.#growLater(performance.now());
    if (this.#idle.length > 0) return this.#idle.pop()!;
    const waiter = Promise.withResolvers<T>();
    const leave = () => this.#waiters.delete(waiter) && waiter.reject(signal.reason);
    signal.addEventListener('abort', leave);
    this.#waiters.add(waiter);
    if (this.#waiters.size === 1) this.#growLater(this.#busySinceMs);
    return waiter.promise.finally(() => signal.removeEventListener('abort', leave));
  }

  /** Takes a thread back. One that has crashed is simply not given back. */
  give(thread: T): void {
    const waiter = this.#nextWaiter();
    if (waiter) waiter.resolve(thread);
    else this.#keep(thread);
  }

  #keep(thread: T): void {
    clearTimeout(this.#timer);
    if (this.#idle.push(thread) > keptMax) setTimeout(() => this.#trim(), idleMs).unref();
  }

  #nextWaiter(): Waiter<T> | undefined {
    const [waiter] = this.#waiters;
    if (waiter) this.#waiters.delete(waiter);
    return waiter;
  }

  #growLater(busySinceMs: number): void {
    this.#busySinceMs = busySinceMs;
    const dueMs = busySinceMs + (this.#waiters.size > 0 ? startAfterMs : spareAfterMs);
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#isStarting || this.#grow(), Math.max(0, dueMs - performance.now()));
  }

  async #grow(): Promise<void> {
    this.#isStarting = true;
    try {
      this.give(await this.#start());
      if (this.#idle.length === 0) this.#growLater(performance.now());
    } catch (error) {
      this.#nextWaiter()?.reject(error);
      if (this.#waiters.size > 0) this.#growLater(performance.now());
    }
    this.#isStarting = false;
  }

  /** The newest idle thread is used first, so the oldest one wasn't needed. */
  #trim(): void {
    if (this.#idle.length > keptMax) this.#idle.shift()!.terminate();
  }
}
