// Maps characters to symbols, so that characters which any engine treats as equal without regard to case have the same
// symbol. The symbols are stored in files, so they must not depend on the version of Unicode that Node has. New versions
// add capitals for rare letters; therefore all rare letters share one symbol.

/** The symbol of characters that separate words. */
const separator = 0x20;
/** The symbol of all characters that have none of their own. */
const other = 0x80;

type Ranges = readonly (readonly [first: number, last: number])[];

/** The small letters of ASCII, Latin-1, Greek and Cyrillic. */
const smallLetters: Ranges = [
  [0x61, 0x7a],
  [0xdf, 0xff],
  [0x3b1, 0x3c9],
  [0x430, 0x45f],
];

/** Chinese, Japanese and Korean, where two characters are often a word. */
const ideographs: Ranges = [
  [0x3040, 0xa4cf],
  [0xac00, 0xd7ff],
];

/** The scripts from Hebrew to Myanmar and from Hangul Jamo to Ethiopic have no case either. */
const caseless: Ranges = [[0x590, 0x109f], [0x1100, 0x139f], ...ideographs];

const isIn = (ranges: Ranges, code: number): boolean => ranges.some(([first, last]) => code >= first && code <= last);

export const isIdeograph = (symbol: number): boolean => symbol >= ideographs[0]![0];

const dottedCapitalI = 0x130;
const replacement = 0xfffd;

function computeSymbol(code: number): number {
  // Decoders put this character in place of invalid bytes, so it has their symbol.
  if (code === replacement) return separator;
  if (code === dottedCapitalI) return 0x69;
  if (isIn(caseless, code)) return code;
  const character = String.fromCharCode(code);
  const capital = character.toUpperCase();
  const small = (capital.length === 1 ? capital : character).toLowerCase();
  return small.length === 1 && isIn(smallLetters, small.charCodeAt(0)) ? small.charCodeAt(0) : other;
}

const known = new Uint16Array(0x10000);

/** The symbol of a code point beyond ASCII. It may be an ASCII letter, as for the Kelvin sign. */
export function symbolOf(code: number): number {
  if (code > 0xffff) return other;
  known[code] ||= computeSymbol(code);
  return known[code]!;
}

/** Calls `visit` for each character of UTF-8 text: with its code if it is ASCII, otherwise with its symbol. */
export function visitSymbols(bytes: Uint8Array, start: number, end: number, visit: (symbol: number) => void): void {
  for (let at = start; at < end; ) {
    const lead = bytes[at++]!;
    if (lead < 0x80) {
      visit(lead);
      continue;
    }
    const following = lead >= 0xf0 ? 3 : lead >= 0xe0 ? 2 : 1;
    let code = lead & (0x3f >> following);
    let taken = 0;
    for (; taken < following && at < end && (bytes[at]! & 0xc0) === 0x80; taken++)
      code = (code << 6) | (bytes[at++]! & 0x3f);
    visit(lead >= 0xc2 && taken === following ? symbolOf(code) : separator);
  }
}
