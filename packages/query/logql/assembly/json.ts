// The signature of a line for `json`. A line is regular if it begins with a valid object whose keys have no escapes.
import { findClosingQuote, findQuoteOrBackslash } from './search';
import { addField, addPart, hashOfKey, mayBeField, parent, plain, roleOfHash, unused } from './signature';

const QUOTE: u8 = 0x22;
const COMMA: u8 = 0x2c;
const COLON: u8 = 0x3a;
const OPEN_ARRAY: u8 = 0x5b;
const CLOSE_ARRAY: u8 = 0x5d;
const OPEN_OBJECT: u8 = 0x7b;
const CLOSE_OBJECT: u8 = 0x7d;
const depthMax = 16;

/** The functions return the position after what they have read, or this. */
const irregular: usize = 0;
let end: usize = 0;
/** Whether the objects in arrays have fields too. */
let readsArrays = false;

/** Signs an object within a line. Returns the position after it, or 0 if it is irregular. */
export function signObject(start: usize, lineEnd: usize): usize {
  end = lineEnd;
  readsArrays = true;
  return readObject(start, true, 0, 0);
}

export function signJson(start: usize, lineEnd: usize): bool {
  if (start === lineEnd) return false;
  const first = load<u8>(start);
  if (first === OPEN_OBJECT) {
    end = lineEnd;
    readsArrays = false;
    return readObject(start, true, 0, 0) !== irregular;
  }
  // All lines of plain text fail alike.
  addPart(start, start);
  return first > 0x20 && first !== QUOTE && first !== OPEN_ARRAY;
}

/** The byte at a position, or 0 after the line. */
function byteAt(at: usize): u8 {
  return at < end ? load<u8>(at) : 0;
}

function skipSpaces(from: usize): usize {
  let at = from;
  while (byteAt(at) === 0x20) at++;
  return at;
}

/** `hash` is that of the keys around the object. Its fields count only if `isSigned`. */
function readObject(start: usize, isSigned: bool, hash: u32, depth: i32): usize {
  let at = inline.always(skipSpaces(start + 1));
  if (byteAt(at) === CLOSE_OBJECT) return at + 1;
  while (byteAt(at) === QUOTE) {
    const key = at;
    const keyEnd = inline.always(findQuoteOrBackslash(key + 1, end));
    if (byteAt(keyEnd) !== QUOTE) break;
    at = inline.always(skipSpaces(keyEnd + 1));
    if (byteAt(at) !== COLON) break;
    const value = inline.always(skipSpaces(at + 1));
    if (isSigned && mayBeField(keyEnd)) at = readField(key, value, hashOfKey(hash, key, keyEnd), depth);
    else at = inline.always(skipValue(value, depth));
    if (at === irregular) break;
    at = inline.always(skipSpaces(at));
    if (byteAt(at) === CLOSE_OBJECT) return at + 1;
    if (byteAt(at) !== COMMA) break;
    at = inline.always(skipSpaces(at + 1));
  }
  return irregular;
}

function readField(key: usize, value: usize, hash: u32, depth: i32): usize {
  const role = roleOfHash(hash);
  const first = byteAt(value);
  if (role === parent && first === OPEN_ARRAY && readsArrays) return irregular;
  if (role === parent) addPart(key, value + 1);
  if (role === parent && first === OPEN_OBJECT && depth < depthMax) {
    const after = readObject(value, true, hash, depth + 1);
    addPart(key, key);
    return after;
  }
  const after = skipValue(value, depth);
  if (after === irregular || role === unused || role === parent) return after;
  const quotes = <usize>(first === QUOTE && role !== plain);
  addField(role, key, value + quotes, after - quotes);
  return after;
}

function skipValue(start: usize, depth: i32): usize {
  const first = byteAt(start);
  if (first !== QUOTE) return skipOtherValue(start, first, depth);
  const quote = inline.always(findClosingQuote(start + 1, end));
  return quote < end ? quote + 1 : irregular;
}

function skipOtherValue(start: usize, first: u8, depth: i32): usize {
  if (first === 0x2d || <u32>first - 0x30 < 10) {
    let at = start + 1;
    // The characters from `-` to `9`, `+`, `e` and `E`.
    while (<u32>byteAt(at) - 0x2d < 13 || byteAt(at) === 0x2b || (byteAt(at) | 0x20) === 0x65) at++;
    return at;
  }
  if (first === OPEN_OBJECT) return depth < depthMax ? readObject(start, false, 0, depth + 1) : irregular;
  if (first === OPEN_ARRAY) return depth < depthMax ? skipArray(start, depth + 1) : irregular;
  if (start + 4 > end) return irregular;
  // `true`, `null` and `false`, in little-endian order.
  const word = load<u32>(start);
  if (word === 0x65757274 || word === 0x6c6c756e) return start + 4;
  return word === 0x736c6166 && byteAt(start + 4) === 0x65 ? start + 5 : irregular;
}

function skipArray(start: usize, depth: i32): usize {
  let at = skipSpaces(start + 1);
  if (byteAt(at) === CLOSE_ARRAY) return at + 1;
  for (at = skipValue(at, depth); at !== irregular; at = skipValue(skipSpaces(at + 1), depth)) {
    at = skipSpaces(at);
    if (byteAt(at) !== COMMA) return byteAt(at) === CLOSE_ARRAY ? at + 1 : irregular;
  }
  return irregular;
}
