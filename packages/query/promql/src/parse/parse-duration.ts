// Durations in ranges and offsets. They may contain arithmetic, which is computed here, in seconds.
import { arithmetic } from '../operators.ts';
import type { Tokens } from './tokens.ts';

/** The longest duration, about 292 years. Prometheus counts nanoseconds in 64 bits. */
const durationMsMax = 2 ** 63 / 1e6;

/** Reads the positive duration of a range or a subquery's step, in milliseconds. */
export function parseRangeMs(tokens: Tokens): number {
  const ms = milliseconds(tokens, sum);
  if (ms < 1) tokens.fail('a duration must be at least 1ms', tokens.peek(-1).start);
  return ms;
}

/** Reads the duration after `offset`, in milliseconds. Arithmetic needs parentheses: `x offset 1m + 2` adds 2 to `x`. */
export function parseOffsetMs(tokens: Tokens): number {
  return milliseconds(tokens, () => (tokens.take('+', '-') === '-' ? -operand(tokens) : operand(tokens)));
}

function milliseconds(tokens: Tokens, read: (tokens: Tokens) => number): number {
  const { start } = tokens.peek();
  const ms = read(tokens) * 1000;
  if (!(Math.abs(ms) <= durationMsMax)) tokens.fail('the duration is out of range', start);
  // Rounding to microseconds first keeps 1.001 s from becoming 1000 ms.
  return Math.trunc(Math.round(ms * 1000) / 1000);
}

function sum(tokens: Tokens): number {
  let value = product(tokens);
  for (let sign = tokens.take('+', '-'); sign; sign = tokens.take('+', '-'))
    value = arithmetic[sign](value, product(tokens));
  return value;
}

function product(tokens: Tokens): number {
  let value = signed(tokens);
  for (let sign = tokens.take('*', '/', '%'); sign; sign = tokens.take('*', '/', '%')) {
    const { start } = tokens.peek();
    const right = signed(tokens);
    if (right === 0 && sign !== '*') tokens.fail('division by zero in a duration', start);
    value = arithmetic[sign](value, right);
  }
  return value;
}

function signed(tokens: Tokens): number {
  return tokens.nested(() => {
    const sign = tokens.take('+', '-');
    if (sign) return sign === '-' ? -signed(tokens) : signed(tokens);
    const base = operand(tokens);
    return tokens.take('^') ? arithmetic['^'](base, signed(tokens)) : base;
  });
}

function operand(tokens: Tokens): number {
  if (tokens.peek().kind === 'number') return tokens.next().value;
  const name = tokens.take('step', 'range', 'min_of', 'max_of');
  if (!tokens.take('(')) tokens.unexpected(name ? '"("' : 'a duration, such as 5m');
  let value: number;
  if (name === 'step') value = tokens.durations.stepMs / 1000;
  else if (name === 'range') value = tokens.durations.rangeMs / 1000;
  else value = tokens.nested(() => sum(tokens));
  if (name === 'min_of' || name === 'max_of') {
    tokens.expect(',');
    value = (name === 'min_of' ? Math.min : Math.max)(value, sum(tokens));
  }
  tokens.expect(')');
  return value;
}
