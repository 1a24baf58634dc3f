// Finds out which statistics of a Parquet file are unreliable, from the name of the program that wrote it.
import { ConvertedType, PhysicalType, type SchemaElement, type Statistics } from './format.ts';

/** The name of the writer in new files. The build number rises when the meaning of statistics changes. */
export const createdBy = 'signaldb version 0.1.0 (build 2)';

/**
 * When the first build truncated a chunk's largest value, it lost a byte-order mark at the beginning. The resulting
 * bound is too low, so readers that rely on it miss rows. Such chunks can't be reliably distinguished from correct
 * ones.
 */
const doubtfulWriter = 'signaldb version 0.1.0';

/** Text was truncated to 64 bytes, of which the mark took 3. The last character may have become one byte longer. */
const boundBytesMax = 64 - 3 + 1;

/** Whether this package wrote the file, in this or an earlier version. */
export const isOwnWriter = (writer: string | undefined): boolean => writer?.startsWith('signaldb version ') === true;

/** Whether a column chunk may contain greater values than its statistics say. */
export function isUpperBoundDoubtful(
  writer: string | undefined,
  { converted_type, logicalType }: SchemaElement,
  statistics: Statistics | undefined,
): boolean {
  return (
    writer === doubtfulWriter &&
    (converted_type === ConvertedType.UTF8 || logicalType?.STRING !== undefined) &&
    statistics?.max_value !== undefined &&
    statistics.is_max_value_exact === false &&
    statistics.max_value.length <= boundBytesMax
  );
}

/**
 * Whether a chunk with an upper bound may contain NaN. Engines that order NaN after all numbers would then miss it if
 * the bound went into a manifest.
 */
export const mayHideNaN = (writer: string | undefined, { type }: SchemaElement): boolean =>
  (type === PhysicalType.FLOAT || type === PhysicalType.DOUBLE) && writer !== createdBy;

/** The statistics without the upper bound. */
export function withoutUpperBound({ max: _, max_value: __, is_max_value_exact: ___, ...kept }: Statistics): Statistics {
  return kept;
}
