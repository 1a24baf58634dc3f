import { copyBytes } from '@signaldb/codecs';
import { HashIndex, hashBytes, sameBytes, withCapacity } from '@signaldb/hash';

/** A buffer that grows at its end. Its views are replaced when it grows. */
export class Bytes {
  length = 0;
  bytes: Uint8Array;
  view: DataView;
  ints: Int32Array;

  constructor(capacity = 256) {
    this.bytes = new Uint8Array(capacity);
    this.view = new DataView(this.bytes.buffer);
    this.ints = new Int32Array(this.bytes.buffer, 0, capacity >> 2);
  }

  /** Makes room for this many further bytes. */
  reserve(more: number): void {
    if (this.length + more <= this.bytes.length) return;
    const bytes = new Uint8Array(4 * Math.ceil(((this.length + more) * 1.5) / 4));
    bytes.set(this.bytes.subarray(0, this.length));
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer);
    this.ints = new Int32Array(bytes.buffer);
  }

  addByte(byte: number): void {
    this.reserve(1);
    this.bytes[this.length++] = byte;
  }

  /** Appends four bytes, the lowest first. */
  addInt(int: number): void {
    this.reserve(4);
    this.view.setInt32(this.length, int, true);
    this.length += 4;
  }

  /** Appends a part of another buffer. */
  add(from: DataView, start: number, end: number): void {
    this.reserve(end - start);
    copyBytes(from, start, end, this.view, this.length);
    this.length += end - start;
  }
}

const seed = crypto.getRandomValues(new Int32Array(1))[0]!;

/** Numbers distinct byte strings from 0, and keeps them in one buffer. */
export class Interner {
  /** Append a string here, and then call `intern`. */
  readonly buffer = new Bytes();
  /** String `i` is from `starts[i]` to `starts[i + 1]`. */
  starts = new Int32Array(16);
  readonly #index = new HashIndex();

  get size(): number {
    return this.#index.size;
  }

  get bytes(): number {
    return this.buffer.bytes.length + 4 * this.starts.byteLength;
  }

  /** The number of the string that was appended last. A new one gets the `size` before the call. */
  intern(): number {
    const { buffer, starts } = this;
    const { view } = buffer;
    const index = this.#index;
    const start = starts[index.size]!;
    const size = buffer.length - start;
    const hash = hashBytes(view, start, size, seed);
    for (let entry = index.find(hash); entry >= 0; entry = index.findNext(entry)) {
      if (starts[entry + 1]! - starts[entry]! !== size || !sameBytes(view, starts[entry]!, view, start, size)) continue;
      buffer.length = start;
      return entry;
    }
    const entry = index.add(hash);
    if (entry + 1 === starts.length) this.starts = withCapacity(starts, entry + 2);
    this.starts[entry + 1] = buffer.length;
    return entry;
  }
}
