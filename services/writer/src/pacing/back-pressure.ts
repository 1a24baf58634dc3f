/**
 * Counts the rows that wait for the encoder. A writer whose memory is full stops all streams, and so all queries, until
 * a hot file is done. So it asks its acceptors earlier to hold back bulk writes.
 */
export class BackPressure {
  readonly #bytesMax: number;
  readonly #listeners = new Set<(isActive: boolean) => void>();
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get isActive(): boolean {
    return this.#bytes > this.#bytesMax;
  }

  /** Reports it if it is active, and each change until the result is disposed. */
  watch(listener: (isActive: boolean) => void): Disposable {
    this.#listeners.add(listener);
    if (this.isActive) listener(true);
    return { [Symbol.dispose]: () => void this.#listeners.delete(listener) };
  }

  /** @param bytes negative for rows that are done */
  add(bytes: number): void {
    const wasActive = this.isActive;
    this.#bytes += bytes;
    if (this.isActive !== wasActive) for (const listener of this.#listeners) listener(!wasActive);
  }
}
