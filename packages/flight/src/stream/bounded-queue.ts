/**
 * A queue between one writer and one reader. The reader may request several items at once and gets them in order. Once
 * the queue is full, `push` waits until it is half empty. So a slow reader slows the writer, but they don't have to
 * switch for every item. A single item is always accepted, however large it is.
 */
export class BoundedQueue<T> implements AsyncIterable<T>, AsyncIterator<T, undefined> {
  readonly #bytesMax: number;
  readonly #resumeBytes: number;
  readonly #onLeave: () => void;
  readonly #items: { readonly item: T; readonly bytes: number }[] = [];
  #bytes = 0;
  #state: 'open' | 'ended' | 'left' = 'open';
  #failure: { readonly error: unknown } | undefined;
  /** The callbacks of requests that wait for an item, in order. */
  #waiting: (() => void)[] = [];
  #wakeWriter: (() => void) | undefined;

  /** `onLeave` is called once if the reader leaves before the end. */
  constructor(bytesMax: number, onLeave: () => void) {
    this.#bytesMax = bytesMax;
    this.#resumeBytes = bytesMax / 2;
    this.#onLeave = onLeave;
  }

  get full(): boolean {
    return this.#bytes > this.#bytesMax;
  }

  /**
   * Adds an item. Returns true if there is room for more, a promise if the writer should wait, and false if the reader
   * has left.
   */
  push(item: T, bytes: number): boolean | Promise<boolean> {
    if (this.#state !== 'open') return false;
    this.#items.push({ item, bytes });
    this.#bytes += bytes;
    this.#wake('reader');
    return this.full ? this.#room() : true;
  }

  async #room(): Promise<boolean> {
    while (this.#bytes > this.#resumeBytes && this.#state === 'open') {
      await new Promise<void>((resolve) => {
        this.#wakeWriter = resolve;
      });
    }
    return this.#state === 'open';
  }

  /** Ends the queue after its remaining items. */
  end(): void {
    if (this.#state === 'open') this.#state = 'ended';
    this.#wake('reader');
  }

  /** Fails the queue after its remaining items. */
  fail(error: unknown): void {
    if (this.#state === 'open') this.#failure = { error };
    this.end();
  }

  /** Fails the queue at once and drops its items. Does nothing if the queue has already ended. */
  abort(error: unknown): void {
    if (this.#state !== 'open') return;
    this.#clear();
    this.#failure = { error };
    this.#state = 'ended';
    this.#wake('reader');
    this.#wake('writer');
  }

  next(): Promise<IteratorResult<T, undefined>> {
    const item = this.#waiting.length === 0 ? this.#take() : undefined;
    return item ? Promise.resolve(item) : this.#nextLater();
  }

  async #nextLater(): Promise<IteratorResult<T, undefined>> {
    for (;;) {
      await new Promise<void>((resolve) => {
        this.#waiting.push(resolve);
      });
      const item = this.#take();
      if (item) return item;
    }
  }

  /** The next item, the end or the error; undefined if the reader has to wait. */
  #take(): IteratorResult<T, undefined> | Promise<never> | undefined {
    const head = this.#items.shift();
    if (head) {
      this.#bytes -= head.bytes;
      if (this.#bytes <= this.#resumeBytes) this.#wake('writer');
      return { done: false, value: head.item };
    }
    if (this.#failure) {
      const { error } = this.#failure;
      this.#failure = undefined;
      this.#state = 'left';
      return Promise.reject(error);
    }
    return this.#state === 'open' ? undefined : { done: true, value: undefined };
  }

  async return(): Promise<IteratorResult<T, undefined>> {
    this.leave();
    return { done: true, value: undefined };
  }

  /** Called when the reader leaves. */
  leave(): void {
    if (this.#state === 'left') return;
    const before = this.#state;
    this.#clear();
    this.#failure = undefined;
    this.#state = 'left';
    this.#wake('reader');
    this.#wake('writer');
    if (before === 'open') this.#onLeave();
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  #clear(): void {
    this.#items.length = 0;
    this.#bytes = 0;
  }

  #wake(who: 'reader' | 'writer'): void {
    if (who === 'reader') {
      const waiting = this.#waiting;
      this.#waiting = [];
      for (const wake of waiting) wake();
    } else {
      const wake = this.#wakeWriter;
      this.#wakeWriter = undefined;
      wake?.();
    }
  }
}

/** A stream whose first read throws the error. */
export function failedStream<T>(error: unknown): AsyncIterable<T> {
  const queue = new BoundedQueue<T>(0, () => {});
  queue.fail(error);
  return queue;
}
