import { ParseError, type Position } from '@signaldb/query-kit/errors';
import { Scanner, type Syntax } from '@signaldb/query-kit/syntax';
import { latest, parseDurationNs } from '@signaldb/query-kit/time';
import { comparisonOperators, logicalOperators, structuralOperators } from '../operators.ts';

type Meaning =
  | { readonly kind: 'word' | 'symbol' | 'end' }
  | { readonly kind: 'string'; readonly value: string }
  | { readonly kind: 'int' | 'duration'; readonly value: bigint }
  | { readonly kind: 'float'; readonly value: number }
  /** `scope` as it was written: empty for `.name`, `parent.span` for `parent.span.name`. `name` has no quotes. */
  | { readonly kind: 'attribute'; readonly scope: string; readonly name: string }
  /** Fields such as `span:duration`. */
  | { readonly kind: 'scopedIntrinsic'; readonly value: string };

/** A token of a query. `text` is the original text, and `value` is its meaning if that differs. */
export type Token = Meaning & { readonly start: number; readonly at: Position; readonly text: string };

const syntax: Syntax = {
  ignoresCase: false,
  message: ({ line, column }, reason) => `parse error at line ${line}, col ${column}: ${reason}`,
  unexpected: ({ kind, text }, expected) =>
    `unexpected ${kind === 'end' ? 'end of the query' : text.slice(0, 50)}, ${expected}`,
};

const ignored = /\s+|\/\/[^\n]*|\/\*.*?\*\//sy;
const attributeScopes = new Set(['', 'resource', 'span', 'event', 'link', 'instrumentation', 'parent']);
const scopeOfParent = /\.(resource|span|event|link|instrumentation)(?=\.)/y;
const intrinsicScopes = new Set(['span', 'trace', 'event', 'link', 'instrumentation']);
// Longest first, so that `&>>` isn't read as `&>` and `>`.
const symbols = [...comparisonOperators, ...structuralOperators, ...logicalOperators, ...'{}(),|!+-*/%^'].toSorted(
  (a, b) => b.length - a.length,
);
/** A number or a duration, with all letters that follow it. */
const quantity = /\.?\d(?:[eE][-+]|[\w.µμ])*/y;
const number = /^(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?$/;
const word = /[A-Za-z_]\w*/y;
// The characters of an attribute's name. It may contain everything except those that end it, for example - / : @.
const attributePart = /[^\s{}()=~!<>&|^,"]+/y;
const rawName = /`[^`\n]+`/y;

/** The value of a quoted string, with escapes resolved; undefined for any other text. */
export function readQuoted(text: string): string | undefined {
  const [only, end] = /^["`]/.test(text) ? new Lexer(text).readable() : [];
  return only?.kind === 'string' && end?.kind === 'end' ? only.value : undefined;
}

export class Lexer extends Scanner {
  /** The last token. */
  #last = { start: 0, text: '', at: { line: 1, column: 1 } };

  constructor(query: string) {
    super(query, syntax);
  }

  /** @throws ParseError */
  all(): Iterable<Token> {
    const token = (start: number, meaning: Meaning): Token => {
      let { line, column } = this.#last.at;
      for (let offset = this.#last.start; offset < start; offset++, column++)
        if (this.query[offset] === '\n') [line, column] = [line + 1, 0];
      this.#last = { start, at: { line, column }, text: this.query.slice(start, this.offset) };
      return Object.assign(meaning, this.#last);
    };
    return this.tokens(
      ignored,
      (start) => token(start, this.#read()),
      (start) => token(start, { kind: 'end' }),
    );
  }

  /** The tokens before the first error. */
  readable(): Token[] {
    const tokens: Token[] = [];
    try {
      for (const token of this.all()) tokens.push(token);
    } catch (error) {
      if (!(error instanceof ParseError)) throw error;
    }
    return tokens;
  }

  #read(): Meaning {
    const { character, query, offset: start } = this;
    if (character === '"' || character === '`') return { kind: 'string', value: this.string().toWellFormed() };
    if (query.startsWith('/*', start)) this.fail('the comment is not closed by */');
    const digits = this.match(quantity);
    if (digits) return this.#number(digits, start);
    if (character === '.') return this.#attribute('');
    const name = this.match(word);
    if (name) return this.#afterWord(name);
    const symbol = symbols.find((text) => text[0] === character && query.startsWith(text, start));
    this.offset += (symbol ?? this.fail(`unexpected ${JSON.stringify(character)}`)).length;
    return { kind: 'symbol' };
  }

  #afterWord(found: string): Meaning {
    if (this.character === '.' && attributeScopes.has(found)) {
      const inner = found === 'parent' ? this.match(scopeOfParent) : undefined;
      return this.#attribute(`${found}${inner ?? ''}`);
    }
    if (this.character !== ':' || !intrinsicScopes.has(found)) return { kind: 'word' };
    this.offset++;
    const name = this.match(word) ?? this.fail(`a field is missing after ${found}:`);
    return { kind: 'scopedIntrinsic', value: `${found}:${name}` };
  }

  #attribute(scope: string): Meaning {
    const dot = this.offset++;
    // A name that begins with a backtick may have any characters up to the next one. Later backticks are ordinary
    // characters. As in Tempo, a quoted name may have line breaks.
    let name = this.match(rawName)?.slice(1, -1) ?? '';
    for (;;) {
      const part = this.character === '"' ? this.string({ allowsLineBreaks: true }) : this.match(attributePart);
      if (part === undefined) break;
      name += part;
    }
    if (!name) this.fail('an attribute name is missing after the dot', dot);
    return { kind: 'attribute', scope, name: name.toWellFormed() };
  }

  #number(text: string, start: number): Meaning {
    const isInteger = /^\d+$/.test(text);
    if (!isInteger && number.test(text)) return { kind: 'float', value: Number(text) };
    const value = isInteger ? BigInt(text.replace(/^0+\B/, '').slice(0, 20)) : parseDurationNs(text);
    if (value === undefined) this.fail(`"${text.slice(0, 50)}" is neither a number nor a duration`, start);
    // The least integer is one further from zero than the greatest.
    if (value > (this.#last.text === '-' ? latest + 1n : latest)) this.fail('the number does not fit 64 bits', start);
    return { kind: isInteger ? 'int' : 'duration', value };
  }
}
