import { type WireReader, wellFormedUtf8 } from '@signaldb/otlp';
import type { TextColumn } from '../columns/text.ts';

/** Writes JSON directly to a text column, in the form of OTLP's JSON encoding. */

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const ESCAPES: Record<number, string> = { 8: '\\b', 9: '\\t', 10: '\\n', 12: '\\f', 13: '\\r', 34: '\\"', 92: '\\\\' };

/** Writes the text in [pos, end) as a JSON string. */
export function writeJsonString(out: TextColumn, { bytes }: WireReader, pos: number, end: number): void {
  const text = wellFormedUtf8(bytes, pos, end);
  out.writeAscii('"');
  let from = 0;
  for (let i = 0; i < text.length; i++) {
    const byte = text[i]!;
    if (byte >= 0x20 && byte !== QUOTE && byte !== BACKSLASH) continue;
    if (i > from) out.writeBytes(text.subarray(from, i));
    out.writeAscii(ESCAPES[byte] ?? `\\u${byte.toString(16).padStart(4, '0')}`);
    from = i + 1;
  }
  if (text.length > from) out.writeBytes(text.subarray(from));
  out.writeAscii('"');
}

/** Writes the bytes in [pos, end) as a JSON string in base64. */
export function writeJsonBytes(out: TextColumn, wire: WireReader, pos: number, end: number): void {
  const { buffer, byteOffset } = wire.bytes;
  out.writeAscii(`"${Buffer.from(buffer, byteOffset + pos, end - pos).toString('base64')}"`);
}

/** Formats a double as JSON. Values without a JSON number become strings, as in protobuf's JSON mapping. */
export function jsonOfDouble(value: number): string {
  if (!Number.isFinite(value)) return `"${value}"`;
  return Object.is(value, -0) ? '-0' : String(value);
}
