// Computes a checksum of a batch's values that doesn't depend on how they are stored in memory.
import { crc32 } from 'node:zlib';
import { fieldIdOf } from '@signaldb/iceberg';
import { type Data, type FixedSizeList, type RecordBatch, Type } from 'apache-arrow';

/**
 * A checksum of a batch's values. Equal rows have the same checksum, whatever their offsets, their unused bytes and the
 * values under nulls are, because a client that repeats a write may have built the batch anew. Covers the types that
 * user tables can have.
 */
export function batchFingerprint(batch: RecordBatch): string {
  const crc = countedColumns(batch).reduce(
    (before, column) => add(before, column, undefined),
    numberCrc(0, batch.numRows),
  );
  return crc.toString(16).padStart(8, '0');
}

/** Added or reordered columns of the table don't change the checksum of the same rows. */
const countedColumns = ({ numRows, schema, data }: RecordBatch): readonly Data[] =>
  data.children
    .map((column, i) => ({ column, id: fieldIdOf(schema.fields[i]!) ?? Number.MAX_SAFE_INTEGER }))
    .filter(({ column }) => column.nullCount < numRows)
    .sort((a, b) => a.id - b.id)
    .map(({ column }) => column);

/** One byte per row: 0 if the value doesn't count. `undefined` if all values count. */
type Mask = Uint8Array | undefined;

function add(crc: number, data: Data, outer: Mask): number {
  if (data.length === 0) return crc;
  const mask = maskOf(data, outer);
  if (mask) crc = crc32(mask, crc);
  const { type, length, children } = data;
  switch (type.typeId) {
    case Type.Null:
      return crc;
    case Type.Struct:
      return children.reduce((before, child) => add(before, child, mask), crc);
    case Type.FixedSizeList:
      return add(crc, children[0]!, repeated(mask, (type as unknown as FixedSizeList).listSize));
    case Type.List:
    case Type.Map:
      return addLists(crc, data, mask);
    case Type.Utf8:
    case Type.Binary:
      return addBytes(crc, data, mask);
    case Type.Bool:
      return crc32(
        Uint8Array.from({ length }, (_, row) => Number(!isLeftOut(mask, row) && bitAt(data, row))),
        crc,
      );
    default:
      return addFixed(crc, data, mask);
  }
}

const isLeftOut = (mask: Mask, row: number): boolean => mask !== undefined && mask[row] === 0;

function maskOf(data: Data, outer: Mask): Mask {
  if (data.nullCount === 0) return outer;
  return Uint8Array.from({ length: data.length }, (_, row) => Number(!isLeftOut(outer, row) && data.getValid(row)));
}

function repeated(mask: Mask, times: number): Mask {
  return mask && Uint8Array.from({ length: mask.length * times }, (_, i) => mask[Math.floor(i / times)]!);
}

function bitAt({ values, offset }: Data, row: number): boolean {
  const at = offset + row;
  return (((values as Uint8Array)[at >> 3]! >> (at & 7)) & 1) === 1;
}

function numberCrc(crc: number, value: number): number {
  return crc32(Float64Array.of(value) as unknown as Uint8Array, crc);
}

function addFixed(crc: number, { values, length, stride }: Data, mask: Mask): number {
  const typed = values as Uint8Array;
  const all = new Uint8Array(typed.buffer, typed.byteOffset, length * stride * typed.BYTES_PER_ELEMENT);
  if (!mask) return crc32(all, crc);
  const width = all.length / length;
  const copy = all.slice();
  for (let row = 0; row < length; row++) if (mask[row] === 0) copy.fill(0, row * width, (row + 1) * width);
  return crc32(copy, crc);
}

/**
 * The lengths of the values that count, and the ranges of bytes or elements that they cover. Adjacent ranges are
 * joined.
 */
function stretches({ valueOffsets, length }: Data, mask: Mask) {
  const offsets = valueOffsets as Int32Array;
  const lengths = new Int32Array(length);
  const found: [from: number, to: number][] = [];
  for (let row = 0; row < length; row++) {
    const [from, to] = [offsets[row]!, offsets[row + 1]!];
    if (isLeftOut(mask, row) || from === to) continue;
    lengths[row] = to - from;
    const last = found.at(-1);
    if (last?.[1] === from) last[1] = to;
    else found.push([from, to]);
  }
  return { lengths: new Uint8Array(lengths.buffer), found };
}

function addBytes(crc: number, data: Data, mask: Mask): number {
  const { lengths, found } = stretches(data, mask);
  const bytes = data.values as Uint8Array;
  return found.reduce((before, [from, to]) => crc32(bytes.subarray(from, to), before), crc32(lengths, crc));
}

function addLists(crc: number, data: Data, mask: Mask): number {
  const { lengths, found } = stretches(data, mask);
  const child = data.children[0]!;
  return found.reduce(
    (before, [from, to]) => add(before, child.slice(from, to - from), undefined),
    crc32(lengths, crc),
  );
}
