/** Larger arrays aren't kept for reuse. */
const keptMax = 1 << 20;

/**
 * An array of integers that are only needed until the next page is read, so that all pages can share it. Everything is
 * decoded to this type of array, because V8 compiles loops for several types to code that is several times slower.
 */
export class ScratchInts {
  #ints = new Int32Array(0);

  /** Returns an array of `length` numbers with any content. Its buffer has room for one more. */
  take(length: number): Int32Array {
    if (length >= keptMax) return new Int32Array(length + 1).subarray(0, length);
    if (length >= this.#ints.length) this.#ints = new Int32Array(Math.min(keptMax, Math.max(4096, length * 2)) + 1);
    return this.#ints.subarray(0, length);
  }
}
