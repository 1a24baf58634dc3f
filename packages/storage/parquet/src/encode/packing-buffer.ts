/** Allocates memory for packed columns. Its content is undefined, except for `zeros`. */
export interface Allocator {
  bytes(n: number): Uint8Array;
  /** All zeros. */
  zeros(n: number): Uint8Array;
  ints(n: number): Int32Array;
}

const bufferOf = ({ buffer, byteOffset, byteLength }: ArrayBufferView): Buffer =>
  Buffer.from(buffer, byteOffset, byteLength);

/**
 * Copies the bytes of `source` into allocated memory. `set`, `copy` and `fill` with a number write shared memory
 * atomically, often byte by byte. Only `fill` with a buffer uses memcpy, which is 15 times faster.
 */
export function copyBytes(source: ArrayBufferView, target: ArrayBufferView, atByte: number): void {
  if (source.byteLength > 0) bufferOf(target).fill(bufferOf(source), atByte, atByte + source.byteLength);
}

const someZeros = new Uint8Array(64);

/** Allocates a separate buffer for each array. */
export const freshMemory: Allocator = {
  bytes: (n) => new Uint8Array(n),
  zeros: (n) => new Uint8Array(n),
  ints: (n) => new Int32Array(n),
};

/** Allocates arrays in a buffer that is reused. When it is full, further arrays get separate buffers. */
class PackingBuffer implements Allocator {
  readonly buffer: SharedArrayBuffer;
  #at = 0;

  constructor(buffer: SharedArrayBuffer) {
    this.buffer = buffer;
  }

  /** The number of requested bytes: the size that the buffer would need for all arrays. */
  get bytesWanted(): number {
    return this.#at;
  }

  bytes(n: number): Uint8Array {
    const start = this.#at;
    this.#at += (n + 7) & ~7;
    const fits = this.#at <= this.buffer.byteLength;
    return fits ? new Uint8Array(this.buffer, start, n) : new Uint8Array(new SharedArrayBuffer(n));
  }

  zeros(n: number): Uint8Array {
    const bytes = this.bytes(n);
    bufferOf(bytes).fill(someZeros); // See `copyBytes`.
    return bytes;
  }

  ints(n: number): Int32Array {
    const { buffer, byteOffset } = this.bytes(n * 4);
    return new Int32Array(buffer, byteOffset, n);
  }
}

const bufferBytesMax = 128 << 20;

/**
 * The buffer that is filled for a thread, for one call after the other. Pages that were never written take no memory, so
 * it has its full size from the second call on. It is replaced when most of the written pages are no longer needed, and
 * then stays in memory until both threads have collected their garbage.
 *
 * Nothing is transferred in either direction. After a thread's first transfer, V8 discards its optimized code, and from
 * then on checks at each access of a typed array whether the buffer is still there.
 */
export class SharedPackingBuffer {
  #buffer = new SharedArrayBuffer(0);
  #wanted = 0;
  #written = 0;

  /** Arrays from earlier calls must not be used from now on. */
  take(): PackingBuffer {
    const isMissing = this.#wanted > 0 && this.#buffer.byteLength === 0;
    if (isMissing || this.#written > 4 * this.#wanted) {
      this.#buffer = new SharedArrayBuffer(bufferBytesMax);
      this.#written = 0;
    }
    return new PackingBuffer(this.#buffer);
  }

  /** Records how much of the buffer was needed. */
  note({ bytesWanted }: PackingBuffer): void {
    this.#wanted = Math.max(bytesWanted, this.#wanted * 0.9);
    this.#written = Math.max(bytesWanted, this.#written);
  }
}
