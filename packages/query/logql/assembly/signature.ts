// The signature of a line is the list of its parts that a query's fields may depend on. Equal signatures get one code.
import {
  entriesAt,
  fieldsAt,
  lastBytesAt,
  linesMax,
  measuresAt,
  measuresMax,
  signaturesAt,
  signaturesEnd,
  slotCount,
  slotsAt,
} from './memory';

/** The roles of fields. A measure has its number, from 0. Its value isn't part of the signature. */
export const unused: i32 = -3;
export const parent: i32 = -2;
export const plain: i32 = -1;

let fieldCount: usize = 0;
let line: usize = 0;
let codeCount: usize = 0;
/** The current signature. */
let start: usize = 0;
let end: usize = 0;
/** Whether it doesn't describe its line, which then gets a code of its own and no measures. */
let isIncomplete = false;

export function beginLines(fields: usize): void {
  fieldCount = fields;
  codeCount = 0;
  line = 0;
  start = end = signaturesAt;
  memory.fill(slotsAt, 0, 2 * slotCount);
}

/** Continues a hash with the ASCII letters and digits of a key. A label's name has the same ones. */
export function hashOfKey(before: u32, from: usize, to: usize): u32 {
  let hash = before;
  for (let at = from; at < to; at++) {
    const byte = <u32>load<u8>(at);
    if (byte - 0x30 < 10 || (byte | 0x20) - 0x61 < 26) hash = (hash ^ byte) * 0x01000193;
  }
  return hash;
}

export function roleOfHash(hash: u32): i32 {
  for (let i: usize = 0; i < fieldCount; i++) if (load<u32>(fieldsAt + 8 * i) === hash) return roleAt(i);
  return unused;
}

export function roleAt(field: usize): i32 {
  return load<i32>(fieldsAt + 8 * field, 4);
}

/** Rules out most keys without a hash. */
export function mayBeField(keyEnd: usize): bool {
  return load<bool>(lastBytesAt + load<u8>(keyEnd - 1));
}

export function addPart(from: usize, to: usize): void {
  const length = to - from;
  if (end + length + 4 > signaturesEnd) {
    isIncomplete = true;
    return;
  }
  store<u32>(end, length);
  for (let i: usize = 0; i < length; i += 16) v128.store(end + i, v128.load(from + i), 4);
  end += length + 4;
}

function rangeOf(measure: usize): usize {
  return measuresAt + 8 * (measure * linesMax + line);
}

/** Adds a field that begins at `from`. */
export function addField(role: i32, from: usize, valueStart: usize, valueEnd: usize): void {
  addPart(from, role === plain ? valueEnd : valueStart);
  if (role < 0) return;
  const range = rangeOf(role);
  if (load<u32>(range) !== 0) isIncomplete = true;
  store<u32>(range, valueStart);
  store<u32>(range, valueEnd, 4);
}

/** Ends the signature of a line, and returns its code. Codes are numbered from 1. */
export function endLine(isRegular: bool): usize {
  const isSigned = isRegular && !isIncomplete;
  for (let measure: usize = 0; !isSigned && measure < measuresMax; measure++) store<u64>(rangeOf(measure), 0);
  const code = isSigned ? codeOfSignature() : ++codeCount;
  if (!isSigned) store<u32>(entryOf(code), 0);
  end = start;
  isIncomplete = false;
  line++;
  return code;
}

export function countCodes(): usize {
  return codeCount;
}

function codeOfSignature(): usize {
  const length = end - start;
  store<u64>(end, 0);
  let hash: u64 = 0;
  for (let at = start; at < end; at += 8) hash = rotl((hash ^ load<u64>(at)) * 0x2545f491, 29);
  hash = (hash * 0x2545f491) >> 32;
  let slot = <usize>(hash >> 8) & (slotCount - 1);
  for (let code = codeIn(slot); code !== 0; code = codeIn(slot)) {
    if (<usize>load<u32>(entryOf(code), 4) === length && isSame(load<u32>(entryOf(code)))) return code;
    slot = (slot + 1) & (slotCount - 1);
  }
  store<u16>(slotsAt + 2 * slot, ++codeCount);
  store<u32>(entryOf(codeCount), start);
  store<u32>(entryOf(codeCount), length, 4);
  store<u32>(entryOf(codeCount), <u32>hash, 8);
  start = (end + 7) & ~7;
  return codeCount;
}

function entryOf(code: usize): usize {
  return entriesAt + 16 * code;
}

function codeIn(slot: usize): usize {
  return load<u16>(slotsAt + 2 * slot);
}

/** Signatures are filled with zeros to a multiple of 8 bytes. */
function isSame(other: usize): bool {
  for (let i: usize = 0; start + i < end; i += 8) if (load<u64>(start + i) !== load<u64>(other + i)) return false;
  return true;
}
