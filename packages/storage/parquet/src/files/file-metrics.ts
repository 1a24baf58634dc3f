// Converts a file's footer to the metrics in an Iceberg manifest
// (https://iceberg.apache.org/spec/#manifest-entry-fields).

import type { FileMetrics } from '@signaldb/iceberg';
import { isUpperBoundDoubtful, mayHideNaN } from '../format/doubtful-bounds.ts';
import {
  ConvertedType,
  type FileMetaData,
  PhysicalType,
  Repetition,
  type SchemaElement,
  type Statistics,
} from '../format/format.ts';
import { bytesOfCharacters, truncatedLower, truncatedUpper } from '../format/truncate-bounds.ts';
import { chunkStart, leavesOf } from './concat.ts';

/** A footer doesn't count NaNs. */
export type DataFileMetrics = Required<Omit<FileMetrics, 'nan-value-counts'>>;

/** The length in Iceberg's default metrics mode `truncate(16)`: characters of text, bytes of binary values. */
const boundLengthMax = 16;

/**
 * Metrics of the columns that have a field id. There are no bounds inside lists and maps, and for columns without
 * bounds in some row group.
 */
export function dataFileMetrics(footer: FileMetaData): DataFileMetrics {
  const sizes = new Map<number, number>();
  const values = new Map<number, number>();
  const nulls = new Map<number, number>();
  const lower = new Map<number, Uint8Array>();
  const upper = new Map<number, Uint8Array>();
  leavesOf(footer.schema).forEach(({ element, shape }, i) => {
    const id = element.field_id;
    if (id === undefined) return;
    const chunks = footer.row_groups.map((group) => group.columns[i]!.meta_data);
    sizes.set(id, sum(chunks.map((c) => c.total_compressed_size)));
    values.set(id, sum(chunks.map((c) => c.num_values)));
    const counts = chunks.map((c) => c.statistics?.null_count);
    if (counts.every((n) => n !== undefined)) nulls.set(id, sum(counts));
    if (shape.includes(String(Repetition.REPEATED))) return;
    const statistics = chunks.filter((c) => c.statistics?.null_count !== c.num_values).map((c) => c.statistics);
    const low = least(element, statistics, (s) => s.min_value, -1);
    const writer = footer.created_by;
    const isDoubtful = mayHideNaN(writer, element) || statistics.some((s) => isUpperBoundDoubtful(writer, element, s));
    const high = isDoubtful ? undefined : least(element, statistics, (s) => s.max_value, 1);
    if (low) lower.set(id, shortened(element, low, false)!);
    const short = high && shortened(element, high, true);
    if (short) upper.set(id, short);
  });
  return {
    'record-count': footer.num_rows,
    'column-sizes': sizes,
    'value-counts': values,
    'null-value-counts': nulls,
    'lower-bounds': lower,
    'upper-bounds': upper,
    'split-offsets': footer.row_groups.map((group) => Math.min(...group.columns.map((c) => chunkStart(c.meta_data)))),
  };
}

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);

/** The smallest (sign −1) or largest (1) of the row groups' bounds, or undefined if one of them is unknown. */
function least(
  element: SchemaElement,
  statistics: readonly (Statistics | undefined)[],
  bound: (s: Statistics) => Uint8Array | undefined,
  sign: 1 | -1,
): Uint8Array | undefined {
  let found: Uint8Array | undefined;
  for (const s of statistics) {
    const value = s && bound(s);
    if (!value) return undefined;
    if (!found || compare(element, value, found) * sign > 0) found = value;
  }
  return found;
}

function compare(element: SchemaElement, a: Uint8Array, b: Uint8Array): number {
  const [x, y] = [a, b].map((bytes) => new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)) as [
    DataView,
    DataView,
  ];
  switch (element.type) {
    case PhysicalType.INT32:
      return x.getInt32(0, true) - y.getInt32(0, true);
    case PhysicalType.INT64: {
      const difference = x.getBigInt64(0, true) - y.getBigInt64(0, true);
      return difference < 0n ? -1 : difference > 0n ? 1 : 0;
    }
    case PhysicalType.FLOAT:
      return x.getFloat32(0, true) - y.getFloat32(0, true);
    case PhysicalType.DOUBLE:
      return x.getFloat64(0, true) - y.getFloat64(0, true);
    default: {
      if (!isDecimal(element)) return Buffer.compare(a, b);
      const difference = signed(a) - signed(b);
      return difference < 0n ? -1 : difference > 0n ? 1 : 0;
    }
  }
}

const isDecimal = (element: SchemaElement): boolean => element.converted_type === ConvertedType.DECIMAL;
const isFloating = ({ type }: SchemaElement): boolean => type === PhysicalType.FLOAT || type === PhysicalType.DOUBLE;
const isText = (element: SchemaElement): boolean =>
  element.converted_type === ConvertedType.UTF8 || element.logicalType?.STRING !== undefined;
const signed = (bytes: Uint8Array): bigint =>
  BigInt.asIntN(bytes.length * 8, BigInt(`0x${Buffer.from(bytes).toString('hex') || '0'}`));

/** Converts a bound to Iceberg's form, which is the same as Parquet's for most types. */
function shortened(element: SchemaElement, value: Uint8Array, isUpper: boolean): Uint8Array | undefined {
  if (isDecimal(element)) return decimalBound(element, value);
  const isZero = isFloating(element) && value.every((byte) => byte === 0);
  // Iceberg orders -0 before 0, but other writers of Parquet may treat them as equal.
  if (isZero && !isUpper) return value.with(value.length - 1, 0x80);
  if (element.type !== PhysicalType.BYTE_ARRAY) return value;
  const text = isText(element);
  const size = text ? bytesOfCharacters(value, boundLengthMax) : boundLengthMax;
  if (value.length <= size) return value;
  return isUpper ? truncatedUpper(value, size, text) : truncatedLower(value, size, text);
}

/** The unscaled value, big-endian, with as few bytes as possible. */
function decimalBound(element: SchemaElement, value: Uint8Array): Uint8Array {
  const bytes =
    element.type === PhysicalType.FIXED_LEN_BYTE_ARRAY || element.type === PhysicalType.BYTE_ARRAY
      ? value
      : value.toReversed();
  let start = 0;
  while (
    start < bytes.length - 1 &&
    ((bytes[start] === 0 && bytes[start + 1]! < 0x80) || (bytes[start] === 0xff && bytes[start + 1]! >= 0x80))
  )
    start++;
  return bytes.slice(start);
}
