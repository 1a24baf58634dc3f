/** Creates a format's own error. `problem` is a clause, such as "it is incomplete". */
export type Damaged = (problem: string) => Error;

const varintBytesMax = 10;

/** Bytes with a read position. No read passes their end, or an earlier `end` that the caller names. */
export class ByteCursor<Bytes extends Uint8Array = Uint8Array> {
  readonly bytes: Bytes;
  readonly #damaged: Damaged;
  at = 0;

  constructor(bytes: Bytes, damaged: Damaged, at = 0) {
    this.bytes = bytes;
    this.#damaged = damaged;
    this.at = at;
  }

  get remaining(): number {
    return this.bytes.length - this.at;
  }

  /** Advances by `count` bytes. Returns the former position. */
  skip(count: number, end = this.bytes.length): number {
    const start = this.at;
    if (!(count >= 0 && start + count <= end)) throw this.#damaged('it is incomplete');
    this.at = start + count;
    return start;
  }

  byte(end = this.bytes.length): number {
    return this.bytes[this.skip(1, end)]!;
  }

  /** The next bytes, as a view. */
  take(count: number): Bytes {
    return this.bytes.subarray(this.skip(count), this.at) as Bytes;
  }

  /** Reads an unsigned varint. Values beyond 53 bits are rounded. */
  varint(end = this.bytes.length): number {
    const first = this.byte(end);
    if (first < 128) return first;
    let value = first & 127;
    for (let i = 1, factor = 128; i < varintBytesMax; i++, factor *= 128) {
      const byte = this.byte(end);
      value += (byte & 127) * factor;
      if (byte < 128) return value;
    }
    throw this.#damaged('it has an integer of more than ten bytes');
  }

  /** Reads a signed varint in zigzag encoding (0, -1, 1, -2 …). Values beyond 52 bits aren't exact. */
  zigzag(): number {
    const value = this.varint();
    return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
  }

  /** Reads all 64 bits of a signed varint in zigzag encoding, as an unsigned lower and a signed upper word. */
  zigzag64(end = this.bytes.length): [low: number, high: number] {
    let low = 0;
    let high = 0;
    for (let shift = 0; shift < 7 * varintBytesMax; shift += 7) {
      const byte = this.byte(end);
      const bits = byte & 127;
      if (shift < 32) low |= bits << shift;
      if (shift >= 32) high |= bits << (shift - 32);
      else if (shift > 25) high |= bits >>> (32 - shift);
      if (byte >= 128) continue;
      const sign = -(low & 1);
      return [(((low >>> 1) | (high << 31)) ^ sign) >>> 0, (high >>> 1) ^ sign];
    }
    throw this.#damaged('it has an integer of more than ten bytes');
  }
}
