import { isUtf8 } from 'node:buffer';

const NATIVE_FROM_BYTES = 128;
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
const encoder = new TextEncoder();

/**
 * Whether bytes[start, end) are valid UTF-8 according to RFC 3629: no overlong forms, no surrogates, nothing above
 * U+10FFFF.
 */
export function validUtf8(bytes: Uint8Array, start: number, end: number): boolean {
  if (end - start >= NATIVE_FROM_BYTES) return isUtf8(bytes.subarray(start, end));
  let i = start;
  while (i < end) {
    const lead = bytes[i]!;
    if (lead < 0x80) {
      i++;
      continue;
    }
    const length = sequenceLength(bytes, i, end);
    if (length === 0) return false;
    i += length;
  }
  return true;
}

/**
 * The text in bytes[start, end), with U+FFFD in place of what isn't valid UTF-8. The collector forwards such texts, in
 * one request with the data of other programs (https://github.com/open-telemetry/opentelemetry-collector/issues/11449).
 */
export function wellFormedUtf8(bytes: Uint8Array, start: number, end: number): Uint8Array {
  const text = bytes.subarray(start, end);
  return validUtf8(bytes, start, end) ? text : encoder.encode(decoder.decode(text));
}

/** The length of the multi-byte sequence at `i`, or 0 if it is invalid. */
function sequenceLength(bytes: Uint8Array, i: number, end: number): number {
  const lead = bytes[i]!;
  if (lead < 0xc2 || lead > 0xf4) return 0;
  const length = lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
  if (i + length > end) return 0;
  const second = bytes[i + 1]!;
  const low = lead === 0xe0 ? 0xa0 : lead === 0xf0 ? 0x90 : 0x80;
  const high = lead === 0xed ? 0x9f : lead === 0xf4 ? 0x8f : 0xbf;
  if (second < low || second > high) return 0;
  for (let k = 2; k < length; k++) if ((bytes[i + k]! & 0xc0) !== 0x80) return 0;
  return length;
}
