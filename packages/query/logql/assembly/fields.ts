// The signature of a line for `search` and `field`, which read JSON objects and `key=value` pairs anywhere in it.
import { signObject } from './json';
import { findDelimiter } from './logfmt';
import { findClosingQuote } from './search';
import { addField, hashOfKey, mayBeField, roleOfHash, unused } from './signature';

const ESCAPE: u8 = 0x1b;
const SPACE: u8 = 0x20;
const QUOTE: u8 = 0x22;
const EQUALS: u8 = 0x3d;
const OPEN_OBJECT: u8 = 0x7b;

/** A line with colours or with faulty JSON is irregular. */
export function signFields(start: usize, end: usize): bool {
  let at = start;
  while (at < end) {
    const first = load<u8>(at);
    if (first === ESCAPE) return false;
    if (first <= SPACE) at++;
    else at = first === OPEN_OBJECT ? signObject(at, end) : inline.always(signPair(at, end));
    if (at === 0) return false;
  }
  return true;
}

/** The position after the last `(`, `[` or `{` in a range, or its start. */
function afterBracket(from: usize, to: usize): usize {
  let at = to;
  while (at > from && load<u8>(at - 1) !== 0x28 && (load<u8>(at - 1) | 0x20) !== OPEN_OBJECT) at--;
  return at;
}

/** Returns the position after a pair or another word. */
function signPair(key: usize, end: usize): usize {
  const keyEnd = inline.always(findDelimiter(key, end));
  const hasValue = keyEnd > key && keyEnd < end && load<u8>(keyEnd) === EQUALS;
  const isQuoted = hasValue && keyEnd + 1 < end && load<u8>(keyEnd + 1) === QUOTE;
  const value = keyEnd + <usize>hasValue + <usize>isQuoted;
  let at = keyEnd;
  if (isQuoted) at = inline.always(findClosingQuote(value, end));
  else while (at < end && load<u8>(at) > SPACE) at = inline.always(findDelimiter(at + 1, end));
  if (isQuoted && at >= end) return end;
  const role = hasValue && mayBeField(keyEnd) ? roleOfHash(hashOfKey(0, afterBracket(key, keyEnd), keyEnd)) : unused;
  if (role !== unused) addField(role, key, value, at);
  return at + <usize>isQuoted;
}
