// Encodes values as PLAIN (https://parquet.apache.org/docs/file-format/data-pages/encodings/#PLAIN). All readers
// support it, including vectorised ones. pyarrow's `read_dictionary` and many readers for Spark refuse the delta
// encodings.

import type { LeafType } from '../format/column-tree.ts';
import { PhysicalType } from '../format/format.ts';
import type { PackedColumn } from './pack.ts';

/** A growing buffer. The next page overwrites its content. */
export class Scratch {
  bytes = new Uint8Array(1 << 20);

  /** Makes room for `more` bytes after `pos`, and keeps the first `pos` bytes. */
  reserve(pos: number, more: number): Uint8Array {
    if (pos + more > this.bytes.length) {
      const bytes = new Uint8Array(Math.max(pos + more, this.bytes.length * 2));
      bytes.set(this.bytes.subarray(0, pos));
      this.bytes = bytes;
    }
    return this.bytes;
  }
}

/** Writes the column's values at `positions` to `scratch`, starting at `pos`. Returns the position after them. */
export function putPlain(
  leaf: LeafType,
  column: PackedColumn,
  positions: Int32Array,
  scratch: Scratch,
  pos: number,
): number {
  switch (leaf.physical) {
    case PhysicalType.BYTE_ARRAY:
      return putByteArrays(column, positions, scratch, pos);
    case PhysicalType.BOOLEAN:
      return putBooleans(column, positions, scratch, pos);
    case PhysicalType.FIXED_LEN_BYTE_ARRAY:
      return putFixed(column.values as Uint8Array, leaf.type_length!, positions, scratch, pos);
    case PhysicalType.INT64:
    case PhysicalType.DOUBLE:
      return putWords(column, 2, positions, scratch, pos);
    default:
      return putWords(column, 1, positions, scratch, pos);
  }
}

function putBooleans({ values }: PackedColumn, positions: Int32Array, scratch: Scratch, pos: number): number {
  const size = (positions.length + 7) >> 3;
  const out = scratch.reserve(pos, size);
  out.fill(0, pos, pos + size);
  for (let i = 0; i < positions.length; i++) out[pos + (i >> 3)]! |= values![positions[i]!]! << (i & 7);
  return pos + size;
}

function putFixed(bytes: Uint8Array, width: number, positions: Int32Array, scratch: Scratch, pos: number): number {
  const out = scratch.reserve(pos, positions.length * width);
  for (let i = 0; i < positions.length; i++) {
    let at = positions[i]! * width;
    for (const end = at + width; at < end; at++) out[pos++] = bytes[at]!;
  }
  return pos;
}

/** Writes numbers of one or two 32-bit words. */
function putWords(
  { values }: PackedColumn,
  width: 1 | 2,
  positions: Int32Array,
  scratch: Scratch,
  pos: number,
): number {
  const words = new Int32Array(values!.buffer, values!.byteOffset, values!.byteLength >> 2);
  const out = scratch.reserve(pos, positions.length * width * 4);
  const to = new DataView(out.buffer, out.byteOffset, out.byteLength);
  for (let i = 0; i < positions.length; i++) {
    const at = positions[i]! * width;
    to.setInt32(pos, words[at]!, true);
    if (width === 2) to.setInt32(pos + 4, words[at + 1]!, true);
    pos += width * 4;
  }
  return pos;
}

/**
 * Writes each value after its length. Bytes are copied in words of four, because most values are too short for `set` to
 * be faster.
 */
function putByteArrays(column: PackedColumn, positions: Int32Array, scratch: Scratch, pos: number): number {
  const offsets = column.offsets!;
  const bytes = column.values as Uint8Array;
  let total = positions.length * 4;
  for (let i = 0; i < positions.length; i++) total += offsets[positions[i]! + 1]! - offsets[positions[i]!]!;
  const out = scratch.reserve(pos, total);
  const from = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const to = new DataView(out.buffer, out.byteOffset, out.byteLength);
  for (let i = 0; i < positions.length; i++) {
    let at = offsets[positions[i]!]!;
    const end = offsets[positions[i]! + 1]!;
    to.setInt32(pos, end - at, true);
    pos += 4;
    if (end - at > 256) {
      out.set(bytes.subarray(at, end), pos);
      pos += end - at;
      continue;
    }
    for (; at + 4 <= end; at += 4, pos += 4) to.setInt32(pos, from.getInt32(at, true), true);
    for (; at < end; at++, pos++) out[pos] = bytes[at]!;
  }
  return pos;
}
