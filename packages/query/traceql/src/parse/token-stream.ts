import { type Position, parseError } from '../errors.ts';
import type { Token } from './lexer.ts';

// Limits the depth of recursion for everything that walks a tree, so that no query can exhaust the stack.
const nestingMax = 200;
// The number of operators that each make the tree one level deeper. In braces, a chain of && or of || is one node.
const joinsMax = 100;

/** A cursor over tokens with the operations that a recursive descent parser needs. */
export class TokenStream {
  readonly #tokens: readonly Token[];
  #index = 0;
  #nesting = 0;
  #joins = 0;

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
  }

  get current(): Token {
    return this.#tokens[this.#index]!;
  }

  peek(ahead = 1): Token {
    return this.#tokens[Math.min(this.#index + ahead, this.#tokens.length - 1)]!;
  }

  next(): Token {
    const token = this.current;
    if (token.type !== 'end') this.#index++;
    return token;
  }

  /** Whether the current token is this symbol or word. Strings don't count, so "(" in quotes is neither. */
  is(text: string, ahead = 0): boolean {
    const token = this.peek(ahead);
    return (token.type === 'symbol' || token.type === 'word') && token.text === text;
  }

  /** Whether the current token is a word followed by `(`; if a name is given, this word. */
  isCall(name?: string): boolean {
    const { type, text } = this.current;
    return type === 'word' && (name === undefined || text === name) && this.is('(', 1);
  }

  take(text: string): boolean {
    if (!this.is(text)) return false;
    this.#index++;
    return true;
  }

  expect(text: string, why = ''): Token {
    if (!this.is(text)) this.unexpected(`expected ${JSON.stringify(text)}${why}`);
    return this.next();
  }

  /** Takes the current symbol if it is in the list. */
  takeOne<T extends string>(texts: readonly T[]): T | undefined {
    if (this.current.type !== 'symbol') return undefined;
    const found = texts.find((text) => text === this.current.text);
    if (found) this.#index++;
    return found;
  }

  unexpected(expected: string): never {
    const { type, text, at } = this.current;
    throw parseError(at, `${type === 'end' ? 'unexpected end of the query' : `unexpected ${text}`}, ${expected}`);
  }

  fail(reason: string, at: Position): never {
    throw parseError(at, reason);
  }

  /** Takes the current symbol if it is one of these operators, whose number in a query is limited. */
  takeJoin<T extends string>(operators: readonly T[]): T | undefined {
    const { at } = this.current;
    const operator = this.takeOne(operators);
    if (operator !== undefined && ++this.#joins > joinsMax)
      this.fail(`the query has more than ${joinsMax} operators beside chains of && or || in braces`, at);
    return operator;
  }

  /** Parses one or more items in parentheses, separated by commas. */
  list<T>(parse: () => T): T[] {
    this.expect('(');
    const items = [parse()];
    while (this.take(',')) items.push(parse());
    this.expect(')', ' or a comma');
    return items;
  }

  /** Runs `parse` one level deeper. */
  nested<T>(parse: () => T): T {
    if (++this.#nesting > nestingMax) this.fail(`nested deeper than ${nestingMax} levels`, this.current.at);
    const result = parse();
    this.#nesting--;
    return result;
  }
}
