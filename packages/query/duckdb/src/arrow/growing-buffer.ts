import { addressOf, copyBytes } from '../ffi/memory.ts';

/**
 * Collects bytes from C's memory. After `take`, the next bytes go to new memory, or overwrite the same memory if the
 * buffer is `reused`.
 */
export class GrowingBuffer {
  readonly #reused: boolean;
  #buffer: Buffer | undefined;
  #address = 0;
  #capacity = 0;
  length = 0;

  constructor(reused = false) {
    this.#reused = reused;
  }

  /** Appends bytes from an address. */
  appendFrom(address: number, bytes: number): void {
    this.reserve(bytes);
    copyBytes(this.#address + this.length, address, bytes);
    this.length += bytes;
  }

  /** Makes room for more bytes after the current end. */
  reserve(bytes: number): void {
    const needed = this.length + bytes;
    if (needed <= this.#capacity) return;
    const capacity = Math.max(64, needed, Math.min(2 * this.#capacity, needed + (32 << 20)));
    const grown = Buffer.allocUnsafeSlow(capacity);
    const address = addressOf(grown);
    copyBytes(address, this.#address, this.length);
    this.#buffer = grown;
    this.#address = address;
    this.#capacity = capacity;
  }

  /** The whole memory, of which the first `length` bytes are in use. Allows writing in place after `reserve`. */
  get bytes(): Buffer {
    this.reserve(0);
    this.#buffer ??= Buffer.allocUnsafeSlow(0);
    return this.#buffer;
  }

  /**
   * Returns the collected bytes, in memory that starts at offset 0. The memory belongs to the caller, unless the buffer
   * is `reused`.
   */
  take(): Uint8Array<ArrayBuffer> {
    const buffer = this.#buffer;
    const taken =
      buffer === undefined
        ? new Uint8Array(0)
        : new Uint8Array(buffer.buffer as ArrayBuffer, buffer.byteOffset, this.length);
    this.length = 0;
    if (this.#reused) return taken;
    this.#buffer = undefined;
    this.#address = 0;
    this.#capacity = 0;
    return taken;
  }
}
