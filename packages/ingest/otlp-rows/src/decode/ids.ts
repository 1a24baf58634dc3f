import type { TextColumn } from '../columns/text.ts';

/** Whether all bytes of an id are zero, which means in OTLP that there is no id. */
export function isZero(bytes: Uint8Array, pos: number, length: number): boolean {
  for (let i = 0; i < length; i++) if (bytes[pos + i] !== 0) return false;
  return true;
}

/** Writes an optional id in hexadecimal. An invalid id becomes null. */
export function appendOptionalId(
  column: TextColumn,
  row: number,
  bytes: Uint8Array,
  pos: number,
  length: number,
  wanted: number,
): void {
  if (length === wanted && !isZero(bytes, pos, length)) column.appendHex(row, bytes, pos, length);
}
