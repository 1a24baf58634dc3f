import { GrpcError, Status } from '@signaldb/grpc/error';
import { Data, DataType, type RecordBatch } from 'apache-arrow';
import { recordBatchOf } from './record-batch.ts';

type Offsets = Int32Array | BigInt64Array;
type Values = Uint8Array & { readonly length: number };

/**
 * Joins the rows of several batches with the same schema. A single batch is returned unchanged, several are copied.
 * Throws GrpcError INVALID_ARGUMENT for types whose arrays can't be joined (unions, views, different dictionaries).
 */
export function concatBatches(batches: readonly [RecordBatch, ...RecordBatch[]]): RecordBatch {
  const [first] = batches;
  if (batches.length === 1) return first;
  const rows = batches.reduce((total, batch) => total + batch.numRows, 0);
  const columns = first.data.children.map((_, i) => concatColumns(batches.map((batch) => batch.data.children[i]!)));
  return recordBatchOf(first.schema, columns, rows);
}

/** Joins the values of several columns with the same type. @throws GrpcError like `concatBatches` */
export function concatColumns(parts: readonly Data[]): Data {
  const { type } = parts[0]!;
  const length = parts.reduce((total, part) => total + part.length, 0);
  if (DataType.isNull(type)) return new Data(type, 0, length, length);
  const nullCount = parts.reduce((total, part) => total + part.nullCount, 0);
  const validity = nullCount > 0 ? bitsOf(parts, length, validityOf) : new Uint8Array(0);
  const made = (offsets: Offsets | undefined, values: unknown, children: Data[] = []) =>
    new Data(type, 0, length, nullCount, [offsets, values, validity] as never, children, parts[0]!.dictionary);

  if (DataType.isBool(type)) return made(undefined, bitsOf(parts, length, valuesOf));
  if (DataType.isStruct(type)) return made(undefined, undefined, childrenOf(parts));
  if (DataType.isFixedSizeList(type)) return made(undefined, undefined, childrenOf(parts));
  if (DataType.isList(type) || DataType.isMap(type)) {
    const items = parts.map((part) => {
      const [from, to] = range(part);
      return part.children[0]!.slice(from, to - from);
    });
    return made(offsetsOf(parts, length), undefined, [concatColumns(items)]);
  }
  if (hasOffsets(type)) {
    const bytes = parts.map((part) => part.values.subarray(...range(part)));
    return made(offsetsOf(parts, length), joined(bytes));
  }
  const shared = DataType.isDictionary(type) && parts.every((part) => part.dictionary === parts[0]!.dictionary);
  if (isFixedWidth(type) || shared) {
    return made(undefined, joined(parts.map((part) => part.values.subarray(0, part.length * part.stride))));
  }
  throw new GrpcError(Status.INVALID_ARGUMENT, `columns of type ${type} have to come in one batch`);
}

/** Whether the type has no children and its columns can always be joined. */
export function isFlat(type: DataType): boolean {
  return hasOffsets(type) || isFixedWidth(type);
}

function childrenOf(parts: readonly Data[]): Data[] {
  return parts[0]!.children.map((_, i) => concatColumns(parts.map((part) => part.children[i]!)));
}

function hasOffsets(type: DataType): boolean {
  return DataType.isUtf8(type) || DataType.isBinary(type) || DataType.isLargeUtf8(type) || DataType.isLargeBinary(type);
}

function isFixedWidth(type: DataType): boolean {
  return (
    DataType.isInt(type) ||
    DataType.isFloat(type) ||
    DataType.isDecimal(type) ||
    DataType.isDate(type) ||
    DataType.isTime(type) ||
    DataType.isTimestamp(type) ||
    DataType.isInterval(type) ||
    DataType.isDuration(type) ||
    DataType.isFixedSizeBinary(type)
  );
}

/** The range of a part's values in its child or in its bytes. */
function range({ valueOffsets, length }: Data): [from: number, to: number] {
  return length === 0 ? [0, 0] : [Number(valueOffsets[0]), Number(valueOffsets[length])];
}

function offsetsOf(parts: readonly Data[], length: number): Offsets {
  const isWide = (parts[0]!.valueOffsets as Offsets) instanceof BigInt64Array;
  const offsets = isWide ? new BigInt64Array(length + 1) : new Int32Array(length + 1);
  let row = 0;
  let end = 0;
  for (const part of parts) {
    const [from, to] = range(part);
    const own = part.valueOffsets;
    const shift = end - from;
    if (isWide) for (let i = 1; i <= part.length; i++) offsets[row + i] = own[i] + BigInt(shift);
    else shiftOffsets(own, part.length, shift, offsets as Int32Array, row);
    row += part.length;
    end += to - from;
  }
  return offsets;
}

function shiftOffsets(own: Int32Array, count: number, shift: number, into: Int32Array, at: number): void {
  for (let i = 1; i <= count; i++) into[at + i] = own[i]! + shift;
}

/** A part without nulls may have no bitmap. */
const validityOf = ({ nullCount, nullBitmap }: Data): Uint8Array | undefined =>
  nullCount > 0 ? nullBitmap : undefined;

const valuesOf = ({ values }: Data): Uint8Array => values;

/** Joins the bitmaps of the parts, eight bits at a time. In a part without a bitmap, all bits are set. */
function bitsOf(parts: readonly Data[], length: number, bitmapOf: (part: Data) => Uint8Array | undefined): Uint8Array {
  const bits = new Uint8Array((length + 7) >> 3);
  let row = 0;
  for (const part of parts) {
    const bitmap = bitmapOf(part);
    for (let i = 0; i < part.length; i += 8) {
      const from = part.offset + i;
      const to = row + i;
      const eight = bitmap ? (bitmap[from >> 3]! | ((bitmap[(from >> 3) + 1] ?? 0) << 8)) >> (from & 7) : 0xff;
      const own = (eight & (0xff >> Math.max(0, i + 8 - part.length))) << (to & 7);
      bits[to >> 3]! |= own;
      if (own > 0xff) bits[(to >> 3) + 1]! |= own >> 8;
    }
    row += part.length;
  }
  return bits;
}

/** Joins typed arrays of the same kind. */
function joined(arrays: readonly Values[]): Values {
  const total = arrays.reduce((length, array) => length + array.length, 0);
  const all = new (arrays[0]!.constructor as new (length: number) => Values)(total);
  let at = 0;
  for (const array of arrays) {
    all.set(array, at);
    at += array.length;
  }
  return all;
}
