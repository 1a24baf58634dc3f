// Cuts a line into words and the delimiters between them. Words with a digit vary from the start.

export const varying = '<_>';

/** Delimiters and words in turn, beginning with delimiters. */
export type Parts = readonly string[];

/** What follows this many words, or the first line break, is one varying word. */
const wordsMax = 64;
const wordBytesMax = 100;

const [wordByte, delimiter, variable, lineBreak] = [0, 1, 2, 3];
const classOf = new Uint8Array(256).fill(wordByte);
for (const character of ' \t=",;:{}[]()|') classOf[character.charCodeAt(0)] = delimiter;
// In a pattern, `<name>` would be a capture.
for (const character of '0123456789<>') classOf[character.charCodeAt(0)] = variable;
classOf[0x0a] = lineBreak;

export class LineWords {
  /** Where the parts of the current line end. The end of a varying word is negative. */
  readonly #ends = new Int32Array(2 * wordsMax + 2);
  #count = 0;

  /** Cuts a line without creating strings. Returns a hash of the level and of all that doesn't vary. */
  split(bytes: Buffer, start: number, end: number, level: string): number {
    const ends = this.#ends;
    let [hash, second, parts, at] = [0x811c9dc5 | 0, 0, 0, start];
    for (let i = 0; i < level.length; i++) hash = Math.imul(hash ^ level.charCodeAt(i), 0x01000193);
    while (at < end) {
      const first = at;
      let isRest = parts >= 2 * wordsMax;
      for (; at < end && !isRest && (classOf[bytes[at]!]! & delimiter) !== 0; at++) {
        hash = Math.imul(hash ^ bytes[at]!, 0x01000193);
        isRest = classOf[bytes[at]!] === lineBreak || at - first >= wordBytesMax;
      }
      ends[parts++] = at;
      if (at === end) break;
      const word = at;
      const before = hash;
      let kinds = wordByte;
      for (; at < end && (classOf[bytes[at]!]! & delimiter) === 0; at++) {
        kinds |= classOf[bytes[at]!]!;
        hash = Math.imul(hash ^ bytes[at]!, 0x01000193);
      }
      if (isRest || parts >= 2 * wordsMax - 1) at = end;
      const varies = isRest || parts >= 2 * wordsMax - 1 || kinds === variable || at - word > wordBytesMax;
      if (varies) hash = Math.imul(before ^ 0x100, 0x01000193);
      ends[parts++] = varies ? -at : at;
      second = (Math.imul(second, 31) + (hash >>> 7)) | 0;
    }
    this.#count = parts;
    return (hash >>> 0) * 0x10_0000 + (second >>> 12);
  }

  /** The parts of the line that was cut last. */
  parts(bytes: Buffer, start: number): Parts {
    const parts: string[] = [];
    for (let i = 0, from = start; i < this.#count; from = Math.abs(this.#ends[i++]!))
      parts.push(this.#ends[i]! < 0 ? varying : bytes.toString('utf8', from, this.#ends[i]));
    for (let i = parts.length - 1; i > 0; i--) if (i % 2 === 1 && isNumberInLetters(parts, i)) parts[i] = varying;
    return joinVarying(parts);
  }
}

const calendar = /^(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|Mon|Tue|Wed|Thu|Fri|Sat|Sun)$/;

/** Whether a word without digits belongs to a date or to a hexadecimal address. */
const isNumberInLetters = (parts: Parts, i: number): boolean =>
  (parts[i + 2] === varying && calendar.test(parts[i]!)) ||
  ((parts[i - 1] === ':' || parts[i + 1] === ':') && /^(?:[a-f]{2}){1,2}$/i.test(parts[i]!));

const isGap = (part: string | undefined): boolean => part !== undefined && /^(?: +|:+)$/.test(part);

/**
 * Makes one word of varying words that follow each other, such as those of a time or of a list of ids. The filter `|>`
 * still finds the line, because the literal after them can't occur between them.
 */
export function joinVarying(parts: Parts): Parts {
  const joined: string[] = [];
  for (let i = 0; i < parts.length; i++) {
    const isInRun = i % 2 === 0 && parts[i - 1] === varying && isGap(parts[i]) && (parts[i + 1] ?? varying) === varying;
    if (isInRun) i++;
    else joined.push(parts[i]!);
  }
  return joined;
}

export const isKey = (parts: Parts, i: number): boolean => /^(?:=|":)/.test(parts[i + 1] ?? '');

/** Whether a word is the whole value of a key other than the message. */
export const isValue = (parts: Parts, i: number): boolean =>
  i > 1 &&
  isKey(parts, i - 2) &&
  !/^(?:msg|message)$/i.test(parts[i - 2]!) &&
  (i + 2 >= parts.length || isKey(parts, i + 2));
