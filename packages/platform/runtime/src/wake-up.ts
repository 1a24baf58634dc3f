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

  wake(): void {
    const { resolve } = this.#next;
    this.#next = Promise.withResolvers();
    resolve();
  }
}
