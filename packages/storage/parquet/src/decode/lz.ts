// Decompresses Snappy (https://github.com/google/snappy/blob/main/format_description.txt) and LZ4 blocks
// (https://github.com/lz4/lz4/blob/dev/doc/lz4_Block_format.md), with which other engines compress pages.
import { ParquetError } from '../format/footer.ts';

const damaged = () => new ParquetError('a compressed page is damaged');

/** An output buffer that is filled from the input and from its own content, and never beyond its size. */
class Output {
  readonly bytes: Uint8Array;
  readonly #input: Uint8Array;
  at = 0;

  constructor(input: Uint8Array, size: number) {
    this.#input = input;
    this.bytes = new Uint8Array(size);
  }

  literals(from: number, length: number): void {
    if (from + length > this.#input.length || this.at + length > this.bytes.length) throw damaged();
    this.bytes.set(this.#input.subarray(from, from + length), this.at);
    this.at += length;
  }

  /** Repeats `length` bytes that begin `distance` bytes back. They may overlap with their copy. */
  repeat(distance: number, length: number): void {
    const { bytes, at } = this;
    if (distance === 0 || distance > at || at + length > bytes.length) throw damaged();
    if (distance >= length) bytes.copyWithin(at, at - distance, at - distance + length);
    else for (let i = at; i < at + length; i++) bytes[i] = bytes[i - distance]!;
    this.at += length;
  }

  /** Returns the output, which must be full. */
  finish(): Uint8Array {
    if (this.at !== this.bytes.length) throw damaged();
    return this.bytes;
  }
}

/**
 * Reads a little-endian number. Bytes after the end of the input count as 0; the resulting errors are detected later.
 */
function numberAt(input: Uint8Array, at: number, bytes: number): number {
  let value = 0;
  for (let i = bytes - 1; i >= 0; i--) value = value * 256 + (input[at + i] ?? 0);
  return value;
}

/** Decompresses a raw Snappy block of `size` bytes. */
export function decompressSnappy(input: Uint8Array, size: number): Uint8Array {
  const out = new Output(input, size);
  let at = 0;
  while (at < input.length && input[at]! >= 128) at++; // Skips the size, which the page's header also contains.
  at++;
  while (at < input.length) {
    const tag = input[at++]!;
    const short = tag >> 2;
    switch (tag & 3) {
      case 0: {
        const extra = short < 60 ? 0 : short - 59;
        const length = (extra === 0 ? short : numberAt(input, at, extra)) + 1;
        out.literals(at + extra, length);
        at += extra + length;
        break;
      }
      case 1:
        out.repeat(((tag >> 5) << 8) | numberAt(input, at, 1), (short & 7) + 4);
        at += 1;
        break;
      case 2:
        out.repeat(numberAt(input, at, 2), short + 1);
        at += 2;
        break;
      default:
        out.repeat(numberAt(input, at, 4), short + 1);
        at += 4;
    }
  }
  return out.finish();
}

/** Decompresses an LZ4 block of `size` bytes. */
export function decompressLz4(input: Uint8Array, size: number): Uint8Array {
  const out = new Output(input, size);
  let at = 0;
  const length = (short: number): number => {
    let total = short;
    for (let byte = short === 15 ? 255 : 0; byte === 255; total += byte) byte = input[at++] ?? 0;
    return total;
  };
  while (at < input.length) {
    const token = input[at++]!;
    const literals = length(token >> 4);
    out.literals(at, literals);
    at += literals;
    if (at >= input.length) break;
    const distance = numberAt(input, at, 2);
    at += 2;
    out.repeat(distance, length(token & 15) + 4);
  }
  return out.finish();
}
