import type { QueryError } from '@signaldb/query-kit/errors';
import { quote } from '../errors.ts';
import { parseError, type Token, tokenize } from './lexer.ts';
import { patternSizeMax } from './matcher.ts';

/** The greatest depth of nested expressions. It keeps the parser's recursion within the stack. */
const depthMax = 250;

/** The time range of a query, which `step()` and `range()` refer to in a duration. Both are 0 in an instant query. */
export interface QueryDurations {
  readonly stepMs: number;
  readonly rangeMs: number;
}

/** The tokens of a query, and the parser's position among them. */
export class TokenStream {
  readonly durations: QueryDurations;
  readonly #query: string;
  readonly #tokens: readonly Token[];
  #index = 0;
  #depth = 0;
  #patternSize = 0;

  constructor(query: string, durations: QueryDurations = { stepMs: 0, rangeMs: 0 }) {
    this.durations = durations;
    this.#query = query;
    this.#tokens = tokenize(query);
  }

  peek(ahead = 0): Token {
    return this.#tokens[this.#index + ahead] ?? this.#tokens.at(-1)!;
  }

  next(): Token {
    const token = this.peek();
    this.#index++;
    return token;
  }

  /** Returns a token as a symbol or a keyword in lower case. Returns "" for a literal. */
  keyword(ahead = 0): string {
    const { kind, text } = this.peek(ahead);
    return kind === 'word' || kind === 'symbol' ? text.toLowerCase() : '';
  }

  /** Consumes and returns the next token if it is one of these symbols or keywords. */
  accept<Keyword extends string>(...keywords: Keyword[]): Keyword | undefined {
    const found = keywords.find((keyword) => keyword === this.keyword());
    if (found) this.#index++;
    return found;
  }

  expect(keyword: string): void {
    if (!this.accept(keyword)) throw this.unexpected(`"${keyword}"`);
  }

  /** Reads items separated by commas, and the closing symbol. */
  list<Item>(close: ')' | '}', readItem: () => Item): Item[] {
    const items: Item[] = [];
    while (!this.accept(close)) {
      items.push(readItem());
      if (!this.accept(',') && this.keyword() !== close) throw this.unexpected(`"," or "${close}"`);
    }
    return items;
  }

  /** Reads an expression one level deeper. */
  nested<Result>(read: () => Result): Result {
    if (++this.#depth > depthMax) throw this.error(`the query is nested more than ${depthMax} levels deep`);
    const result = read();
    this.#depth--;
    return result;
  }

  /** Reads a duration. Returns it with its text if it is more than a number with a sign. */
  duration(read: (tokens: TokenStream) => number): [ms: number, formula: string | undefined] {
    const first = this.#index;
    const ms = read(this);
    const tokens = this.#tokens.slice(first, this.#index);
    if (tokens.length === 1 || (tokens.length === 2 && tokens[1]!.kind === 'number')) return [ms, undefined];
    const spaced = tokens.map(({ kind, text }, i) => {
      const followsOperand = tokens[i - 1]?.kind === 'number' || tokens[i - 1]?.text === ')';
      if (text === ',') return ', ';
      return kind === 'symbol' && text !== ')' && followsOperand ? ` ${text} ` : text;
    });
    return [ms, spaced.join('')];
  }

  /** Counts a regular expression before it is compiled. */
  countPattern(size: number, offset: number): void {
    this.#patternSize += size;
    if (this.#patternSize <= patternSizeMax) return;
    throw this.error('the regular expressions are too large; shorten them, or use fewer counted repetitions', offset);
  }

  error(reason: string, offset = this.peek().start): QueryError {
    return parseError(this.#query, offset, reason);
  }

  unexpected(expected: string): QueryError {
    const { kind, text } = this.peek();
    const found = kind === 'end' ? 'end of input' : `${kind === 'string' ? 'string ' : ''}${quote(text.slice(0, 40))}`;
    return this.error(`unexpected ${found}, expected ${expected}`);
  }

  /** The error for the next token, which needs a feature flag in Prometheus. */
  experimental(): QueryError {
    return this.error(`${quote(this.peek().text)} is an experimental feature of Prometheus and is not supported`);
  }
}
