// Splits a query into tokens. See https://prometheus.io/docs/prometheus/latest/querying/basics/#literals.
import type { Position } from '@signaldb/query-kit/errors';
import { Scanner, type Syntax } from '@signaldb/query-kit/syntax';
import { parseDurationMs } from '@signaldb/query-kit/time';
import { quote } from '../errors.ts';

/** A token of PromQL. */
export interface Token {
  readonly kind: 'word' | 'number' | 'string' | 'symbol' | 'end';
  /** The text as written. For a string, it is the value, without quotes and escapes. */
  readonly text: string;
  /** The value of a number. A duration is a number of seconds. */
  readonly value: number;
  readonly start: number;
}

export const positionText = ({ line, column }: Position): string => `${line}:${column}`;

const syntax: Syntax = {
  ignoresCase: true,
  message: (position, reason) => `${positionText(position)}: parse error: ${reason}`,
  unexpected({ kind, text }, expected) {
    const found = kind === 'end' ? 'end of input' : `${kind === 'string' ? 'string ' : ''}${quote(text.slice(0, 40))}`;
    return `unexpected ${found}, expected ${expected}`;
  },
};

const space = /[ \t\r\n]+|#[^\r\n]*/y;
const symbol = /==|!=|=~|!~|<=|>=|<\/|>\/|[-+*/%^=<>(){}[\],@:]/y;
const metricName = /[a-zA-Z_:][\w:]*/y;
const labelName = /[a-zA-Z_]\w*/y;
const numeric = /0x\w*|(?:\d|\.\d)(?:e[-+]|[\w.])*/iy;

const digits = String.raw`\d+(?:_\d+)*`;
const decimal = new RegExp(String.raw`^(?:${digits}(?:\.(?:${digits})?)?|\.${digits})(?:e[-+]?${digits})?$`, 'i');

function numberOf(text: string): number | undefined {
  const plain = text.replaceAll('_', '');
  if (/^0x(?:_?[\da-f])+$/i.test(text)) return Number(plain);
  if (/^0(?:_?[0-7])+$/.test(text)) return Number.parseInt(plain, 8);
  if (decimal.test(text)) return Number.isFinite(Number(plain)) ? Number(plain) : undefined;
  const ms = parseDurationMs(text);
  return ms === undefined ? undefined : ms / 1000;
}

export class Lexer extends Scanner {
  /** A colon belongs to a metric name, except between brackets or braces. */
  #isEnclosed = false;

  constructor(query: string) {
    super(query, syntax);
  }

  /** @throws ParseError */
  all(): Iterable<Token> {
    return this.tokens(
      space,
      (start) => this.#read(start),
      (start): Token => ({ kind: 'end', text: '', value: 0, start }),
    );
  }

  #read(start: number): Token {
    if ('"\'`'.includes(this.character)) return { kind: 'string', text: this.string(), value: 0, start };
    const word = this.match(this.#isEnclosed ? labelName : metricName);
    if (word) return { kind: 'word', text: word, value: 0, start };
    const number = this.match(numeric);
    if (number) {
      const value = numberOf(number) ?? this.fail(`invalid number or duration ${quote(number.slice(0, 40))}`, start);
      return { kind: 'number', text: number, value, start };
    }
    const text = this.match(symbol) ?? this.fail(`unexpected character ${quote(this.character)}`);
    if ('[]{}'.includes(text)) this.#isEnclosed = text === '[' || text === '{';
    return { kind: 'symbol', text, value: 0, start };
  }
}
