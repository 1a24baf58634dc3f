// A long list of values in a regular expression. Its sorted values serve as a trie: those with a common prefix are
// neighbours, and each further character narrows their range by binary search.
import type { ListSpan } from './scan.ts';

/** Stands for `.` in a value. This noncharacter sorts last. */
const anyCharacter = 0xffff;
const lineFeed = 10;

/** `foldCase` for one letter. */
export function foldLetter(letter: string): string {
  // The dotless i is the one letter that differs from the lower case of its upper case.
  const forms = letter === 'ı' ? [] : [letter.toUpperCase().toLowerCase(), letter.toLowerCase()];
  return forms.find((form) => form.length === letter.length) ?? letter;
}

/** The lower-case letters that `foldLetter` changes, such as the final sigma. A test compares all characters. */
const variants = /[\u0345\u00b5\u017f\u03c2\u03d0\u03d1\u03d5\u03d6\u03f0\u03f1\u03f5\u1c80-\u1c88\u1e9b\u1fbe]/g;

/** Maps the letters that RE2 treats as equal to one of them. Offsets stay the same. */
export function foldCase(text: string): string {
  const lower = text.toLowerCase();
  // The dotted capital I is the one letter whose lower case is longer.
  if (lower.length !== text.length) return text.split('İ').map(foldCase).join('İ');
  return lower.replace(variants, foldLetter);
}

const pairAt = (text: string, at: number): number => ((text.charCodeAt(at) & 63) << 6) | (text.charCodeAt(at + 1) & 63);

/** Gets the end of an occurrence, and the value's index in the expression. */
type OnValue = (end: number, index: number) => void;

export class ValueList {
  readonly span: ListSpan;
  readonly #values: readonly string[];
  readonly #indexes: readonly number[];
  /** 1 for each pair of characters with which a value may start. It saves most searches in a long text. */
  readonly #starts = new Uint8Array(1 << 12);

  constructor(span: ListSpan) {
    this.span = span;
    const dot = String.fromCharCode(anyCharacter);
    const values = span.values.map((value) => this.prepare(value.replace(/\\(.)|\./g, (_, plain) => plain ?? dot)));
    // Of equal values, only the first can match.
    const firstIndex = new Map(values.map((value, index) => [value, index] as const).reverse());
    this.#values = [...firstIndex.keys()].sort();
    this.#indexes = this.#values.map((value) => firstIndex.get(value)!);
    for (const value of values) this.#starts[pairAt(value, 0)] = 1;
    if (values.some((value) => value.length < 2 || value.slice(0, 2).includes(dot))) this.#starts.fill(1);
  }

  /** Converts a text for `forEachAt`. */
  prepare(text: string): string {
    return this.span.flags.ignoresCase ? foldCase(text) : text;
  }

  /** Reports each value that occurs at an offset. */
  forEachAt(prepared: string, offset: number, onValue: OnValue): void {
    if (this.#starts[pairAt(prepared, offset)] === 1) this.#walk(prepared, offset, 0, 0, this.#values.length, onValue);
  }

  /** The indexes of the values that occur anywhere in a text, up to about `countMax`. */
  indexesIn(text: string, countMax = Infinity): Set<number> {
    const [prepared, found] = [this.prepare(text), new Set<number>()];
    const add: OnValue = (_, index) => found.add(index);
    for (let at = 0; at <= text.length && found.size < countMax; at++) this.forEachAt(prepared, at, add);
    return found;
  }

  /** The first `depth` characters of the values from `from` to `to` have matched the text before `at`. */
  #walk(text: string, at: number, depth: number, from: number, to: number, onValue: OnValue): void {
    for (; from < to; at++, depth++) {
      if (this.#values[from]!.length === depth) onValue(at, this.#indexes[from++]!);
      if (at >= text.length) return;
      const code = text.charCodeAt(at);
      const dots = this.#firstWith(anyCharacter, depth, from, to);
      const width = text.codePointAt(at)! > 0xffff ? 2 : 1;
      const dotMatches = dots < to && (code !== lineFeed || this.span.flags.dotAll);
      const equal = this.#firstWith(code, depth, from, dots);
      const equalEnd = this.#firstWith(code + 1, depth, equal, dots);
      if (dotMatches && equal === equalEnd) {
        from = dots;
        at += width - 1;
        continue;
      }
      if (dotMatches) this.#walk(text, at + width, depth + 1, dots, to, onValue);
      from = equal;
      to = equalEnd;
    }
  }

  /** The first value in a range whose character at `depth` is at least `code`. */
  #firstWith(code: number, depth: number, from: number, to: number): number {
    if (from === to || this.#values[from]!.charCodeAt(depth) >= code) return from;
    if (this.#values[to - 1]!.charCodeAt(depth) < code) return to;
    while (from < to) {
      const middle = (from + to) >>> 1;
      if (this.#values[middle]!.charCodeAt(depth) < code) from = middle + 1;
      else to = middle;
    }
    return from;
  }
}
