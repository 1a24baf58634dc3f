// The signature of a line for `logfmt` without `--strict`, which skips an invalid pair up to the next space.
import { equalTo, findClosingQuote, firstOf } from './search';
import { addField, hashOfKey, mayBeField, roleOfHash, unused } from './signature';

const SPACE: u8 = 0x20;
const QUOTE: u8 = 0x22;
const EQUALS: u8 = 0x3d;

export function signLogfmt(start: usize, end: usize): bool {
  let at = start;
  while (at < end) {
    if (load<u8>(at) <= SPACE) {
      at++;
      continue;
    }
    const key = at;
    const keyEnd = inline.always(findDelimiter(key, end));
    const hasValue = keyEnd > key && keyEnd < end && load<u8>(keyEnd) === EQUALS;
    const isQuoted = hasValue && keyEnd + 1 < end && load<u8>(keyEnd + 1) === QUOTE;
    const value = keyEnd + <usize>hasValue + <usize>isQuoted;
    if (isQuoted) {
      at = inline.always(findClosingQuote(value, end));
      if (at >= end) return true;
      // A key that isn't UTF-8 is invalid, and its quotes then don't count.
      if (!isAscii(key, keyEnd)) return false;
    } else {
      at = hasValue ? inline.always(findDelimiter(value, end)) : keyEnd;
      if (at < end && load<u8>(at) > SPACE) {
        while (at < end && load<u8>(at) > SPACE) at++;
        continue;
      }
    }
    const role = mayBeField(keyEnd) ? roleOfHash(hashOfKey(0, key, keyEnd)) : unused;
    if (role !== unused) addField(role, key, value, at);
    at++;
  }
  return true;
}

/** The end of a key, or of a value without quotes. */
export function findDelimiter(from: usize, end: usize): usize {
  for (let at = from; at < end; at += 16) {
    const bytes = v128.load(at);
    const spaces = i8x16.le_u(bytes, i8x16.splat(SPACE));
    const found = firstOf(v128.or(spaces, v128.or(equalTo(bytes, QUOTE), equalTo(bytes, EQUALS))), at);
    if (found < at + 16) return min(found, end);
  }
  return end;
}

function isAscii(from: usize, to: usize): bool {
  for (let at = from; at < to; at += 16) if (firstOf(v128.load(at), at) < min(to, at + 16)) return false;
  return true;
}
