import { nsPerSecond } from '@signaldb/query-kit/time';
import type { Spans } from '../spans/spans.ts';

/** The first whole second that isn't before a time. Steps include their end, so all spans of a second share their step. */
export const secondOf = (ns: bigint): bigint => ns / nsPerSecond + (ns % nsPerSecond > 0n ? 1n : 0n);

/** For each span, the result of `secondOf` minus `base`. */
export function secondsOfRows({ epoch, starts }: Spans, base = 0): Float64Array {
  const [first, beforeNs] = [Number(secondOf(epoch)) - base, Number(secondOf(epoch) * nsPerSecond - epoch)];
  const seconds = new Float64Array(starts.length);
  for (let row = 0; row < seconds.length; row++) {
    const afterNs = starts[row]! - beforeNs;
    // The quotient may be rounded to a whole number, but the product is exact.
    const whole = Math.floor(afterNs / 1e9);
    seconds[row] = first + (whole * 1e9 < afterNs ? whole + 1 : whole);
  }
  return seconds;
}
