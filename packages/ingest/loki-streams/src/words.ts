/** A table with 1 for each byte that matches. */
export function byteSet(pattern: RegExp): Uint8Array {
  return Uint8Array.from({ length: 256 }, (_, byte) => Number(pattern.test(String.fromCharCode(byte))));
}

/** Up to 40 bytes as a string, for the rare checks. */
export const excerpt = (bytes: Uint8Array, start: number, end: number): string =>
  String.fromCharCode(...bytes.subarray(start, Math.min(end, start + 40)));

const lengthMax = 16;

/** Words of equal length and first letter share a list, so most look-ups compare one word or none. */
const listOf = (length: number, firstByte: number): number => 32 * length + (firstByte & 31);

/** Short words that are looked up by their bytes. */
export class Words<T> {
  readonly #lists: { bytes: Buffer; value: T }[][] = Array.from({ length: listOf(lengthMax + 1, 0) }, () => []);
  readonly #folded: Uint8Array;

  constructor(entries: readonly (readonly [string, T])[], ignoresCase: boolean) {
    const fold = (byte: number) => (ignoresCase && byte >= 0x41 && byte <= 0x5a ? byte | 0x20 : byte);
    this.#folded = Uint8Array.from({ length: 256 }, (_, byte) => fold(byte));
    for (const [word, value] of entries)
      this.#lists[listOf(word.length, word.charCodeAt(0))]!.push({ bytes: Buffer.from(word), value });
  }

  find(bytes: Uint8Array, start: number, end: number): T | undefined {
    const length = end - start;
    if (length <= 0 || length > lengthMax) return undefined;
    for (const word of this.#lists[listOf(length, bytes[start]!)]!) {
      let i = 0;
      while (i < length && this.#folded[bytes[start + i]!] === word.bytes[i]) i++;
      if (i === length) return word.value;
    }
    return undefined;
  }
}
