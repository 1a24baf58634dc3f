// Converts text and bytes in large or view layouts to the usual layout: the bytes one after another, with 32-bit
// offsets.

import { type Data, type DataType, Type } from 'apache-arrow';
import type { ByteBudget } from './byte-budget.ts';
import type { Convert } from './convert.ts';
import { MisfitError } from './misfit-error.ts';
import { withValues } from './with-values.ts';

const isText = ({ typeId }: DataType) => typeId === Type.Utf8 || typeId === Type.LargeUtf8 || typeId === Type.Utf8View;
const isBinary = ({ typeId }: DataType) =>
  typeId === Type.Binary ||
  typeId === Type.LargeBinary ||
  typeId === Type.BinaryView ||
  typeId === Type.FixedSizeBinary;

const bytesMax = 0x7fffffff;

/** Converts any layout of text to text, and any layout of bytes to bytes. Undefined for other types. */
export function plainLayout(from: DataType, to: DataType): Convert | undefined {
  const goTogether =
    (to.typeId === Type.Utf8 && isText(from)) || (to.typeId === Type.Binary && isBinary(from)) || isSameWidth(from, to);
  if (!goTogether) return undefined;
  switch (from.typeId) {
    case to.typeId:
      return (data) => data;
    case Type.LargeUtf8:
    case Type.LargeBinary:
      return (data) => fromLarge(data, to);
    case Type.FixedSizeBinary:
      return (data) => fromFixed(data, to);
    default:
      return (data, budget) => fromViews(data, to, budget);
  }
}

const isSameWidth = (from: DataType, to: DataType): boolean =>
  from.typeId === Type.FixedSizeBinary && to.typeId === Type.FixedSizeBinary && String(from) === String(to);

function fromLarge(data: Data, to: DataType): Data {
  const from = data.valueOffsets as unknown as BigInt64Array;
  if (data.length === 0) return withValues(data, to, new Uint8Array(0), new Int32Array(1));
  const base = from[0]!;
  const end = from[data.length]!;
  if (end - base > bytesMax) throw new MisfitError('a column of more than 2 GiB in one batch: send smaller batches');
  const offsets = Int32Array.from({ length: data.length + 1 }, (_, i) => Number(from[i]! - base));
  return withValues(data, to, (data.values as Uint8Array).subarray(Number(base), Number(end)), offsets);
}

function fromFixed(data: Data, to: DataType): Data {
  const { stride } = data;
  const offsets = Int32Array.from({ length: data.length + 1 }, (_, i) => i * stride);
  return withValues(data, to, (data.values as Uint8Array).subarray(0, data.length * stride), offsets);
}

function fromViews(data: Data, to: DataType, budget: ByteBudget): Data {
  const offsets = new Int32Array(data.length + 1);
  let end = 0;
  for (let row = 0; row < data.length; row++) {
    if (data.getValid(row)) {
      const { length } = viewedBytes(data, row);
      budget.spend(length);
      end += length;
    }
    offsets[row + 1] = end;
  }
  const bytes = new Uint8Array(end);
  for (let row = 0; row < data.length; row++) if (data.getValid(row)) bytes.set(viewedBytes(data, row), offsets[row]);
  return withValues(data, to, bytes, offsets);
}

/**
 * The bytes of a value that isn't null, in a column of views.
 * https://arrow.apache.org/docs/format/Columnar.html#variable-size-binary-view-layout
 */
export function viewedBytes({ values, variadicBuffers }: Data, row: number): Uint8Array {
  const views = values as Uint8Array;
  const at = row * 16;
  const word = (from: number) =>
    views[from]! | (views[from + 1]! << 8) | (views[from + 2]! << 16) | (views[from + 3]! << 24);
  const size = word(at);
  if (size <= 12) return views.subarray(at + 4, at + 4 + size);
  const from = word(at + 12);
  return variadicBuffers[word(at + 8)]!.subarray(from, from + size);
}
