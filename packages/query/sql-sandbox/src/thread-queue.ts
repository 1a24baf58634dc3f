/** The number of threads that are kept for later queries. Others are ended when they have been idle for a while. */
const keptMax = 2;
const idleMs = 10_000;
/** Most queries end within this time, and leave their thread to the next one. */
const startAfterMs = 100;

interface Waiter<T> {
  readonly resolve: (thread: T) => void;
  readonly reject: (reason: unknown) => void;
}

/**
 * Lends threads to queries. Starting one costs as much as a hundred small queries. So a query takes whichever thread is
 * free first, and a further one is started only while queries keep waiting, one at a time.
 */
export class ThreadQueue<T extends { terminate(): unknown }> {
  readonly #start: () => Promise<T>;
  readonly #idle: T[] = [];
  readonly #waiters = new Set<Waiter<T>>();
  #isStarting = false;
  #timer: NodeJS.Timeout | undefined;

  /** Starts the first thread. @param start resolves when a new thread can run a query */
  constructor(start: () => Promise<T>) {
    this.#start = start;
    void this.#grow();
  }

  /** Rejects with the signal's reason, or if a thread can't be started. */
  async take(signal: AbortSignal): Promise<T> {
    signal.throwIfAborted();
    if (this.#idle.length > 0) return this.#idle.pop()!;
    const waiter = Promise.withResolvers<T>();
    const leave = () => this.#waiters.delete(waiter) && waiter.reject(signal.reason);
    signal.addEventListener('abort', leave);
    this.#waiters.add(waiter);
    if (this.#waiters.size === 1) this.#growLater();
    return waiter.promise.finally(() => signal.removeEventListener('abort', leave));
  }

  /** Takes a thread back. One that has crashed is simply not given back. */
  give(thread: T): void {
    const waiter = this.#nextWaiter();
    if (waiter) waiter.resolve(thread);
    else if (this.#idle.push(thread) > keptMax) setTimeout(() => this.#trim(), idleMs).unref();
  }

  #nextWaiter(): Waiter<T> | undefined {
    const [waiter] = this.#waiters;
    if (waiter) this.#waiters.delete(waiter);
    return waiter;
  }

  #growLater(): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#waiters.size > 0 && !this.#isStarting && this.#grow(), startAfterMs);
  }

  async #grow(): Promise<void> {
    this.#isStarting = true;
    try {
      this.give(await this.#start());
    } catch (error) {
      this.#nextWaiter()?.reject(error);
    }
    this.#isStarting = false;
    if (this.#waiters.size > 0) this.#growLater();
  }

  /** The newest idle thread is used first, so the oldest one wasn't needed. */
  #trim(): void {
    if (this.#idle.length > keptMax) this.#idle.shift()!.terminate();
  }
}
