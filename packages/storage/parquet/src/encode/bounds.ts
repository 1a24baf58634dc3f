// Calculates the smallest and the largest value of a chunk for Parquet's statistics.
import type { LeafType } from '../format/column-tree.ts';
import { ConvertedType, PhysicalType, type Statistics } from '../format/format.ts';
import { isLess } from '../format/longs.ts';
import { truncatedLower, truncatedUpper } from '../format/truncate-bounds.ts';
import type { PackedColumn } from './pack.ts';

/** Longer text is truncated, because statistics are only used to skip data. */
const boundBytesMax = 64;

/**
 * Statistics over the listed rows, none of which may be null. For a column with a dictionary, the rows of its entries
 * are sufficient.
 */
export function statisticsOf(leaf: LeafType, column: PackedColumn, rows: Int32Array, nullCount: number): Statistics {
  const bounds = rows.length === 0 ? undefined : boundsOf(leaf, column, rows);
  if (!bounds) return { null_count: nullCount };
  const [min, max] = bounds;
  const isText = leaf.converted_type === ConvertedType.UTF8;
  const upper = max && max.length > boundBytesMax ? truncatedUpper(max, boundBytesMax, isText) : max;
  return {
    null_count: nullCount,
    ...(upper && { max_value: upper, is_max_value_exact: upper === max }),
    min_value: min.length > boundBytesMax ? truncatedLower(min, boundBytesMax, isText) : min,
    is_min_value_exact: min.length <= boundBytesMax,
  };
}

/** The smallest and the largest value. The latter may be unknown. */
type Bounds = readonly [min: Uint8Array, max: Uint8Array | undefined];

function boundsOf(leaf: LeafType, column: PackedColumn, rows: Int32Array): Bounds | undefined {
  switch (leaf.physical) {
    case PhysicalType.BYTE_ARRAY:
      return byteBounds(column, rows);
    case PhysicalType.INT64:
      return longBounds(column.values as Int32Array, rows);
    case PhysicalType.FIXED_LEN_BYTE_ARRAY:
      return fixedBounds(column.values as Uint8Array, leaf, rows);
    default:
      return numberBounds(leaf, column, rows);
  }
}

/**
 * Some readers order NaN after all numbers, others give it no order. So there is no upper bound if it occurs, and no
 * lower bound if there is nothing else.
 */
function numberBounds(leaf: LeafType, { values }: PackedColumn, rows: Int32Array): Bounds | undefined {
  let min = Number.POSITIVE_INFINITY;
  let max = Number.NEGATIVE_INFINITY;
  let numbers = 0;
  for (let i = 0; i < rows.length; i++) {
    const value = values![rows[i]!]!;
    if (Number.isNaN(value)) continue;
    numbers++;
    if (value < min) min = value;
    if (value > max) max = value;
  }
  if (numbers === 0) return undefined;
  const bytes = (n: number) => {
    const view = new DataView(
      new ArrayBuffer(leaf.physical === PhysicalType.BOOLEAN ? 1 : leaf.physical === PhysicalType.DOUBLE ? 8 : 4),
    );
    if (leaf.physical === PhysicalType.BOOLEAN) view.setUint8(0, n);
    else if (leaf.physical === PhysicalType.INT32) view.setInt32(0, n, true);
    else if (leaf.physical === PhysicalType.FLOAT) view.setFloat32(0, n, true);
    else view.setFloat64(0, n, true);
    return new Uint8Array(view.buffer);
  };
  const isFloat = leaf.physical === PhysicalType.FLOAT || leaf.physical === PhysicalType.DOUBLE;
  // If the bound is zero, it must include both zeros.
  const greatest = numbers < rows.length ? undefined : bytes(isFloat && max === 0 ? 0 : max);
  return [bytes(isFloat && min === 0 ? -0 : min), greatest];
}

function longBounds(pairs: Int32Array, rows: Int32Array): Bounds {
  let min = rows[0]!;
  let max = min;
  for (let i = 1; i < rows.length; i++) {
    const row = rows[i]!;
    if (isLess(pairs, row, min)) min = row;
    else if (isLess(pairs, max, row)) max = row;
  }
  const bytes = (row: number) => {
    const view = new DataView(new ArrayBuffer(8));
    view.setInt32(0, pairs[row * 2]!, true);
    view.setInt32(4, pairs[row * 2 + 1]!, true);
    return new Uint8Array(view.buffer);
  };
  return [bytes(min), bytes(max)];
}

function byteBounds(column: PackedColumn, rows: Int32Array): Bounds {
  const bytes = column.values as Uint8Array;
  const offsets = column.offsets!;
  let min = rows[0]!;
  let max = min;
  const less = (a: number, b: number) => {
    let i = offsets[a]!;
    let k = offsets[b]!;
    const sizeA = offsets[a + 1]! - i;
    const sizeB = offsets[b + 1]! - k;
    const end = i + Math.min(sizeA, sizeB);
    for (; i < end; i++, k++) {
      const difference = bytes[i]! - bytes[k]!;
      if (difference !== 0) return difference < 0;
    }
    return sizeA < sizeB;
  };
  for (let i = 1; i < rows.length; i++) {
    const row = rows[i]!;
    if (less(row, min)) min = row;
    else if (less(max, row)) max = row;
  }
  return [bytes.slice(offsets[min]!, offsets[min + 1]!), bytes.slice(offsets[max]!, offsets[max + 1]!)];
}

/** Decimals are compared as signed numbers, other fixed-size values as unsigned bytes. */
function fixedBounds(bytes: Uint8Array, leaf: LeafType, rows: Int32Array): Bounds {
  const size = leaf.type_length!;
  const flip = leaf.logicalType?.DECIMAL ? 0x80 : 0;
  const compare = (a: number, b: number) => {
    for (let i = 0; i < size; i++) {
      const difference = (bytes[a * size + i]! ^ (i === 0 ? flip : 0)) - (bytes[b * size + i]! ^ (i === 0 ? flip : 0));
      if (difference !== 0) return difference;
    }
    return 0;
  };
  let min = rows[0]!;
  let max = min;
  for (const row of rows) {
    if (compare(row, min) < 0) min = row;
    if (compare(row, max) > 0) max = row;
  }
  return [bytes.slice(min * size, min * size + size), bytes.slice(max * size, max * size + size)];
}
