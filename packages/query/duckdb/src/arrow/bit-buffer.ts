import { GrowingBuffer } from './growing-buffer.ts';

/** A growing bitmap, least significant bit first, as in Arrow. */
export class BitBuffer {
  readonly #bytes: GrowingBuffer;
  readonly #scratch = new GrowingBuffer(true);
  length = 0;

  /** @param reused see GrowingBuffer */
  constructor(reused = false) {
    this.#bytes = new GrowingBuffer(reused);
  }

  /** Appends `count` bits of a bitmap in C's memory. */
  appendFrom(address: number, count: number): void {
    if (count === 0) return;
    this.#scratch.appendFrom(address, (count + 7) >> 3);
    const bytes = this.#scratch.take();
    this.#append(count, (i) => bytes[i]!);
  }

  /** Appends `count` set bits. */
  appendOnes(count: number): void {
    if (count > 0) this.#append(count, () => 0xff);
  }

  #append(count: number, byteAt: (index: number) => number): void {
    const shift = this.length & 7;
    const first = this.length >> 3;
    const bytes = (count + 7) >> 3;
    const end = (this.length + count + 7) >> 3;
    this.#bytes.reserve(first + bytes + 1 - this.#bytes.length);
    const target = this.#bytes.bytes;
    if (shift === 0) {
      for (let i = 0; i < bytes; i++) target[first + i] = byteAt(i);
    } else {
      target[first] = target[first]! & ((1 << shift) - 1);
      for (let i = 0; i < bytes; i++) {
        const byte = byteAt(i);
        target[first + i] = target[first + i]! | ((byte << shift) & 0xff);
        target[first + i + 1] = byte >> (8 - shift);
      }
    }
    this.length += count;
    this.#bytes.length = end;
    // Clears the bits after the end, so that equal bitmaps have equal bytes.
    if ((this.length & 7) !== 0) target[end - 1] = target[end - 1]! & ((1 << (this.length & 7)) - 1);
  }

  /** Returns the bitmap and starts a new one. See GrowingBuffer for who owns the memory. */
  take(): Uint8Array<ArrayBuffer> {
    this.length = 0;
    return this.#bytes.take();
  }
}
