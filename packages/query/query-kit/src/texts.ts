import type { Values } from '@signaldb/columns';

/** Distinct texts of a column. */
export type TextValues = Extract<Values, { kind: 'text' }>;

/** A hash of the last eight characters of a text, in which ids differ. Shorter texts are hashed as a whole. */
export function hashOfEnd({ bytes, starts, ends }: TextValues, value: number): number {
  const end = ends[value]!;
  const start = starts[value]!;
  let hash = end - start;
  for (let at = Math.max(start, end - 8); at < end; at++) hash = Math.imul(hash, 0x01000193) ^ bytes[at]!;
  return hash;
}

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

/** Sets 1 in `hits` for each text that passes. Returns whether any does. */
export function markTexts(values: TextValues, passes: (text: string) => boolean, hits: Uint8Array): boolean {
  let any = false;
  for (let value = 1; value <= values.count; value++) {
    if (!passes(textOf(values, value))) continue;
    hits[value] = 1;
    any = true;
  }
  return any;
}

/** Sets 1 in `hits` for each text that equals the given one, without decoding any. Returns whether any does. */
export function markEqual(values: TextValues, text: string, hits: Uint8Array): boolean {
  const wanted = Buffer.from(text);
  const { bytes, starts, ends, count } = values;
  if (!bytes.includes(wanted)) return false;
  let any = false;
  for (let value = 1; value <= count; value++) {
    const start = starts[value]!;
    if (ends[value]! - start !== wanted.length || !hasBytesAt(bytes, start, wanted)) continue;
    hits[value] = 1;
    any = true;
  }
  return any;
}

function hasBytesAt(bytes: Uint8Array, start: number, wanted: Uint8Array): boolean {
  for (let i = 0; i < wanted.length; i++) if (bytes[start + i] !== wanted[i]) return false;
  return true;
}
