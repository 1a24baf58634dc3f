import { validUtf8, WireError, type WireReader, wellFormedUtf8 } from '@signaldb/otlp';
import { type Data, makeData, Utf8 } from 'apache-arrow';
import { bitAt, setBits } from './bitmap.ts';
import { type Column, grown, handedOver, nextCapacity } from './column.ts';
import { OffsetsColumn } from './nullable.ts';

const BYTES_MAX = 0x7fff_ffff; // Offsets have 32 bits.
const BYTES_MIN = 1024;
const BLOCK = 16;
const BLOCKWISE_BYTES_MAX = 256; // Longer values are copied faster by the engine's own function.
const REPEATED_BLOCKWISE_BYTES_MAX = 1024;
const SLACK = BLOCK; // Blocks are written as a whole, beyond the end of a value.
const HEX = new Uint16Array(256).map((_, byte) => {
  const digits = byte.toString(16).padStart(2, '0');
  return digits.charCodeAt(0) | (digits.charCodeAt(1) << 8);
});

/** A Utf8 column whose values are written as bytes. In received bytes, U+FFFD replaces what isn't valid UTF-8. */
export class TextColumn extends OffsetsColumn implements Column {
  readonly type = new Utf8();
  /** The number of written bytes. Between `begin` and `finish`, it includes bytes that belong to no row yet. */
  end = 0;
  data: Uint8Array<ArrayBuffer> = new Uint8Array(0);
  #view = new DataView(this.data.buffer);
  /** The greatest allowed value of `end`. */
  #size = -1;
  /** The number of bytes in the previous batch. */
  #bytesExpected = 0;

  get byteLength(): number {
    return this.end + this.rows * 4 + (this.rows >> 3);
  }

  /** Sets `row` to the `length` bytes at `pos`. */
  append(row: number, from: WireReader, pos: number, length: number): void {
    this.begin(row, length);
    const start = this.end | 0;
    // Copies whole blocks, up to fifteen bytes more than the value has. Branches on its exact length would cost more.
    if (length > BLOCKWISE_BYTES_MAX || ((pos + length + BLOCK) | 0) > from.size) {
      this.writeBytes(wellFormedUtf8(from.bytes, pos, pos + length));
    } else {
      const source = from.view;
      const target = this.#view;
      let seen = 0;
      for (let i = 0; i < length; i = (i + BLOCK) | 0) {
        seen |= copyBlock(source, (pos + i) | 0, target, (start + i) | 0);
      }
      // Either the value or the bytes after it aren't ASCII.
      const isValid =
        (seen & 0x8080_8080) === 0 || isAscii(source, pos, length) || validUtf8(from.bytes, pos, pos + length);
      if (isValid) this.end = (start + length) | 0;
      else this.writeBytes(wellFormedUtf8(from.bytes, pos, pos + length));
    }
    this.finish(row);
  }

  /** Sets `row` to the `length` bytes at `pos`, in lower-case hexadecimal. */
  appendHex(row: number, bytes: Uint8Array, pos: number, length: number): void {
    this.begin(row, length * 2);
    const view = this.#view;
    const { end } = this;
    let i = 0;
    for (; i < length - 1; i = (i + 2) | 0)
      view.setInt32((end + i * 2) | 0, HEX[bytes[(pos + i) | 0]!]! | (HEX[bytes[(pos + i + 1) | 0]!]! << 16), true);
    if (i < length) view.setUint16(end + i * 2, HEX[bytes[pos + i]!]!, true);
    this.end = (end + length * 2) | 0;
    this.finish(row);
  }

  /** Sets the rows before `row` to null if they have no value, and makes room for `bytes` more bytes. */
  begin(row: number, bytes: number): void {
    if (row >= this.capacity) this.grow(row + 1);
    if (this.rows < row) this.pad(row);
    if (this.end > this.#size - bytes) this.#growData(bytes);
  }

  /** Ends the value of `row`, which consists of everything that was written since `begin`. */
  finish(row: number): void {
    this.offsets[(row + 1) | 0] = this.end;
    this.valid[row >> 3]! |= 1 << (row & 7);
    this.rows = (row + 1) | 0;
  }

  /** Makes room for `bytes` more bytes of the current value. */
  reserve(bytes: number): void {
    if (this.end > this.#size - bytes) this.#growData(bytes);
  }

  /** Adds ASCII text to the current value. */
  writeAscii(text: string): void {
    this.reserve(text.length);
    const { data } = this;
    let end = this.end;
    for (let i = 0; i < text.length; i++) data[end++] = text.charCodeAt(i);
    this.end = end;
  }

  /** Adds bytes to the current value. They must be valid UTF-8. */
  writeBytes(bytes: Uint8Array): void {
    this.reserve(bytes.length);
    this.data.set(bytes, this.end);
    this.end += bytes.length;
  }

  #growData(bytes: number): void {
    const needed = this.end + bytes + SLACK;
    if (needed > BYTES_MAX) throw new WireError('a column would take more than 2 GiB', -1, 'TOO_LARGE');
    const data = new Uint8Array(
      Math.min(BYTES_MAX, grown(Math.max(BYTES_MIN, this.#bytesExpected, this.data.length), needed)),
    );
    data.set(this.data.subarray(0, this.end));
    this.#setData(data);
  }

  #setData(data: Uint8Array<ArrayBuffer>): void {
    this.data = data;
    this.#view = new DataView(data.buffer);
    this.#size = data.length - SLACK;
  }

  /** The next value overwrites them. */
  protected clearValues(): void {}

  override truncate(rows: number): void {
    super.truncate(rows);
    this.end = this.offsets[this.rows]!; // This also removes an unfinished value.
  }

  rowBytes(row: number): number {
    return row < this.rows ? this.offsets[row + 1]! - this.offsets[row]! : 0;
  }

  repeat(from: number, to: number): void {
    const times = (to - from - 1) | 0;
    if (times <= 0) return;
    const start = this.offsets[from]!;
    const length = (this.end - start) | 0;
    this.begin((to - 1) | 0, 0);
    this.reserve(length * times);
    const total = Math.imul(length, times + 1); // This fits in 31 bits, because there is room for the bytes.
    this.#repeatBytes(start, length, total);
    const offsets = this.offsets;
    for (let row = (from + 1) | 0; row < to; row = (row + 1) | 0) offsets[(row + 1) | 0] = (offsets[row]! + length) | 0;
    setBits(this.valid, from + 1, to);
    this.end = (start + total) | 0;
    this.rows = to;
  }

  /** Fills `total` bytes from `start` on by repeating the first `length` of them. */
  #repeatBytes(start: number, length: number, total: number): void {
    if (length < 4 || total > REPEATED_BLOCKWISE_BYTES_MAX) {
      for (let filled = length; filled < total; filled *= 2) {
        this.data.copyWithin(start + filled, start, start + Math.min(filled, total - filled));
      }
      return;
    }
    const view = this.#view;
    const end = (start + total) | 0;
    const distance = Math.imul(length, ((BLOCK + length - 1) / length) | 0); // Complete values, and at least a block.
    let i = (start + length) | 0;
    for (; i < ((start + distance) | 0) && i < end; i = (i + 4) | 0) {
      view.setInt32(i, view.getInt32((i - length) | 0, true), true);
    }
    for (; i < end; i = (i + BLOCK) | 0) copyBlock(view, (i - distance) | 0, view, i);
  }

  copy(from: number, count: number, at: number): void {
    for (let i = 0; i < count; i++) {
      if (!bitAt(this.valid, from + i)) continue;
      const start = this.offsets[from + i]!;
      const length = this.offsets[from + i + 1]! - start;
      this.begin(at + i, length);
      this.data.copyWithin(this.end, start, start + length);
      this.end += length;
      this.finish(at + i);
    }
  }

  take(rows: number): Data<Utf8> {
    const data = handedOver(this.data, this.end);
    this.#bytesExpected = nextCapacity(this.data.length, this.end);
    this.#setData(new Uint8Array(0));
    this.end = 0;
    return makeData({ type: this.type, ...this.takeOffsets(rows), data });
  }
}

/** Copies a block. Returns the bitwise OR of its words, to detect bytes that aren't ASCII. */
function copyBlock(source: DataView, from: number, target: DataView, to: number): number {
  const a = source.getInt32(from, true);
  const b = source.getInt32((from + 4) | 0, true);
  const c = source.getInt32((from + 8) | 0, true);
  const d = source.getInt32((from + 12) | 0, true);
  target.setInt32(to, a, true);
  target.setInt32((to + 4) | 0, b, true);
  target.setInt32((to + 8) | 0, c, true);
  target.setInt32((to + 12) | 0, d, true);
  return a | b | c | d;
}

/** Whether `length` bytes are ASCII. Up to three more bytes must be readable. */
function isAscii(view: DataView, pos: number, length: number): boolean {
  let seen = 0;
  let i = 0;
  for (; i <= length - 4; i = (i + 4) | 0) seen |= view.getInt32((pos + i) | 0, true);
  const rest = (length - i) * 8;
  if (rest > 0) seen |= view.getInt32((pos + i) | 0, true) & ((1 << rest) - 1);
  return (seen & 0x8080_8080) === 0;
}
