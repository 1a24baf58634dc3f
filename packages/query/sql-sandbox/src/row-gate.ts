/**
 * Counts free slots, and tells whether rows are still needed. Shared by the thread that fills the slots and the thread
 * that communicates with the querier.
 */
export class RowGate {
  readonly #words: Int32Array<SharedArrayBuffer>;

  /** Create it with a number of free slots, and on the other thread from `shared`. */
  constructor(source: number | SharedArrayBuffer) {
    this.#words = new Int32Array(typeof source === 'number' ? new SharedArrayBuffer(8) : source);
    if (typeof source === 'number') this.#words[0] = source;
  }

  get shared(): SharedArrayBuffer {
    return this.#words.buffer;
  }

  get isClosed(): boolean {
    return Atomics.load(this.#words, 1) !== 0;
  }

  /**
   * Takes a free slot. Blocks the whole thread until there is one. Returns false if the gate is closed. Only one thread
   * may call this.
   */
  enter(): boolean {
    while (!this.isClosed) {
      if (Atomics.load(this.#words, 0) > 0) {
        Atomics.sub(this.#words, 0, 1);
        return true;
      }
      Atomics.wait(this.#words, 0, 0);
    }
    return false;
  }

  /** Releases a slot. */
  open(): void {
    Atomics.add(this.#words, 0, 1);
    Atomics.notify(this.#words, 0);
  }

  /** Declares that no more rows are needed. */
  close(): void {
    Atomics.store(this.#words, 1, 1);
    // Counts as a free slot too, so that a thread that is about to wait doesn't block.
    this.open();
  }
}
