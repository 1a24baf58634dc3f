// Snappy's block format: the decompressed size, and then literals and copies of earlier output.
// https://github.com/google/snappy/blob/main/format_description.txt
import { ByteCursor, type Damaged } from './byte-cursor.ts';
import { writeVarint } from './varint.ts';

/** Three bytes give at most 64. */
const growthMax = 22;
/** Short runs are copied in blocks, beyond their end. */
const block = 16;

/** The kinds of elements, in the two lowest bits of their tag. A copy's distance takes 1, 2 or 4 further bytes. */
const [literal, nearCopy, copy, farCopy] = [0, 1, 2, 3];
/** A literal's tag holds lengths up to this. Greater ones say in how many further bytes the length is. */
const shortLiteralMax = 60;

/** Returns the size that a block has when it is decompressed, without decompressing it. */
export function snappySize(input: Uint8Array, damaged: Damaged): number {
  const size = new ByteCursor(input, damaged).varint();
  if (size > input.length * growthMax) throw damaged(`${input.length} bytes can't hold the ${size} that it declares`);
  return size;
}

/**
 * Decompresses a block. The caller checks `snappySize` against its limit first.
 * @param scratch is used for the result if it has room for it and 16 more bytes
 */
export function decompressSnappy(input: Uint8Array, damaged: Damaged, scratch?: Buffer): Buffer {
  const size = snappySize(input, damaged) | 0;
  const output = scratch && scratch.length >= size + block ? scratch : Buffer.allocUnsafeSlow(size + block);
  const source = new DataView(input.buffer, input.byteOffset, input.length);
  const target = new DataView(output.buffer, output.byteOffset, output.length);
  const end = input.length | 0;
  let at = 0;
  while (input[at++]! >= 0x80);
  let written = 0;
  while (at < end) {
    const tag = input[at++]!;
    const kind = tag & 3;
    let length = (tag >> 2) + 1;
    if (kind === literal) {
      if (length > shortLiteralMax) {
        const lengthBytes = length - shortLiteralMax;
        if (at + lengthBytes > end) throw damaged('it ends within an element');
        length = 0;
        for (let i = 0; i < lengthBytes; i++) length |= input[at++]! << (8 * i);
        length = (length + 1) | 0;
      }
      if (length <= 0 || length > end - at || length > size - written) throw damaged('a literal is too long');
      if (length <= 4 * block && at + length + block <= end) copyBlocks(source, at, target, written, length);
      else output.set(input.subarray(at, at + length), written);
      at = (at + length) | 0;
    } else {
      const next = (at + (kind === farCopy ? 4 : kind)) | 0;
      if (next > end) throw damaged('it ends within an element');
      let distance: number;
      if (kind === nearCopy) {
        distance = ((tag >> 5) << 8) | input[at]!;
        length = ((tag >> 2) & 7) + 4;
      } else distance = kind === copy ? source.getUint16(at, true) : source.getInt32(at, true);
      at = next;
      if (distance <= 0 || distance > written || length > size - written) throw damaged('a copy is out of range');
      if (distance >= 4) copyBlocks(target, (written - distance) | 0, target, written, length);
      else for (let i = written; i < written + length; i++) output[i] = output[i - distance]!;
    }
    written = (written + length) | 0;
  }
  if (written !== size) throw damaged(`it has ${written} of the ${size} bytes that it declares`);
  return output.subarray(0, size);
}

/** Copies word by word, so the ranges may overlap if they are at least four bytes apart. */
function copyBlocks(source: DataView, from: number, target: DataView, to: number, length: number): void {
  for (let i = 0; i < length; i = (i + block) | 0) {
    const p = (from + i) | 0;
    const q = (to + i) | 0;
    target.setInt32(q, source.getInt32(p, true), true);
    target.setInt32((q + 4) | 0, source.getInt32((p + 4) | 0, true), true);
    target.setInt32((q + 8) | 0, source.getInt32((p + 8) | 0, true), true);
    target.setInt32((q + 12) | 0, source.getInt32((p + 12) | 0, true), true);
  }
}

/** Maps the hash of four bytes to the position where they last occurred. */
const positions = new Int32Array(1 << 12);

/** Compresses greedily. Retries of divided requests are recognised by the result, so it must never change. */
export function compressSnappy(input: Uint8Array): Uint8Array {
  const end = input.length | 0;
  const source = new DataView(input.buffer, input.byteOffset, end);
  const output = Buffer.allocUnsafe(end + (end >> 5) + 8);
  let written = writeVarint(output, 0, end);
  let done = 0;
  function writeLiterals(until: number): void {
    while (done < until) {
      const length = Math.min(until - done, shortLiteralMax);
      output[written++] = (length - 1) << 2;
      for (let i = 0; i < length; i++) output[written++] = input[done++]!;
    }
  }
  positions.fill(0);
  for (let at = 1; at + 4 <= end; at = Math.max(at + 1, done)) {
    const word = source.getInt32(at, true);
    const slot = Math.imul(word, 0x9e3779b1 | 0) >>> 20;
    const from = positions[slot]!;
    positions[slot] = at;
    if (at - from > 0xffff || source.getInt32(from, true) !== word) continue;
    const lengthMax = Math.min(64, end - at);
    let length = 4;
    while (length < lengthMax && input[from + length] === input[at + length]) length++;
    writeLiterals(at);
    output[written++] = ((length - 1) << 2) | copy;
    written = output.writeUInt16LE(at - from, written);
    done = at + length;
  }
  writeLiterals(end);
  return output.subarray(0, written);
}
