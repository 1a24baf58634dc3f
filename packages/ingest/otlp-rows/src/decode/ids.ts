import type { IdDigits } from '@signaldb/loki-streams';
import type { TextColumn } from '../columns/text.ts';

/** Whether all bytes of an id are zero, which means in OTLP that there is no id. */
export function isZero(bytes: Uint8Array, pos: number, length: number): boolean {
  for (let i = 0; i < length; i++) if (bytes[pos + i] !== 0) return false;
  return true;
}

/** Writes an optional id in hexadecimal, and returns whether it is valid. An invalid id becomes null. */
export function appendOptionalId(
  column: TextColumn,
  row: number,
  bytes: Uint8Array,
  pos: number,
  length: number,
  wanted: number,
): boolean {
  if (length !== wanted || isZero(bytes, pos, length)) return false;
  column.appendHex(row, bytes, pos, length);
  return true;
}

const decoded = new Uint8Array(16);
const valueOfDigit = (digit: number): number => (digit & 15) + (digit >> 6) * 9;

/** Writes an id of `wanted` bytes from its digits, with leading zeros. Returns whether there is one. */
export function appendIdDigits(
  column: TextColumn,
  row: number,
  bytes: Uint8Array,
  { start, length }: IdDigits,
  wanted: number,
): boolean {
  if (length === 0) return false;
  let next = 0;
  while (next < wanted - (length >> 1)) decoded[next++] = 0;
  for (let at = start; next < wanted; at += 2)
    decoded[next++] = (valueOfDigit(bytes[at]!) << 4) | valueOfDigit(bytes[at + 1]!);
  column.appendHex(row, decoded, 0, wanted);
  return true;
}
