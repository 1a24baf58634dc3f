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

// The classes of a byte are bits in different bytes of a number, so that it can hold the classes of eight bytes.
const isId = 1;
const isLetter = 1 << 8;
/** A letter that isn't a hexadecimal digit. Four letters need one of them, or else ids would fill the filter of words. */
const isBeyondHex = 1 << 16;
const isBeyondAscii = 1 << 24;

const classes = Int32Array.from({ length: 256 }, (_, byte) => {
  const character = String.fromCharCode(byte);
  if (byte >= 0x80) return isLetter | isBeyondHex | isBeyondAscii;
  if (/[g-z]/i.test(character)) return isId | isLetter | isBeyondHex;
  if (/[a-f]/i.test(character)) return isId | isLetter;
  return /[0-9-]/.test(character) ? isId : 0;
});

const smallLetters = Uint8Array.from({ length: 256 }, (_, byte) => (byte >= 0x41 && byte <= 0x5a ? byte | 0x20 : byte));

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

/** The classes of up to eight bytes. The bits of the first byte are the lowest. */
function classesAt(bytes: Uint8Array, at: number, end: number): number {
  if (at + 8 <= end)
    return (
      classes[bytes[at]!]! |
      (classes[bytes[at + 1]!]! << 1) |
      (classes[bytes[at + 2]!]! << 2) |
      (classes[bytes[at + 3]!]! << 3) |
      (classes[bytes[at + 4]!]! << 4) |
      (classes[bytes[at + 5]!]! << 5) |
      (classes[bytes[at + 6]!]! << 6) |
      (classes[bytes[at + 7]!]! << 7)
    );
  let all = 0;
  for (let i = 0; at + i < end; i++) all |= classes[bytes[at + i]!]! << i;
  return all;
}

const lowestBit = (bits: number): number => 31 - Math.clz32(bits & (0 - bits));

/**
 * Adds the keys of text with one byte for each character. Returns false if a byte has the class `stopAt`. It takes eight
 * bytes at a time, because this is a large part of the CPU time of ingest.
 */
function addKeys({ words, ids }: TextKeys, bytes: Uint8Array, start: number, end: number, stopAt: number): boolean {
  const stopBits = Math.imul(stopAt, 255);
  // A bit for each of these eight bytes, above three bits for those before them.
  let letters = 0;
  let beyondHex = 0;
  let idLength = 0;
  for (let at = start; at < end; at += 8) {
    const all = classesAt(bytes, at, end);
    if ((all & stopBits) !== 0) return false;
    letters = (letters >> 8) | (((all >> 8) & 255) << 3);
    beyondHex = (beyondHex >> 8) | (((all >> 16) & 255) << 3);
    const pairs = letters & (letters >> 1);
    const inPairs = beyondHex | (beyondHex >> 1);
    let starts = pairs & (pairs >> 2) & (inPairs | (inPairs >> 2));
    for (let gram = 0, next = -1; starts !== 0; starts &= starts - 1) {
      const first = at - 3 + lowestBit(starts);
      if (first !== next)
        gram =
          (smallLetters[bytes[first]!]! << 16) |
          (smallLetters[bytes[first + 1]!]! << 8) |
          smallLetters[bytes[first + 2]!]!;
      gram = (gram << 8) | smallLetters[bytes[first + 3]!]!;
      next = first + 1;
      words.add(gram);
    }
    const others = ~all & 255;
    if (others === 0) {
      idLength += 8;
      continue;
    }
    const idEnd = at + lowestBit(others);
    if (idEnd - at + idLength >= idLengthMin) addIdKeys(ids, bytes, at - idLength, idEnd);
    idLength = Math.clz32(others) - 24;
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
