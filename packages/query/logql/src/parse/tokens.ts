// The lexer, and the stream of tokens that the parsers read.

import { costOf, patternCostMax } from '@signaldb/query-kit';
import { QueryError } from '@signaldb/query-kit/errors';
import { ArgumentError } from '../errors.ts';
import { unquote } from '../values/quote.ts';

/** A `quantity` is a number with a unit, and a `range` is the text between square brackets. */
type Kind = 'word' | 'string' | 'number' | 'quantity' | 'range' | 'flag' | 'sign' | 'end';

export interface Token {
  readonly kind: Kind;
  /** For a string, its value. */
  readonly text: string;
  readonly at: number;
}

const lengthMax = 128 * 1024;
/** The depth of the tree, which functions walk recursively. */
const depthMax = 500;
/** The size of all regular expressions of a query together. It limits the time for compiling them. */
const patternsCostMax = 10 * patternCostMax;

const ignored = /[ \t\r\n]+|(?:#|\/\/)[^\n]*|\/\*.*?\*\//sy;
const syntax: readonly (readonly [Kind, RegExp])[] = [
  ['word', /[\p{L}_][\p{L}\p{Nd}_]*/uy],
  ['string', /"(?:\\.|[^"\\\n])*"|`[^`]*`/y],
  ['number', /(?:0[xX][\da-fA-F.]+[pP][-+]?\d+|(?:\d[\d_]*(?:\.\d*)?|\.\d+)(?:[eE][-+]?\d+)?)(?![\p{L}\d._])/uy],
  ['quantity', /\.?\d[\p{L}\d.]*/uy],
  ['range', /\[[^\]]*\]/y],
  ['flag', /--[a-zA-Z][a-zA-Z-]*/y],
  ['sign', /[|!][=~>]|=[=~]|[<>]=|[-+*/%^(){},|=<>]/y],
];

/** The tokens of a query. */
export class Tokens {
  readonly #query: string;
  readonly #tokens: Token[] = [];
  #next = 0;
  #depth = 0;
  #patternsCost = 0;

  /** @throws QueryError if the query has something that is no token */
  constructor(query: string) {
    this.#query = query;
    if (query.length > lengthMax)
      throw new QueryError(
        'BAD_QUERY',
        `parse error: the query has ${query.length} characters, and the limit is ${lengthMax}`,
      );
    for (let at = 0; at < query.length; ) {
      ignored.lastIndex = at;
      at = ignored.test(query) ? ignored.lastIndex : this.#read(at);
    }
    this.#tokens.push({ kind: 'end', text: '', at: query.length });
  }

  #read(at: number): number {
    if (this.#query.startsWith('/*', at)) this.fail('comment not terminated', { at });
    for (const [kind, pattern] of syntax) {
      pattern.lastIndex = at;
      const found = pattern.exec(this.#query)?.[0];
      if (found === undefined) continue;
      const text = kind === 'string' ? unquote(found) : found;
      if (text === undefined)
        this.fail('invalid char escape; write \\\\ for a backslash, or put the text in backticks', { at });
      this.#tokens.push({ kind, text, at });
      return at + found.length;
    }
    const character = String.fromCodePoint(this.#query.codePointAt(at)!);
    if ('"`'.includes(character)) this.fail('literal not terminated', { at });
    return this.fail(character === '[' ? "missing closing ']' in duration" : `syntax error: unexpected ${character}`, {
      at,
    });
  }

  peek(ahead = 0): Token {
    return this.#tokens[this.#next + ahead] ?? this.#tokens.at(-1)!;
  }

  next(): Token {
    const token = this.peek();
    this.#next++;
    return token;
  }

  /** The sign or the keyword of a token. Keywords may be written in any case. */
  symbol(ahead = 0): string {
    const { kind, text } = this.peek(ahead);
    return kind === 'sign' ? text : kind === 'word' ? text.toLowerCase() : '';
  }

  /** Consumes the next token if it is one of these signs or keywords. */
  take<T extends string>(...symbols: readonly T[]): T | undefined {
    const symbol = this.symbol() as T;
    if (!symbols.includes(symbol)) return undefined;
    this.#next++;
    return symbol;
  }

  expect<T extends string>(...symbols: readonly T[]): T {
    return this.take(...symbols) ?? this.unexpected(symbols.join(' or '));
  }

  name(): string {
    return this.peek().kind === 'word' ? this.next().text : this.unexpected('the name of a label');
  }

  string(): string {
    return this.peek().kind === 'string' ? this.next().text : this.unexpected('a string in double quotes or backticks');
  }

  /** Reads a string and compiles it. An error of `compile` gets the string's position. */
  compiled<T>(compile: (text: string) => T): T {
    const token = this.peek();
    try {
      return compile(this.string());
    } catch (error) {
      if (error instanceof ArgumentError) this.fail(error.message, token);
      throw error;
    }
  }

  /** Counts a regular expression before it is compiled. */
  countPattern(source: string): string {
    this.#patternsCost += costOf(source);
    if (this.#patternsCost > patternsCostMax)
      throw new ArgumentError('the regular expressions of the query are too large');
    return source;
  }

  /** Reads one or more items with commas between them. */
  list<T>(item: () => T): T[] {
    const items = [item()];
    while (this.take(',')) items.push(item());
    return items;
  }

  /** Parses a part whose tree may be deeper. `parse` calls `deepen` for each further level. */
  nested<T>(parse: (deepen: () => void) => T): T {
    const depth = this.#depth;
    const deepen = () => {
      if (++this.#depth > depthMax) this.fail('the query is nested too deeply, or has too many operators in a row');
    };
    deepen();
    const result = parse(deepen);
    this.#depth = depth;
    return result;
  }

  unexpected(expected: string): never {
    const { kind, text } = this.peek();
    const found = kind === 'end' ? 'end of the query' : kind === 'string' ? 'string' : text.slice(0, 50);
    return this.fail(`syntax error: unexpected ${found}, expecting ${expected}`);
  }

  fail(reason: string, { at }: Pick<Token, 'at'> = this.peek()): never {
    const lines = this.#query.slice(0, at).split('\n');
    throw new QueryError(
      'BAD_QUERY',
      `parse error at line ${lines.length}, col ${[...lines.at(-1)!].length + 1}: ${reason}`,
    );
  }
}
