import { type AsciiOfRow, asciiBytesMax } from '@signaldb/protocol';

/** For each byte, 1 if a format writes it as it is. */
export type PlainBytes = Uint8Array;

/** The ASCII characters that match a pattern. */
export const plainBytes = (pattern: RegExp): PlainBytes =>
  Uint8Array.from({ length: 256 }, (_, byte) => Number(byte < 0x80 && pattern.test(String.fromCharCode(byte))));

/** Longer texts are encoded faster by native code. */
const copiedCharsMax = 48;

/** A text that every row repeats, in UTF-8. It is copied four bytes at a time. */
export interface FixedText {
  readonly words: Int32Array;
  readonly length: number;
}

export function fixedText(text: string): FixedText {
  const length = Buffer.byteLength(text);
  const bytes = Buffer.alloc(length + 3);
  bytes.write(text);
  return { words: Int32Array.from({ length: (length + 3) >> 2 }, (_, i) => bytes.readInt32LE(4 * i)), length };
}

const viewOf = ({ buffer, byteOffset, length }: Buffer): DataView => new DataView(buffer, byteOffset, length);

/** Collects text in UTF-8, for one chunk of a response after the other. */
export class TextChunk {
  length = 0;
  #bytes = Buffer.allocUnsafe(1024);
  #view = viewOf(this.#bytes);

  addFixed({ words, length }: FixedText): void {
    this.#room(length + 3);
    const view = this.#view;
    for (let i = 0, at = this.length; i < words.length; i++, at += 4) view.setInt32(at, words[i]!, true);
    this.length += length;
  }

  add(text: string): void {
    const { length } = text;
    const bytes = this.#room(3 * length);
    let at = this.length;
    if (length <= copiedCharsMax) {
      let all = 0;
      for (let i = 0; i < length; i++) {
        const code = text.charCodeAt(i);
        bytes[at++] = code;
        all |= code;
      }
      if (all < 0x80) {
        this.length = at;
        return;
      }
    }
    this.length += bytes.write(text, this.length);
  }

  /** Copies some bytes between two quotes, which may be empty. Adds nothing and returns false unless all bytes are plain. */
  addPlain(source: Uint8Array, from: number, to: number, plain: PlainBytes, quote: '' | '"'): boolean {
    const bytes = this.#room(to - from + 2);
    let at = this.length;
    if (quote) bytes[at++] = quote.charCodeAt(0);
    for (let i = from; i < to; i++) {
      const byte = source[i]!;
      if (plain[byte] === 0) return false;
      bytes[at++] = byte;
    }
    if (quote) bytes[at++] = quote.charCodeAt(0);
    this.length = at;
    return true;
  }

  /** Writes a value between two quotes, which may be empty. Adds nothing and returns false unless its first byte is plain. */
  addAscii(write: AsciiOfRow, row: number, plainFirst: PlainBytes, quote: '' | '"'): boolean {
    const bytes = this.#room(asciiBytesMax + 2);
    const start = this.length + quote.length;
    const end = write(bytes, start, row);
    if (plainFirst[bytes[start]!] === 0) return false;
    if (quote) bytes[start - 1] = bytes[end] = quote.charCodeAt(0);
    this.length = end + quote.length;
    return true;
  }

  /** Returns a copy of the chunk, and starts the next one. */
  take(): Buffer {
    const chunk = Buffer.from(this.#bytes.subarray(0, this.length));
    this.length = 0;
    return chunk;
  }

  #room(more: number): Buffer {
    if (this.length + more > this.#bytes.length) {
      const bytes = Buffer.allocUnsafe(2 * this.length + more);
      this.#bytes.copy(bytes, 0, 0, this.length);
      this.#bytes = bytes;
      this.#view = viewOf(bytes);
    }
    return this.#bytes;
  }
}
