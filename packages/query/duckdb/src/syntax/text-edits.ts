import { tokensOf } from './sql-tokens.ts';

/** A part of a text to replace. Offsets and lengths are in bytes of UTF-8. */
export interface TextEdit {
  readonly offset: number;
  readonly length: number;
  /** Not longer than the replaced part. The rest is filled with blanks, so that later positions stay the same. */
  readonly text: string;
}

/** A text in which positions are offsets in bytes of UTF-8, as in DuckDB. */
export class ByteText {
  readonly #bytes: Buffer;
  /** The text with one character for each byte. */
  readonly #characters: string;

  constructor(text: string) {
    this.#bytes = Buffer.from(text);
    this.#characters = this.#bytes.toString('latin1');
  }

  /**
   * The length of the given number of parts of a qualified name at an offset, including the last dot if `withDot` is
   * true. Undefined if there is no such name.
   */
  nameLength(offset: number, parts: number, withDot: boolean): number | undefined {
    const wanted = 2 * parts - (withDot ? 0 : 1);
    let found = 0;
    for (const { kind, text, end } of tokensOf(this.#characters, offset)) {
      const isNext = found % 2 === 0 ? kind === 'word' || kind === 'quoted' : text === '.';
      if (!isNext) return undefined;
      if (++found === wanted) return end - offset;
    }
    return undefined;
  }

  /** Applies edits, which must not overlap. */
  edited(edits: readonly TextEdit[]): string {
    const bytes = Buffer.from(this.#bytes);
    for (const { offset, length, text } of edits) {
      const replacement = Buffer.from(text);
      if (replacement.length > length) throw new Error(`no room for ${text}`);
      bytes.fill(' ', offset, offset + length);
      replacement.copy(bytes, offset);
    }
    return bytes.toString();
  }
}
