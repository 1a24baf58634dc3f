import { parserLimits, TokenStream } from '@signaldb/query-kit/syntax';
import type { Token } from './lexer.ts';

/** A result repeats a name in `by()` or `select()` for each series or span, even if none has the attribute. */
const listedNameLengthMax = 1024;

/** The tokens of a TraceQL query. */
export class Tokens extends TokenStream<Token> {
  #isInArguments = false;

  override next(): Token {
    const token = this.peek();
    if (this.#isInArguments && token.kind === 'attribute' && token.name.length > listedNameLengthMax)
      this.fail(`an attribute name in a list has more than ${listedNameLengthMax} characters`);
    return super.next();
  }

  is(symbol: string): boolean {
    return this.symbol() === symbol;
  }

  /** Whether the next token is a word followed by `(`; if a name is given, this word. */
  isCall(name?: string): boolean {
    const { kind, text } = this.peek();
    return kind === 'word' && (name === undefined || text === name) && this.symbol(1) === '(';
  }

  /** Consumes a symbol. `advice` follows its name in the error. */
  require(symbol: string, advice = ''): void {
    if (!this.take(symbol)) this.unexpected(`expected "${symbol}"${advice}`);
  }

  /** Takes one of these operators, which make the tree one level deeper. */
  takeJoin<T extends string>(operators: readonly T[]): T | undefined {
    if (operators.includes(this.symbol() as T)) this.countOperators(1, parserLimits.traceqlOperatorsMax);
    return this.take(...operators);
  }

  /** Parses one or more items in parentheses, separated by commas. */
  arguments<T>(parse: () => T): T[] {
    this.require('(');
    this.#isInArguments = true;
    const items = this.list(parse);
    this.#isInArguments = false;
    if (items.length > parserLimits.traceqlOperatorsMax)
      this.fail(`a list has more than ${parserLimits.traceqlOperatorsMax} items`);
    this.require(')', ' or a comma');
    return items;
  }
}
