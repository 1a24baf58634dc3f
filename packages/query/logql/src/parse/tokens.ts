// The lexer, and the stream of tokens that the parsers read.
import { Scanner, type Syntax, TokenStream } from '@signaldb/query-kit/syntax';

export interface Token {
  /** A `quantity` is a number with a unit, and a `range` is the text between square brackets. */
  readonly kind: 'word' | 'string' | 'number' | 'quantity' | 'range' | 'flag' | 'symbol' | 'end';
  /** For a string, its value. */
  readonly text: string;
  readonly start: number;
}

const syntax: Syntax = {
  ignoresCase: true,
  message: ({ line, column }, reason) => `parse error at line ${line}, col ${column}: ${reason}`,
  unexpected({ kind, text }, expected) {
    const found = kind === 'end' ? 'end of the query' : kind === 'string' ? 'string' : text.slice(0, 50);
    return `syntax error: unexpected ${found}, expecting ${expected}`;
  },
};

const ignored = /[ \t\r\n]+|(?:#|\/\/)[^\n]*|\/\*.*?\*\//sy;
const forms: readonly (readonly [Token['kind'], RegExp])[] = [
  ['word', /[\p{L}_][\p{L}\p{Nd}_]*/uy],
  ['number', /(?:0[xX][\da-fA-F.]+[pP][-+]?\d+|(?:\d[\d_]*(?:\.\d*)?|\.\d+)(?:[eE][-+]?\d+)?)(?![\p{L}\d._])/uy],
  ['quantity', /\.?\d[\p{L}\d.]*/uy],
  ['range', /\[[^\]]*\]/y],
  ['flag', /--[a-zA-Z][a-zA-Z-]*/y],
  ['symbol', /[|!][=~>]|=[=~]|[<>]=|[-+*/%^(){},|=<>]/y],
];

function readToken(scanner: Scanner, start: number): Token {
  const { character } = scanner;
  if (character === '"') return { kind: 'string', text: scanner.string().toWellFormed(), start };
  if (character === '`') return { kind: 'string', text: scanner.string().replaceAll('\r', ''), start };
  if (scanner.query.startsWith('/*', start)) scanner.fail('comment not terminated');
  for (const [kind, pattern] of forms) {
    const text = scanner.match(pattern);
    if (text !== undefined) return { kind, text, start };
  }
  return scanner.fail(character === '[' ? "missing closing ']' in duration" : `syntax error: unexpected ${character}`);
}

/** The tokens of a LogQL query. */
export class Tokens extends TokenStream<Token> {
  /** @throws ParseError */
  constructor(query: string) {
    const scanner = new Scanner(query, syntax);
    super(
      scanner,
      scanner.tokens(
        ignored,
        (start) => readToken(scanner, start),
        (start): Token => ({ kind: 'end', text: '', start }),
      ),
    );
  }

  name(): string {
    return this.peek().kind === 'word' ? this.next().text : this.unexpected('the name of a label');
  }

  /** Reads label names in parentheses. */
  names(): string[] {
    this.expect('(');
    const names = this.symbol() === ')' ? [] : this.list(() => this.name());
    this.expect(')');
    return names;
  }

  string(): string {
    return this.peek().kind === 'string' ? this.next().text : this.unexpected('a string in double quotes or backticks');
  }

  /** Reads a string and compiles it. An error of `compile` gets the string's position. */
  compiled<T>(compile: (text: string) => T): T {
    return this.compiledAt(this.peek(), () => compile(this.string()));
  }
}
