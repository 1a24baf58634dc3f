// Searches of bytes, 16 at a time.
import { needleBytesMax, needlesAt } from './memory';

/** The position of the first lane that is set, counted from `at`. It is `at + 32` if none is. */
export function firstOf(lanes: v128, at: usize): usize {
  return at + <usize>ctz(i8x16.bitmask(lanes));
}

export function equalTo(bytes: v128, byte: u8): v128 {
  return i8x16.eq(bytes, i8x16.splat(byte));
}

/** A bit for each of 16 bytes that differs from the needle's. */
function differences(at: usize, needle: usize): i32 {
  return i8x16.bitmask(i8x16.ne(v128.or(v128.load(at), v128.load(needle, needleBytesMax)), v128.load(needle)));
}

/** Whether the needle with this number is at a position. */
export function hasNeedle(at: usize, number: usize, length: usize): bool {
  const needle = needlesAt + 2 * needleBytesMax * number;
  return <usize>ctz(differences(at, needle) | (differences(at + 16, needle + 16) << 16)) >= length;
}

/**
 * The first position of a needle that isn't empty, or 0. Only positions that have its first and its last byte are
 * compared (Wojciech Muła's generic SIMD search).
 */
export function findNeedle(from: usize, end: usize, number: usize, length: usize): usize {
  const needle = needlesAt + 2 * needleBytesMax * number;
  const first = v128.load8_splat(needle);
  const last = v128.load8_splat(needle + length - 1);
  const ignoredInFirst = v128.load8_splat(needle + needleBytesMax);
  const ignoredInLast = v128.load8_splat(needle + needleBytesMax + length - 1);
  for (let at = from; at + length <= end; at += 16) {
    const firsts = i8x16.eq(v128.or(v128.load(at), ignoredInFirst), first);
    const lasts = i8x16.eq(v128.or(v128.load(at + length - 1), ignoredInLast), last);
    for (let candidates = i8x16.bitmask(v128.and(firsts, lasts)); candidates !== 0; candidates &= candidates - 1) {
      const found = at + <usize>ctz(candidates);
      if (found + length > end) return 0;
      if (hasNeedle(found, number, length)) return found;
    }
  }
  return 0;
}

/** The position of the first quote or backslash. If there is none before `end`, the result is at least `end`. */
export function findQuoteOrBackslash(from: usize, end: usize): usize {
  for (let at = from; at < end; at += 16) {
    const bytes = v128.load(at);
    const found = firstOf(v128.or(equalTo(bytes, 0x22), equalTo(bytes, 0x5c)), at);
    if (found < at + 16) return found;
  }
  return end;
}

/** The position of the quote that closes a string with escapes. If there is none, the result is at least `end`. */
export function findClosingQuote(from: usize, end: usize): usize {
  let at = inline.always(findQuoteOrBackslash(from, end));
  while (at < end && load<u8>(at) === 0x5c) at = findQuoteOrBackslash(at + 2, end);
  return at;
}
