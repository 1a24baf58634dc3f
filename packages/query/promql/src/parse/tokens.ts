import { TokenStream } from '@signaldb/query-kit/syntax';
import { quote } from '../errors.ts';
import { Lexer, type Token } from './lexer.ts';

/** The time range of a query, which `step()` and `range()` refer to in a duration. Both are 0 in an instant query. */
export interface QueryDurations {
  readonly stepMs: number;
  readonly rangeMs: number;
}

/** The tokens of a PromQL query. */
export class Tokens extends TokenStream<Token> {
  readonly durations: QueryDurations;

  constructor(query: string, durations: QueryDurations = { stepMs: 0, rangeMs: 0 }) {
    const lexer = new Lexer(query);
    super(lexer, lexer.all());
    this.durations = durations;
  }

  /** Reads items separated by commas, and the closing symbol. */
  listUntil<Item>(close: ')' | '}', readItem: () => Item): Item[] {
    const items: Item[] = [];
    while (!this.take(close)) {
      this.checkListLength(items.push(readItem()));
      if (!this.take(',') && this.symbol() !== close) this.unexpected(`"," or "${close}"`);
    }
    return items;
  }

  /** Reads label names in parentheses. */
  names(): string[] {
    this.expect('(');
    return this.listUntil(')', () => {
      const { kind, text } = this.peek();
      if ((kind !== 'word' && kind !== 'string') || text === '' || !text.isWellFormed())
        this.unexpected('a label name');
      return this.next().text;
    });
  }

  /** Reads a duration. Returns it with its text if it is more than a number with a sign. */
  duration(read: (tokens: Tokens) => number): [ms: number, formula: string | undefined] {
    const first = this.index;
    const ms = read(this);
    const tokens = this.tokens.slice(first, this.index);
    if (tokens.length === 1 || (tokens.length === 2 && tokens[1]!.kind === 'number')) return [ms, undefined];
    const spaced = tokens.map(({ kind, text }, i) => {
      const followsOperand = tokens[i - 1]?.kind === 'number' || tokens[i - 1]?.text === ')';
      if (text === ',') return ', ';
      return kind === 'symbol' && text !== ')' && followsOperand ? ` ${text} ` : text;
    });
    return [ms, spaced.join('')];
  }

  /** Rejects the next token, which needs a feature flag in Prometheus. */
  experimental(): never {
    return this.fail(`${quote(this.peek().text)} is an experimental feature of Prometheus and is not supported`);
  }
}
