/** Picks requests in proportion to their size, so that few have to be read to know whose bytes arrive. */
export class ByteSampler {
  /** In steps. The distances vary, because senders often follow a pattern. */
  #untilNext = 1;

  /** Picks a request about every `stepBytes`. Returns the bytes that this one stands for, or 0. */
  weigh(bytes: number, stepBytes: number): number {
    if (bytes >= stepBytes / 2) return bytes;
    this.#untilNext -= bytes / stepBytes;
    if (this.#untilNext > 0) return 0;
    this.#untilNext += 0.5 + Math.random();
    return stepBytes;
  }
}
