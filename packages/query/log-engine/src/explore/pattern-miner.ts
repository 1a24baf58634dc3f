// Groups similar lines into patterns, in the manner of Drain (He et al., ICWS 2017).
//
// A line is cut into words and the delimiters between them. Words with a digit vary from the start. Lines join a pattern
// if they have its delimiters and keys, and at least half of its free text. The words that differ then vary too.
// A varying word has no delimiter and is followed by one, so the filter `|>` finds every line of the pattern.

const varying = '<_>';
/** What follows this many words, or the first line break, is one varying word. */
const wordsMax = 64;
const wordBytesMax = 100;
const patternsMax = 1000;
/** The limit for patterns with the same delimiters and keys. It bounds the time, because a line is compared with each. */
const patternsOfShapeMax = 50;
const knownLinesMax = 50_000;

const [wordByte, delimiter, variable, lineBreak] = [0, 1, 2, 3];
const classOf = new Uint8Array(256).fill(wordByte);
for (const character of ' \t=",;{}[]()|') classOf[character.charCodeAt(0)] = delimiter;
// In a pattern, `<name>` would be a capture.
for (const character of '0123456789<>') classOf[character.charCodeAt(0)] = variable;
classOf[0x0a] = lineBreak;
const [quote, colon] = [0x22, 0x3a];

/** Lines of one level that look alike. */
export class Pattern<T> {
  readonly level: string;
  readonly data: T;
  /** Delimiters and words in turn, beginning with delimiters. */
  readonly #parts: string[];

  constructor(level: string, parts: string[], data: T) {
    this.level = level;
    this.#parts = parts;
    this.data = data;
  }

  get text(): string {
    return this.#parts.join('');
  }

  /** The share of equal words in the free text of a line. A word that varies already counts half. */
  similarity(parts: readonly string[]): number {
    let [equal, compared] = [0, 0];
    for (let i = 1; i < parts.length; i += 2) {
      if (isKey(parts, i) || isValue(parts, i) || (parts[i] === varying && this.#parts[i] === varying)) continue;
      compared++;
      if (parts[i] === this.#parts[i]) equal++;
      else if (this.#parts[i] === varying) equal += 0.5;
    }
    return compared === 0 ? 1 : equal / compared;
  }

  join(parts: readonly string[]): void {
    for (let i = 1; i < parts.length; i += 2) if (parts[i] !== this.#parts[i]) this.#parts[i] = varying;
  }
}

const isKey = (parts: readonly string[], i: number): boolean => /^(?:=|":)/.test(parts[i + 1] ?? '');
/** Whether a word is the whole value of a key other than the message. */
const isValue = (parts: readonly string[], i: number): boolean =>
  i > 1 &&
  isKey(parts, i - 2) &&
  !/^(?:msg|message)$/i.test(parts[i - 2]!) &&
  (i + 2 >= parts.length || isKey(parts, i + 2));

export class PatternMiner<T> {
  readonly patterns: Pattern<T>[] = [];
  readonly #newData: () => T;
  readonly #byShape = new Map<string, Pattern<T>[]>();
  /** By the hash of a line without its varying words. Most lines are found here, and need no strings. */
  readonly #known = new Map<number, Pattern<T> | undefined>();
  /** Where the parts of the current line end. The end of a varying word is negative. */
  readonly #ends = new Int32Array(2 * wordsMax + 2);
  #parts = 0;

  constructor(newData: () => T) {
    this.#newData = newData;
  }

  /** The pattern of a line. Undefined if it would be a new one and there are too many. */
  add(bytes: Buffer, start: number, end: number, level: string): Pattern<T> | undefined {
    const hash = this.#split(bytes, start, end, level);
    const known = this.#known.get(hash);
    if (known !== undefined || this.#known.has(hash)) return known;
    const parts: string[] = [];
    for (let i = 0, from = start; i < this.#parts; from = Math.abs(this.#ends[i++]!))
      parts.push(this.#ends[i]! < 0 ? varying : bytes.toString('utf8', from, this.#ends[i]));
    const pattern = this.#place(parts, level);
    if (this.#known.size >= knownLinesMax) this.#known.clear();
    this.#known.set(hash, pattern);
    return pattern;
  }

  /** Fills `ends`, and returns a hash of the level and of all that doesn't vary. */
  #split(bytes: Buffer, start: number, end: number, level: string): number {
    const ends = this.#ends;
    let [hash, second, parts, at] = [0x811c9dc5 | 0, 0, 0, start];
    for (let i = 0; i < level.length; i++) hash = Math.imul(hash ^ level.charCodeAt(i), 0x01000193);
    while (at < end) {
      const first = at;
      let isRest = parts >= 2 * wordsMax;
      for (; at < end && !isRest; at++) {
        const byte = bytes[at]!;
        const kind = classOf[byte];
        if (kind !== delimiter && kind !== lineBreak && !(byte === colon && at > first && bytes[at - 1] === quote))
          break;
        hash = Math.imul(hash ^ byte, 0x01000193);
        isRest = kind === lineBreak || at - first >= wordBytesMax;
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
    this.#parts = parts;
    return (hash >>> 0) * 0x10_0000 + (second >>> 12);
  }

  #place(parts: string[], level: string): Pattern<T> | undefined {
    const shape = JSON.stringify([level, ...parts.map((part, i) => (i % 2 === 0 || isKey(parts, i) ? part : ''))]);
    const candidates = this.#byShape.get(shape) ?? [];
    let best: Pattern<T> | undefined;
    let bestSimilarity = -1;
    for (const candidate of candidates) {
      const similarity = candidate.similarity(parts);
      if (similarity > bestSimilarity) [best, bestSimilarity] = [candidate, similarity];
    }
    const isFull = candidates.length >= patternsOfShapeMax || this.patterns.length >= patternsMax;
    if (bestSimilarity >= 0.5 || isFull) {
      best?.join(parts);
      return best;
    }
    const pattern = new Pattern(level, parts, this.#newData());
    this.#byShape.set(shape, [...candidates, pattern]);
    this.patterns.push(pattern);
    return pattern;
  }
}
