import { copyBytes, writeVarint } from '@signaldb/codecs';

const BYTES_MIN = 256;
/** A loop copies a string of this length faster than two native calls. */
const shortTextMax = 48;

const hexDigits = Int8Array.from({ length: 128 }, (_, code) =>
  '0123456789abcdef'.indexOf(String.fromCharCode(code).toLowerCase()),
);

/** The value of a hexadecimal digit, or -1. */
const hexDigitOf = (code: number): number => (code < 128 ? hexDigits[code]! : -1);

/** Writes protobuf. Nested messages are written in place, and their length is inserted afterwards. */
export class WireWriter {
  #bytes: Uint8Array<ArrayBuffer>;
  #view: DataView;
  /** The length of `#bytes`. With that of a typed array, the engine would calculate with doubles. */
  #capacity: number;
  #buffer: Buffer | undefined;
  length = 0;

  /** @param expectedBytes the first size of the buffer, which grows as needed */
  constructor(expectedBytes = BYTES_MIN) {
    this.#bytes = new Uint8Array(expectedBytes);
    this.#view = new DataView(this.#bytes.buffer);
    this.#capacity = expectedBytes;
  }

  /** The written bytes without a copy. Valid until the next write. */
  get written(): Uint8Array {
    return this.#bytes.subarray(0, this.length);
  }

  /** A copy of the written bytes. */
  finish(): Uint8Array {
    return this.#bytes.slice(0, this.length);
  }

  /** The written bytes as the characters of a string, which can be a key. */
  toLatin1(): string {
    return this.#asBuffer().toString('latin1', 0, this.length);
  }

  clear(): void {
    this.length = 0;
  }

  #reserve(bytes: number): void {
    if (this.length + bytes > this.#capacity) this.#grow(this.length + bytes);
  }

  #grow(needed: number): void {
    this.#capacity = Math.max(needed, this.#capacity * 2);
    const next = new Uint8Array(this.#capacity);
    next.set(this.#bytes.subarray(0, this.length));
    this.#bytes = next;
    this.#view = new DataView(next.buffer);
  }

  tag(field: number, wireType: number): void {
    this.varint32((field << 3) | wireType);
  }

  /** An unsigned 32-bit number. */
  varint32(value: number): void {
    this.#reserve(5);
    if (value >>> 7 === 0) this.#bytes[this.length++] = value;
    else this.length = writeVarint(this.#bytes, this.length, value >>> 0);
  }

  /** Writes 64 bits, given as two halves. */
  varint64(lo: number, hi: number): void {
    this.#reserve(10);
    let low = lo >>> 0;
    let high = hi >>> 0;
    while (high > 0 || low >= 0x80) {
      this.#bytes[this.length++] = (low & 0x7f) | 0x80;
      low = ((low >>> 7) | (high << 25)) >>> 0;
      high >>>= 7;
    }
    this.#bytes[this.length++] = low;
  }

  fixed32(value: number): void {
    this.#reserve(4);
    this.#view.setInt32(this.length, value, true);
    this.length += 4;
  }

  fixed64(lo: number, hi: number): void {
    this.#reserve(8);
    this.#view.setInt32(this.length, lo, true);
    this.#view.setInt32(this.length + 4, hi, true);
    this.length += 8;
  }

  double(value: number): void {
    this.#reserve(8);
    this.#view.setFloat64(this.length, value, true);
    this.length += 8;
  }

  raw(bytes: Uint8Array): void {
    this.#reserve(bytes.length);
    this.#bytes.set(bytes, this.length);
    this.length += bytes.length;
  }

  /** As `raw`, for bytes that are kept as the characters of a string. */
  latin1(bytes: string): void {
    this.#reserve(bytes.length);
    this.length += this.#asBuffer().write(bytes, this.length, 'latin1');
  }

  /** Writes the length of a string's UTF-8, and then these bytes. */
  utf8(text: string): void {
    if (text.length <= shortTextMax && this.#ascii(text)) return;
    const size = Buffer.byteLength(text);
    this.varint32(size);
    this.#reserve(size);
    this.length += this.#asBuffer().write(text, this.length);
  }

  /** Returns false, and writes nothing, if the string has a character beyond ASCII. */
  #ascii(text: string): boolean {
    this.#reserve(1 + text.length);
    const bytes = this.#bytes;
    let at = this.length;
    bytes[at++] = text.length;
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i);
      if (code >= 0x80) return false;
      bytes[at++] = code;
    }
    this.length = at;
    return true;
  }

  /** Writes the length of the bytes that hexadecimal digits stand for, and these. Returns false, and writes nothing, for other text. */
  hex(text: string): boolean {
    if (text.length % 2 !== 0) return false;
    const start = this.length;
    this.varint32(text.length >> 1);
    this.#reserve(text.length >> 1);
    const bytes = this.#bytes;
    let at = this.length;
    // A negative byte has an invalid digit.
    let all = 0;
    for (let i = 0; i < text.length; i += 2) {
      const byte = (hexDigitOf(text.charCodeAt(i)) << 4) | hexDigitOf(text.charCodeAt(i + 1));
      bytes[at++] = byte;
      all |= byte;
    }
    this.length = all < 0 ? start : at;
    return all >= 0;
  }

  #asBuffer(): Buffer {
    if (this.#buffer?.length !== this.#bytes.length) this.#buffer = Buffer.from(this.#bytes.buffer);
    return this.#buffer;
  }

  /** Writes a field with a safe integer, as an `int64`. */
  integerField(field: number, value: number): void {
    this.tag(field, 0);
    this.varint64(value | 0, Math.floor(value / 2 ** 32));
  }

  doubleField(field: number, value: number): void {
    this.tag(field, 1);
    this.double(value);
  }

  /** Writes a field with bytes, text or an encoded message. */
  bytes(field: number, bytes: Uint8Array): void {
    this.tag(field, 2);
    this.varint32(bytes.length);
    this.raw(bytes);
  }

  /** As `bytes`, for a part of an array. Short parts are copied without creating a view. */
  range(field: number, bytes: Uint8Array, start: number, end: number): void {
    this.tag(field, 2);
    this.varint32(end - start);
    this.#reserve(end - start);
    const own = this.#bytes;
    if (end - start > 48) own.set(new Uint8Array(bytes.buffer, bytes.byteOffset + start, end - start), this.length);
    else for (let from = start, to = this.length; from < end; from++, to++) own[to] = bytes[from]!;
    this.length += end - start;
  }

  /** As `range`, and faster, for a caller that keeps a view of the bytes. */
  viewRange(field: number, view: DataView, start: number, end: number): void {
    this.tag(field, 2);
    this.varint32(end - start);
    this.#reserve(end - start);
    copyBytes(view, start, end, this.#view, this.length);
    this.length += end - start;
  }

  /** As `viewRange`, for the bytes that hexadecimal digits stand for. */
  hexRange(field: number, digits: DataView, start: number, end: number): void {
    const size = (end - start) >> 1;
    this.tag(field, 2);
    this.varint32(size);
    this.#reserve(size);
    const view = this.#view;
    const at = this.length;
    for (let i = 0; i < size; i++) {
      const pair = digits.getUint16(start + 2 * i);
      view.setUint8(at + i, (hexDigitOf(pair >> 8) << 4) | hexDigitOf(pair & 0xff));
    }
    this.length += size;
  }

  /** Begins a nested message. Pass the result to `close` to end it. */
  open(field: number): number {
    this.tag(field, 2);
    this.#reserve(1);
    return ++this.length;
  }

  close(start: number): void {
    const size = this.length - start;
    if (size < 0x80) this.#bytes[start - 1] = size;
    else this.#insertLength(start, size);
  }

  #insertLength(start: number, size: number): void {
    let extra = 0;
    for (let rest = size >>> 7; rest > 0; rest >>>= 7) extra++;
    this.#reserve(extra);
    this.#bytes.copyWithin(start + extra, start, this.length);
    this.length = start - 1;
    this.varint32(size);
    this.length += size;
  }
}
