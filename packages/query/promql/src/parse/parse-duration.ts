// Durations in ranges and offsets. They may contain arithmetic, which is computed here, in seconds.
import { arithmetic } from '../operators.ts';
import { durationMsMax } from './lexer.ts';
import type { TokenStream } from './token-stream.ts';

/** Reads the positive duration of a range or a subquery's step, in milliseconds. */
export function parseRangeMs(tokens: TokenStream): number {
  const ms = milliseconds(tokens, sum);
  if (ms < 1) throw tokens.error('a duration must be at least 1ms', tokens.peek(-1).start);
  return ms;
}

/** Reads the duration after `offset`, in milliseconds. Arithmetic needs parentheses: `x offset 1m + 2` adds 2 to `x`. */
export function parseOffsetMs(tokens: TokenStream): number {
  return milliseconds(tokens, () => (tokens.accept('+', '-') === '-' ? -operand(tokens) : operand(tokens)));
}

function milliseconds(tokens: TokenStream, read: (tokens: TokenStream) => number): number {
  const { start } = tokens.peek();
  const ms = read(tokens) * 1000;
  if (!(Math.abs(ms) <= durationMsMax)) throw tokens.error('the duration is out of range', start);
  // Rounding to microseconds first keeps 1.001 s from becoming 1000 ms.
  return Math.trunc(Math.round(ms * 1000) / 1000);
}

function sum(tokens: TokenStream): number {
  let value = product(tokens);
  for (let sign = tokens.accept('+', '-'); sign; sign = tokens.accept('+', '-'))
    value = arithmetic[sign](value, product(tokens));
  return value;
}

function product(tokens: TokenStream): number {
  let value = signed(tokens);
  for (let sign = tokens.accept('*', '/', '%'); sign; sign = tokens.accept('*', '/', '%')) {
    const { start } = tokens.peek();
    const right = signed(tokens);
    if (right === 0 && sign !== '*') throw tokens.error('division by zero in a duration', start);
    value = arithmetic[sign](value, right);
  }
  return value;
}

function signed(tokens: TokenStream): number {
  return tokens.nested(() => {
    const sign = tokens.accept('+', '-');
    if (sign) return sign === '-' ? -signed(tokens) : signed(tokens);
    const base = operand(tokens);
    return tokens.accept('^') ? arithmetic['^'](base, signed(tokens)) : base;
  });
}

function operand(tokens: TokenStream): number {
  if (tokens.peek().kind === 'number') return tokens.next().value;
  const name = tokens.accept('step', 'range', 'min_of', 'max_of');
  if (!tokens.accept('(')) throw tokens.unexpected(name ? '"("' : 'a duration, such as 5m');
  let value: number;
  if (name === 'step') value = tokens.durations.stepMs / 1000;
  else if (name === 'range') value = tokens.durations.rangeMs / 1000;
  else value = sum(tokens);
  if (name === 'min_of' || name === 'max_of') {
    tokens.expect(',');
    value = (name === 'min_of' ? Math.min : Math.max)(value, sum(tokens));
  }
  tokens.expect(')');
  return value;
}
