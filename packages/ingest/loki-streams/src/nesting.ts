const [quote, backslash, openBrace, closeBrace] = [0x22, 0x5c, 0x7b, 0x7d];

/** Measures how deep positions of a line are within objects and strings. Rising positions read the line once. */
export class Nesting {
  #start = -1;
  #at = 0;
  #objects = 0;
  #isInString = false;

  /** Call it before the bytes change. */
  clear(): void {
    this.#start = -1;
  }

  /** A string counts as two objects, because it is usually a message. */
  depthAt(bytes: Uint8Array, start: number, position: number): number {
    if (start !== this.#start || position < this.#at) {
      this.#start = start;
      this.#at = start;
      this.#objects = 0;
      this.#isInString = false;
    }
    for (; this.#at < position; this.#at++) {
      const byte = bytes[this.#at];
      if (byte === quote) this.#isInString = !this.#isInString;
      else if (this.#isInString) this.#at += Number(byte === backslash);
      else if (byte === openBrace) this.#objects++;
      else if (byte === closeBrace && this.#objects > 0) this.#objects--;
    }
    return this.#objects + (this.#isInString ? 2 : 0);
  }
}
