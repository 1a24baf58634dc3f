/**
 * Lets callers wait until something changes. After each wake-up, they check themselves whether it is the change that
 * they need.
 */
export class WakeUp {
  #next = Promise.withResolvers<void>();

  /**
   * Resolves at the next `wake`. To miss no change, get this promise before checking the state, or synchronously after
   * it.
   */
  get next(): Promise<void> {
    return this.#next.promise;
  }

  /** Waits until a condition holds after a `wake`, or until the signal aborts. */
  async until(isDone: () => boolean, signal: AbortSignal): Promise<void> {
    const stop = () => this.wake();
    signal.addEventListener('abort', stop, { once: true });
    while (!isDone() && !signal.aborted) await this.next;
    signal.removeEventListener('abort', stop);
  }

  wake(): void {
    const { resolve } = this.#next;
    this.#next = Promise.withResolvers();
    resolve();
  }
}
