// Turns text into the keys of filters. A key depends only on the characters that it is made of, not on those around
// them. So each key of a part of a text is also a key of the whole text, and a search never misses a match.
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
}

const idLengthMin = 16;
const idGramLength = 8;
const idWindow = idLengthMin - idGramLength + 1;

const isId = 1;
const isLetter = 2;
/** A letter that isn't a hexadecimal digit. Four letters need one of them, or else ids would fill the filter of words. */
const isBeyondHex = 4;
const isBeyondAscii = 8;

const classes = Uint8Array.from({ length: 256 }, (_, byte) => {
  const character = String.fromCharCode(byte);
  if (byte >= 0x80) return isLetter | isBeyondHex | isBeyondAscii;
  if (/[g-z]/i.test(character)) return isId | isLetter | isBeyondHex;
  if (/[a-f]/i.test(character)) return isId | isLetter;
  return /[0-9-]/.test(character) ? isId : 0;
});

const smallLetters = Uint8Array.from({ length: 256 }, (_, byte) => (byte >= 0x41 && byte <= 0x5a ? byte | 0x20 : byte));

/** For each byte, its small letter and, in the lower eight bits, its class. */
const entries = Int32Array.from(classes, (own, byte) => (smallLetters[byte]! << 8) | own);

const shortFolded = new Uint8Array(16 << 10);

/** Adds the keys of the UTF-8 text from `start` to `end`. */
export function addTextKeys(keys: TextKeys, bytes: Uint8Array, start: number, end: number): void {
  if (addKeys(keys, bytes, start, end, isBeyondAscii)) return;
  const folded = end - start <= shortFolded.length ? shortFolded : new Uint8Array(end - start);
  let length = 0;
  let previous = 0;
  visitSymbols(bytes, start, end, (symbol) => {
    folded[length++] = symbol < 0x80 ? symbol : 0x80 | (symbol & 0x7f);
    if (isIdeograph(symbol) && isIdeograph(previous)) keys.words.add((previous << 16) | symbol);
    previous = symbol;
  });
  addKeys(keys, folded, 0, length, 0);
}

/** Text is taken in pieces of this size. */
const grams = new Int32Array(4096);

/** Adds the keys of text with one byte for each character. Returns false if a byte has the class `stopAt`. */
function addKeys({ words, ids }: TextKeys, bytes: Uint8Array, start: number, end: number, stopAt: number): boolean {
  let gram = 0;
  /** The classes of the last four bytes. */
  let recent = 0;
  let seen = 0;
  let idLength = 0;
  for (let from = start; from < end; from += grams.length) {
    const to = Math.min(end, from + grams.length);
    let count = 0;
    for (let at = from; at < to; at++) {
      const entry = entries[bytes[at]!]!;
      gram = (gram << 8) | (entry >> 8);
      recent = (recent << 8) | (entry & 255);
      seen |= entry;
      // Counts four letters of which one is beyond hex. A branch would be mispredicted at each word.
      grams[count] = gram;
      count += (((~recent & 0x02020202) - 1) & (0 - (recent & 0x04040404))) >>> 31;
      if (idLength >= idLengthMin && (entry & isId) === 0) addIdKeys(ids, bytes, at - idLength, at);
      idLength = (idLength + 1) & (0 - (entry & isId));
    }
    if ((seen & stopAt) !== 0) return false;
    for (let i = 0; i < count; i++) words.add(grams[i]!);
  }
  if (idLength >= idLengthMin) addIdKeys(ids, bytes, end - idLength, end);
  return true;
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
export function traceKey(bytes: Uint8Array, start: number, end: number): number {
  let hash = 0x811c9dc5 | 0;
  for (let at = start; at < end; at++) hash = Math.imul(hash ^ smallLetters[bytes[at]!]!, 0x01000193);
  return hash;
}

/** The finalizer of MurmurHash3. */
export function mix(key: number): number {
  let hash = Math.imul(key ^ (key >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}
