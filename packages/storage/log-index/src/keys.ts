// Turns text into the keys of filters. A key depends only on the characters that it is made of, not on those around
// them. So each key of a part of a text is also a key of the whole text, and a search never misses a match.
import { fnv1aLowerCase, mix } from '@signaldb/hash';
import { isIdeograph, visitSymbols } from './fold.ts';

/** Takes 32-bit keys, of which many are repeated. */
export interface Keys {
  add(key: number): void;
}

export interface TextKeys {
  /** Gets a key for each four letters in a row, and for each two ideographs. */
  readonly words: Keys;
  /** Gets at least one key for each 16 letters, digits and hyphens in a row. */
  readonly ids: Keys;
  /** The keys that `words` has already. It only saves time. */
  readonly known?: KnownWords;
}

const idLengthMin = 16;
const idGramLength = 8;
const idWindow = idLengthMin - idGramLength + 1;

// The classes of a byte. Its lowest bits are the number of a letter from 1, or 0 for other ASCII.
const letterBits = 5;
const letterMask = (1 << letterBits) - 1;
/** The number of all bytes beyond ASCII, which count as letters. */
const beyondAscii = letterMask;
/** Four letters need one after `f`, or else ids would fill the filter of words. */
const hexLetters = 6;
const isId = 1 << letterBits;

const classes = Int32Array.from({ length: 256 }, (_, byte) => {
  const character = String.fromCharCode(byte);
  if (byte >= 0x80) return beyondAscii;
  if (/[a-z]/i.test(character)) return isId | (byte & letterMask);
  return /[0-9-]/.test(character) ? isId : 0;
});

const gramMask = (1 << (4 * letterBits)) - 1;

/** Marks the runs of four ASCII characters that were seen, by their numbers. Most runs in a block of lines are repeated. */
export class KnownWords {
  /** A run is known if it has the current mark. */
  readonly #marks = new Uint8Array(gramMask + 1);
  #mark = 1;

  clear(): void {
    this.#mark = (this.#mark % 255) + 1;
    if (this.#mark === 1) this.#marks.fill(0);
  }

  /** Adds the keys of the runs that aren't known. Returns false at a byte beyond ASCII. */
  addNew(words: Keys, bytes: Uint8Array, start: number, end: number): boolean {
    const marks = this.#marks;
    for (let at = start, gram = 0; ; at++) {
      at = firstUnmarked(marks, this.#mark, bytes, at, end, gram);
      if (at === end) return true;
      if (bytes[at]! >= 0x80) return false;
      gram = 0;
      for (let i = Math.max(start, at - 3); i <= at; i++)
        gram = (gram << letterBits) | (classes[bytes[i]!]! & letterMask);
      marks[gram] = this.#mark;
      if (at - 3 >= start) addWord(words, bytes, at - 3);
    }
  }
}

/**
 * The last byte of the first run that lacks the mark, or `end`. This loop is a large part of the CPU time of ingest. It has
 * no call, and no branch that depends on where words begin and end.
 */
function firstUnmarked(
  marks: Uint8Array,
  mark: number,
  bytes: Uint8Array,
  from: number,
  end: number,
  before: number,
): number {
  for (let at = from, gram = before; at < end; at++) {
    gram = ((gram << letterBits) | (classes[bytes[at]!]! & letterMask)) & gramMask;
    if (marks[gram] !== mark) return at;
  }
  return end;
}

const smallLetters = Uint8Array.from({ length: 256 }, (_, byte) => (byte >= 0x41 && byte <= 0x5a ? byte | 0x20 : byte));

const shortFolded = new Uint8Array(16 << 10);

/** Adds the keys of the UTF-8 text from `start` to `end`. */
export function addTextKeys(keys: TextKeys, bytes: Uint8Array, start: number, end: number): void {
  if (keys.known?.addNew(keys.words, bytes, start, end)) {
    addIds(keys.ids, bytes, start, end);
    return;
  }
  const folded = end - start <= shortFolded.length ? shortFolded : new Uint8Array(end - start);
  let length = 0;
  let previous = 0;
  visitSymbols(bytes, start, end, (symbol) => {
    folded[length++] = symbol < 0x80 ? symbol : 0x80 | (symbol & 0x7f);
    if (isIdeograph(symbol) && isIdeograph(previous)) keys.words.add((previous << 16) | symbol);
    previous = symbol;
  });
  for (let at = 0; at + 4 <= length; at++) addWord(keys.words, folded, at);
  addIds(keys.ids, folded, 0, length);
}

/** Finds the ids of a text. It looks back from the last byte that an id would have, so it skips most bytes. */
function addIds(ids: Keys, bytes: Uint8Array, start: number, end: number): void {
  for (let first = start; first + idLengthMin <= end; ) {
    let at = first + idLengthMin - 1;
    while (at >= first && classes[bytes[at]!]! >= isId) at--;
    if (at < first) {
      for (at = first + idLengthMin; at < end && classes[bytes[at]!]! >= isId; ) at++;
      addIdKeys(ids, bytes, first, at);
    }
    first = at + 1;
  }
}

/** Adds the key of four bytes, if they are letters and not all hexadecimal digits. */
function addWord(words: Keys, bytes: Uint8Array, start: number): void {
  let key = 0;
  let greatest = 0;
  for (let at = start; at < start + 4; at++) {
    const letter = classes[bytes[at]!]! & letterMask;
    if (letter === 0) return;
    greatest = Math.max(greatest, letter);
    key = (key << 8) | smallLetters[bytes[at]!]!;
  }
  if (greatest > hexLetters) words.add(key);
}

const windowHashes = new Int32Array(16);

/** Of the hashes of all eight characters in a row, adds the least one of each window: about one in five. */
function addIdKeys(ids: Keys, bytes: Uint8Array, start: number, end: number): void {
  let low = 0;
  let high = 0;
  let least = 0;
  let leastAt = -1;
  for (let at = start; at < end; at++) {
    high = (high << 8) | (low >>> 24);
    low = (low << 8) | smallLetters[bytes[at]!]!;
    const hash = mix(low ^ Math.imul(high, 0x9e3779b1));
    windowHashes[at & 15] = hash;
    if (at - start + 1 < idLengthMin) continue;
    if (leastAt > at - idWindow && hash >= least) continue;
    least = hash;
    leastAt = at;
    for (let before = at - 1; before > at - idWindow; before--) {
      if (windowHashes[before & 15]! >= least) continue;
      least = windowHashes[before & 15]!;
      leastAt = before;
    }
    ids.add(least);
  }
}

/** The key of a trace id: FNV-1a of its bytes in lower case. */
export const traceKey = fnv1aLowerCase;
