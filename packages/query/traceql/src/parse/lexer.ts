import { ParseError } from '@signaldb/query-kit/errors';
import { type Position, parseError } from '../errors.ts';
import { comparisonOperators, logicalOperators, structuralOperators } from '../operators.ts';

/** A token of a query. `text` is the original text, and `value` is its meaning if that differs. */
export type Token = { readonly at: Position; readonly end: Position; readonly text: string } & (
  | { readonly type: 'word' | 'symbol' | 'end' }
  | { readonly type: 'string'; readonly value: string }
  | { readonly type: 'int' | 'duration'; readonly value: bigint }
  | { readonly type: 'float'; readonly value: number }
  /** `scope` as it was written: empty for `.name`, `parent.span` for `parent.span.name`. `name` has no quotes. */
  | { readonly type: 'attribute'; readonly scope: string; readonly name: string }
  /** Fields such as `span:duration`. */
  | { readonly type: 'scopedIntrinsic'; readonly value: string }
);

type Bare<T> = T extends unknown ? Omit<T, 'at' | 'end' | 'text'> : never;

const attributeScopes = new Set(['', 'resource', 'span', 'event', 'link', 'instrumentation', 'parent']);
const scopeOfParent = /\.(resource|span|event|link|instrumentation)(?=\.)/y;
const intrinsicScopes = new Set(['span', 'trace', 'event', 'link', 'instrumentation']);
// Longest first, so that `&>>` isn't read as `&>` and `>`.
const symbols = [...comparisonOperators, ...structuralOperators, ...logicalOperators, ...'{}(),|!+-*/%^'].toSorted(
  (a, b) => b.length - a.length,
);
const symbolsByFirst = Map.groupBy(symbols, (symbol) => symbol[0]!);
const nsPerUnit = new Map([
  ['ns', 1],
  ['us', 1e3],
  ['µs', 1e3],
  ['μs', 1e3],
  ['ms', 1e6],
  ['s', 1e9],
  ['m', 60e9],
  ['h', 3600e9],
  ['d', 86_400e9],
  ['w', 7 * 86_400e9],
  ['y', 365 * 86_400e9],
]);
const number = /[0-9]+(?:\.[0-9]*)?(?:[eE][+-]?[0-9]+)?|\.[0-9]+(?:[eE][+-]?[0-9]+)?/y;
const durationPart = /([0-9]+(?:\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h|d|w|y)/y;
/** The greatest integer: 64 bits with a sign. */
const intMax = 2n ** 63n - 1n;
const word = /[A-Za-z_][A-Za-z0-9_]*/y;
// The characters of an attribute's name. It may contain everything except those that end it, for example - / : @.
const attributePart = /[^\s{}()=~!<>&|^,"]+/y;
const rawName = /`[^`\n]+`/y;
const escapes: Readonly<Record<string, string>> = {
  n: '\n',
  r: '\r',
  t: '\t',
  a: '\x07',
  b: '\b',
  f: '\f',
  v: '\v',
  '\\': '\\',
  '"': '"',
};
/** Bytes of UTF-8 text, in hexadecimal or octal: `\xc3\xa9` is é. */
const escapedBytes = /(?:\\x[0-9a-fA-F]{2}|\\[0-3][0-7]{2})+/y;

/** The greatest length of a query in UTF-16 units, which is the same as Tempo's. */
export const queryLengthMax = 128 * 1024;

/** Splits a query into tokens. The last one has the type `end`. Throws {@link ParseError}. */
export function tokenize(text: string): Token[] {
  if (text.length > queryLengthMax)
    throw parseError({ line: 1, column: 1 }, `the query is longer than ${queryLengthMax} characters`);
  return new Lexer(text).all();
}

/** The value of a quoted string, with escapes resolved; undefined for any other text. */
export function readQuoted(text: string): string | undefined {
  if (!/^["`]/.test(text)) return undefined;
  try {
    const [only, end] = tokenize(text);
    return only?.type === 'string' && end?.type === 'end' ? only.value : undefined;
  } catch (error) {
    if (error instanceof ParseError) return undefined;
    throw error;
  }
}

const nanoseconds = (count: string, perUnit: number): bigint =>
  count.includes('.') ? BigInt(Math.round(Number(count) * perUnit)) : BigInt(count) * BigInt(perUnit);

class Lexer {
  readonly #text: string;
  #offset = 0;
  #line = 1;
  #lineStart = 0;
  #isAfterMinus = false;

  constructor(text: string) {
    this.#text = text;
  }

  all(): Token[] {
    const tokens: Token[] = [];
    for (;;) {
      this.#skipSpace();
      const at = this.#here();
      const from = this.#offset;
      const bare = this.#next();
      tokens.push({ ...bare, at, end: this.#here(), text: this.#text.slice(from, this.#offset) } as Token);
      if (bare.type === 'end') return tokens;
      this.#isAfterMinus = tokens.at(-1)!.text === '-';
    }
  }

  #here(): Position {
    return { line: this.#line, column: this.#offset - this.#lineStart + 1 };
  }

  #fail(reason: string, at: Position = this.#here()): never {
    throw parseError(at, reason);
  }

  #match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#offset;
    const found = pattern.exec(this.#text)?.[0];
    if (found) this.#offset += found.length;
    return found;
  }

  #skipSpace(): void {
    for (;;) {
      const c = this.#text[this.#offset];
      if (c === '\n') {
        this.#line++;
        this.#lineStart = this.#offset + 1;
      } else if (c === '/' && this.#text[this.#offset + 1] === '/') {
        const end = this.#text.indexOf('\n', this.#offset);
        this.#offset = end < 0 ? this.#text.length : end;
        continue;
      } else if (c === '/' && this.#text[this.#offset + 1] === '*') {
        this.#skipBlockComment();
        continue;
      } else if (c === undefined || !/\s/.test(c)) {
        return;
      }
      this.#offset++;
    }
  }

  #skipBlockComment(): void {
    const end = this.#text.indexOf('*/', this.#offset + 2);
    if (end < 0) this.#fail('the comment is not closed by */');
    // Only the comment itself is searched. Otherwise, many comments would take as long as the square of their number.
    const lines = this.#text.slice(this.#offset, end).split('\n');
    if (lines.length > 1) {
      this.#line += lines.length - 1;
      this.#lineStart = end - lines.at(-1)!.length;
    }
    this.#offset = end + 2;
  }

  #next(): Bare<Token> {
    const c = this.#text[this.#offset];
    if (c === undefined) return { type: 'end' };
    if (c === '"' || c === '`') return { type: 'string', value: this.#string(c) };
    if (/[0-9]/.test(c) || (c === '.' && /[0-9]/.test(this.#text[this.#offset + 1] ?? ''))) return this.#number();
    if (c === '.') return this.#attribute('');
    const symbol = symbolsByFirst.get(c)?.find((s) => this.#text.startsWith(s, this.#offset));
    if (symbol === undefined) {
      const found = this.#match(word);
      if (found) return this.#afterWord(found);
      this.#fail(`unexpected ${JSON.stringify(String.fromCodePoint(this.#text.codePointAt(this.#offset)!))}`);
    }
    this.#offset += symbol.length;
    return { type: 'symbol' };
  }

  #afterWord(found: string): Bare<Token> {
    const next = this.#text[this.#offset];
    if (next === '.' && attributeScopes.has(found)) {
      const inner = found === 'parent' ? this.#match(scopeOfParent) : undefined;
      return this.#attribute(`${found}${inner ?? ''}`);
    }
    if (next === ':' && intrinsicScopes.has(found)) {
      this.#offset++;
      const name = this.#match(word);
      if (!name) this.#fail(`a field is missing after ${found}:`);
      return { type: 'scopedIntrinsic', value: `${found}:${name}` };
    }
    return { type: 'word' };
  }

  #attribute(scope: string): Bare<Token> {
    const at = this.#here();
    this.#offset++; // the dot
    // A name that begins with a backtick may have any characters up to the next one. Later backticks are ordinary
    // characters.
    let name = this.#match(rawName)?.slice(1, -1) ?? '';
    for (;;) {
      const part = this.#text[this.#offset] === '"' ? this.#string('"', 'name') : this.#match(attributePart);
      if (part === undefined) break;
      name += part;
    }
    if (!name) this.#fail('an attribute name is missing after the dot', at);
    return { type: 'attribute', scope, name };
  }

  #number(): Bare<Token> {
    const at = this.#here();
    const spelled = this.#duration();
    if (spelled !== undefined) return { type: 'duration', value: this.#whole(spelled, at) };
    const found = this.#match(number)!;
    if (/[A-Za-z_]/.test(this.#text[this.#offset] ?? ''))
      this.#fail(`"${found}${this.#match(word)}" is neither a number nor a duration`, at);
    if (!/^[0-9]+$/.test(found)) return { type: 'float', value: Number(found) };
    return { type: 'int', value: this.#whole(BigInt(found), at) };
  }

  #whole(value: bigint, at: Position): bigint {
    // The least integer is one further from zero than the greatest.
    if (value > (this.#isAfterMinus ? intMax + 1n : intMax)) this.#fail('the number does not fit 64 bits', at);
    return value;
  }

  /** Reads a duration such as `1h30m` in nanoseconds. If there is none, returns undefined and doesn't move. */
  #duration(): bigint | undefined {
    let ns: bigint | undefined;
    let end = this.#offset;
    for (;;) {
      durationPart.lastIndex = end;
      const [part, count, unit] = durationPart.exec(this.#text) ?? [];
      if (part === undefined) break;
      const perUnit = nsPerUnit.get(unit!)!;
      ns = (ns ?? 0n) + nanoseconds(count!, perUnit);
      end += part.length;
    }
    if (ns === undefined || /[A-Za-z0-9_.]/.test(this.#text[end] ?? '')) return undefined;
    this.#offset = end;
    return ns;
  }

  /** As in Tempo, a quoted name may have line breaks, but a text only between backticks. */
  #string(quote: string, what: 'text' | 'name' = 'text'): string {
    const at = this.#here();
    let value = '';
    for (this.#offset++; ; this.#offset++) {
      const c = this.#text[this.#offset];
      if (c === undefined) this.#fail(`the string is not closed by ${quote}`, at);
      if (c === quote) break;
      if (c === '\n') {
        if (quote === '"' && what === 'text') this.#fail('a line break in a string: write \\n', at);
        this.#line++;
        this.#lineStart = this.#offset + 1;
      }
      value += c === '\\' && quote === '"' ? this.#escape() : c;
    }
    this.#offset++;
    return value;
  }

  /** Starts at the backslash and ends at the last character of the escape sequence. */
  #escape(): string {
    const bytes = this.#match(escapedBytes);
    if (bytes !== undefined) {
      this.#offset--;
      const numbers = bytes.split('\\').slice(1);
      return Buffer.from(numbers.map((code) => Number(code.startsWith('x') ? `0${code}` : `0o${code}`))).toString();
    }
    const c = this.#text[++this.#offset] ?? '';
    const length = { x: 2, u: 4, U: 8 }[c];
    if (length) {
      const digits = this.#text.slice(this.#offset + 1, this.#offset + 1 + length);
      const code = /^[0-9a-fA-F]+$/.test(digits) && digits.length === length ? Number.parseInt(digits, 16) : Number.NaN;
      if (!(code <= 0x10ffff)) this.#fail(`bad escape \\${c}${digits}`);
      this.#offset += length;
      return String.fromCodePoint(code);
    }
    return escapes[c] ?? this.#fail(`unknown escape \\${c}`);
  }
}
