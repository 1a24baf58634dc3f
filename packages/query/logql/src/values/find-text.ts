// Searches for a text in linear time. `indexOf` is linear only for short texts: with a long one such as "abaaa…", it
// compares all of it at each position of a line "aaa…", and nothing can interrupt that.

/** V8 and Node prepare their searches for this many characters. */
const nativeLengthMax = 250;

/** Strings or buffers. */
interface Text<T> {
  readonly length: number;
  readonly [index: number]: unknown;
  indexOf(part: T, from?: number): number;
  slice(start: number, end: number): T;
}

/** Returns a search for `part`, which gives the same results as `indexOf`. */
export function finderOf<T extends Text<T>>(part: T): (text: T, from?: number) => number {
  if (part.length <= nativeLengthMax) return (text, from) => text.indexOf(part, from);
  // The algorithm of Knuth, Morris and Pratt. `borders[n]` is the longest end of the first n characters that is also
  // their start.
  const borders = new Int32Array(part.length + 1);
  const advance = (matched: number, character: unknown): number => {
    while (matched > 0 && part[matched] !== character) matched = borders[matched]!;
    return part[matched] === character ? matched + 1 : 0;
  };
  for (let n = 1; n < part.length; n++) borders[n + 1] = advance(borders[n]!, part[n]);
  const head = part.slice(0, nativeLengthMax);
  return (text, from = 0) => {
    for (let at = from, matched = 0; at < text.length; at++) {
      if (matched === 0) at = text.indexOf(head, at);
      if (at < 0) break;
      matched = advance(matched, text[at]);
      if (matched === part.length) return at + 1 - matched;
    }
    return -1;
  };
}

/** The same as `text.split(separator)`. The separator must not be empty. */
export function splitText(text: string, separator: string): string[] {
  const find = finderOf<string>(separator);
  const parts: string[] = [];
  let from = 0;
  for (let at = find(text); at >= 0; at = find(text, from)) {
    parts.push(text.slice(from, at));
    from = at + separator.length;
  }
  parts.push(text.slice(from));
  return parts;
}
