/** Short words that are looked up by their bytes. */
export class Words<T> {
  readonly #byLength: { bytes: Buffer; value: T }[][] = [];
  readonly #folded: Uint8Array;

  constructor(entries: readonly (readonly [string, T])[], ignoresCase: boolean) {
    const fold = (byte: number) => (ignoresCase && byte >= 0x41 && byte <= 0x5a ? byte | 0x20 : byte);
    this.#folded = Uint8Array.from({ length: 256 }, (_, byte) => fold(byte));
    for (let length = 0; length <= 16; length++) this.#byLength.push([]);
    for (const [word, value] of entries) this.#byLength[word.length]!.push({ bytes: Buffer.from(word), value });
  }

  find(bytes: Uint8Array, start: number, end: number): T | undefined {
    const length = end - start;
    if (length >= this.#byLength.length) return undefined;
    for (const word of this.#byLength[length]!) {
      let i = 0;
      while (i < length && this.#folded[bytes[start + i]!] === word.bytes[i]) i++;
      if (i === length) return word.value;
    }
    return undefined;
  }
}
