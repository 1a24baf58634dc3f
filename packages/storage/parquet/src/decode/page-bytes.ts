import { ParquetError } from '../format/footer.ts';

/** Packed values are read in whole words, which may extend beyond the end of the page. */
const slackBytes = 8;

/** The bytes of a page with a read position. Every read is checked against an end that the caller passes. */
export class PageBytes {
  readonly bytes: Buffer;
  /** Extends a few bytes beyond `bytes`. */
  readonly view: DataView;
  at = 0;

  constructor(raw: Uint8Array) {
    const hasSlack = raw.buffer.byteLength - raw.byteOffset >= raw.length + slackBytes;
    let whole = raw;
    if (!hasSlack) {
      whole = new Uint8Array(raw.length + slackBytes);
      whole.set(raw);
    }
    this.bytes = Buffer.from(whole.buffer, whole.byteOffset, raw.length);
    this.view = new DataView(whole.buffer, whole.byteOffset, raw.length + slackBytes);
  }

  /** Moves the position by `count` bytes. Returns the old position. */
  skip(count: number, end: number): number {
    const start = this.at;
    if (!(count >= 0 && start + count <= end)) throw new ParquetError('a page is incomplete');
    this.at = start + count;
    return start;
  }

  /** Reads an unsigned integer of at most 53 bits. */
  varint(end: number): number {
    const first = this.bytes[this.at]!;
    if (!(first < 128 && this.at < end)) return this.#longVarint(end);
    this.at++;
    return first;
  }

  #longVarint(end: number): number {
    let value = 0;
    for (let factor = 1; factor <= 2 ** 49; factor *= 128) {
      const byte = this.bytes[this.skip(1, end)]!;
      value += (byte & 127) * factor;
      if (byte < 128) return value;
    }
    throw new ParquetError('a length in a page is too large');
  }
}
