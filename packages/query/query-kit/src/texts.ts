import type { Values } from '@signaldb/columns';

/** Distinct texts of a column. */
export type TextValues = Extract<Values, { kind: 'text' }>;

export const viewOf = ({ buffer, byteOffset, byteLength }: ArrayBufferView): DataView =>
  new DataView(buffer, byteOffset, byteLength);

/** Whether two texts are equal. */
export function isSameText(a: TextValues, valueA: number, b: TextValues, valueB: number): boolean {
  const length = a.ends[valueA]! - a.starts[valueA]!;
  if (length !== b.ends[valueB]! - b.starts[valueB]!) return false;
  const [startA, startB] = [a.starts[valueA]!, b.starts[valueB]!];
  for (let i = length - 1; i >= 0; i--) if (a.bytes[startA + i] !== b.bytes[startB + i]) return false;
  return true;
}

/** A text as a string. */
export function textOf({ bytes, starts, ends }: TextValues, value: number): string {
  return bytes.toString('utf8', starts[value], ends[value]);
}

/** A copy of a string. V8 makes a substring a view, which keeps the whole of a longer string in memory. */
export const detached = (text: string): string => ` ${text}`.slice(1);

const decodedBytesMax = 16 << 20;

/** Decodes all bytes at once. A substring of these takes a fifth of the time of decoding a short text on its own. */
function textReader(values: TextValues): (value: number) => string {
  const { bytes, starts, ends, count } = values;
  if (bytes.length > Math.min(decodedBytesMax, 256 * count)) return (value) => textOf(values, value);
  const [all, view] = [bytes.toString('latin1'), viewOf(bytes)];
  return (value) => {
    const end = ends[value]!;
    let at = starts[value]!;
    let bits = 0;
    for (; at + 4 <= end; at += 4) bits |= view.getInt32(at, true);
    for (; at < end; at++) bits |= bytes[at]!;
    const isAscii = (bits & 0x80808080) === 0;
    return isAscii ? all.slice(starts[value], end) : textOf(values, value);
  };
}

/** Sets 1 in `hits` for each text that passes. Returns whether any does. */
export function markTexts(values: TextValues, passes: (text: string) => boolean, hits: Uint8Array): boolean {
  const textAt = textReader(values);
  let any = false;
  for (let value = 1; value <= values.count; value++) {
    if (!passes(textAt(value))) continue;
    hits[value] = 1;
    any = true;
  }
  return any;
}

/** Sets 1 in `hits` for each text that equals the given one, without decoding any. Returns whether any does. */
export function markEqual(values: TextValues, text: string, hits: Uint8Array): boolean {
  const wanted = Buffer.from(text);
  const { bytes, starts, ends, count } = values;
  let any = false;
  for (let value = 1; value <= count; value++) {
    const start = starts[value]!;
    if (ends[value]! - start !== wanted.length || !hasBytesAt(bytes, start, wanted)) continue;
    hits[value] = 1;
    any = true;
  }
  return any;
}

/** Begins at the end, because ids often have the same prefix. */
function hasBytesAt(bytes: Uint8Array, start: number, wanted: Uint8Array): boolean {
  for (let i = wanted.length - 1; i >= 0; i--) if (bytes[start + i] !== wanted[i]) return false;
  return true;
}
