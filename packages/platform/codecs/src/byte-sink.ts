import { writeVarint } from './varint.ts';

/** Collects bytes in a buffer that grows. `ByteCursor` reads them. */
export class ByteSink {
  #bytes: Uint8Array;
  #length = 0;

  constructor(expectedBytes = 256) {
    this.#bytes = new Uint8Array(expectedBytes);
  }

  /** The bytes so far, as a view. */
  get written(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  byte(value: number): void {
    this.#reserve(1)[this.#length++] = value;
  }

  raw(bytes: Uint8Array): void {
    this.#reserve(bytes.length).set(bytes, this.#length);
    this.#length += bytes.length;
  }

  /** Writes a safe integer from 0. */
  varint(value: number): void {
    this.#length = writeVarint(this.#reserve(10), this.#length, value);
  }

  /** Writes a signed integer of up to 64 bits as a varint in zigzag encoding (0, -1, 1, -2 …). */
  zigzag(value: number | bigint): void {
    if (typeof value === 'number' && Math.abs(value) < 2 ** 51) {
      this.varint(value >= 0 ? value * 2 : -value * 2 - 1);
      return;
    }
    let rest = (BigInt(value) << 1n) ^ (BigInt(value) >> 63n);
    for (; rest > 127n; rest >>= 7n) this.byte(Number(rest & 127n) | 128);
    this.byte(Number(rest));
  }

  #reserve(count: number): Uint8Array {
    if (this.#length + count <= this.#bytes.length) return this.#bytes;
    const { written } = this;
    this.#bytes = new Uint8Array(Math.max(2 * this.#bytes.length, this.#length + count));
    this.#bytes.set(written);
    return this.#bytes;
  }
}
