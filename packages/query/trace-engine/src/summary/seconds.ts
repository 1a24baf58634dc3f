import { nsPerSecond } from '@signaldb/query-kit/time';
import type { Spans } from '../spans/spans.ts';

/** The first whole second that isn't before a time. Steps include their end, so all spans of a second share their step. */
export const secondOf = (ns: bigint): bigint => ns / nsPerSecond + (ns % nsPerSecond > 0n ? 1n : 0n);

/** For each span, the result of `secondOf` minus `base`. */
export function secondsOfRows({ epoch, starts }: Spans, base = 0): Float64Array {
  const [first, beforeNs] = [Number(secondOf(epoch)) - base, Number(secondOf(epoch) * nsPerSecond - epoch)];
  const seconds = new Float64Array(starts.length);
  for (let row = 0; row < seconds.length; row++) seconds[row] = first + intervalAt(starts[row]! - beforeNs, 1);
  return seconds;
}

/** The interval of a length that contains a time. Interval i ends after i lengths, inclusive. */
export function intervalAt(ns: number, seconds: number): number {
  // The quotient may be rounded to a whole number, but the product is exact.
  const whole = Math.floor(ns / (seconds * 1e9));
  return whole * seconds * 1e9 < ns ? whole + 1 : whole;
}
