// What the lexers of the query languages share: positions, errors, and the string literals of Go
// (https://go.dev/ref/spec#String_literals).
import { ParseError, type Position } from '../errors/index.ts';
import { parserLimits } from './limits.ts';

/** A token. Keywords are words, because most of them can also be names. The last token has the kind `end`. */
export interface Token {
  readonly kind: 'word' | 'symbol' | 'string' | 'end' | (string & {});
  readonly text: string;
  /** The offset in the query. */
  readonly start: number;
}

/** How a language spells keywords and errors. Its clients know the errors' form. */
export interface Syntax {
  readonly ignoresCase: boolean;
  message(position: Position, reason: string): string;
  /** The reason for a token that doesn't fit. */
  unexpected(token: Token, expected: string): string;
}

export function positionIn(query: string, offset: number): Position {
  const lines = query.slice(0, offset).split('\n');
  return { line: lines.length, column: [...lines.at(-1)!].length + 1 };
}

/** A query, and a lexer's offset in it. */
export class Scanner {
  readonly query: string;
  readonly syntax: Syntax;
  offset = 0;

  constructor(query: string, syntax: Syntax) {
    this.query = query;
    this.syntax = syntax;
  }

  /** Yields the tokens. `read` is called at the start of each, after what the sticky pattern `ignored` matches. */
  *tokens<T extends Token>(ignored: RegExp, read: (start: number) => T, end: (start: number) => T): Generator<T> {
    const { lengthMax, tokensMax } = parserLimits;
    if (this.query.length > lengthMax) this.fail(`the query is longer than ${lengthMax} characters`, 0);
    for (let count = 0; this.offset < this.query.length; ) {
      if (this.match(ignored)) continue;
      if (++count > tokensMax)
        this.fail(`the query has more than ${tokensMax} tokens; write lists as regular expressions`);
      yield read(this.offset);
    }
    yield end(this.offset);
  }

  /** Consumes what a sticky pattern matches. */
  match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.offset;
    const found = pattern.exec(this.query)?.[0];
    this.offset += found?.length ?? 0;
    return found;
  }

  /** The next character. */
  get character(): string {
    return this.offset < this.query.length ? String.fromCodePoint(this.query.codePointAt(this.offset)!) : '';
  }

  /** Consumes the string that starts here with a quote, and returns its value. See `unescapeString`. */
  string({ allowsLineBreaks = false } = {}): string {
    const { query, offset: start } = this;
    const quote = query[start]!;
    const isRaw = quote === '`';
    let end = start + 1;
    for (; query[end] !== quote; end += query[end] === '\\' && !isRaw ? 2 : 1) {
      if (end >= query.length) this.fail(`unterminated string; close it with ${quote}`);
      if (query[end] === '\n' && !isRaw && !allowsLineBreaks)
        this.fail(`unterminated string; close it with ${quote}, or write the line break as \\n`);
    }
    this.offset = end + 1;
    const body = query.slice(start + 1, end);
    if (isRaw) return body;
    return unescapeString(body, quote, (sequence, at) =>
      this.fail(`invalid escape sequence ${sequence}; write a backslash as \\\\, or use backticks`, start + 1 + at),
    );
  }

  fail(reason: string, at: number | Position = this.offset): never {
    const position = typeof at === 'number' ? positionIn(this.query, at) : at;
    throw new ParseError(this.syntax.message(position, reason), position);
  }
}

const escapes = /((?:\\x[\da-fA-F]{2}|\\[0-3][0-7]{2})+)|\\(?:u([\da-fA-F]{4})|U([\da-fA-F]{8})|(.?))/gs;
const controls: Record<string, string> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };
const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

function decodeBytes(text: string): string {
  const codes = text.slice(1).split('\\');
  const bytes = codes.map((code) => Number(code.startsWith('x') ? `0${code}` : `0o${code}`));
  try {
    return utf8.decode(Uint8Array.from(bytes));
  } catch {
    return bytes.map((byte) => String.fromCharCode(byte < 0x80 ? byte : 0xdc00 + byte)).join('');
  }
}

/** Resolves the escape sequences between quotes. Bytes such as `\xff` that aren't UTF-8 become lone surrogates. */
export function unescapeString(
  body: string,
  quote: string,
  onInvalid: (sequence: string, at: number) => string,
): string {
  return body.replace(escapes, (all, bytes, short, long, letter, at) => {
    if (bytes) return decodeBytes(bytes);
    if (letter === quote || letter === '\\') return letter;
    if (letter in controls) return controls[letter]!;
    const code = Number.parseInt(short ?? long, 16);
    return code < 0xd800 || (code > 0xdfff && code <= 0x10ffff) ? String.fromCodePoint(code) : onInvalid(all, at);
  });
}
