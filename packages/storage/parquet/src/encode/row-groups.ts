// Readers decode a column of a row group at once, so a row group is limited by its decoded bytes as well as by its rows.
import type { PackedColumn, PackedRows } from './pack.ts';

const rowsMaxDefault = 131_072;
const bytesMax = 64 << 20;
/** A long row counts several times. DuckDB reads 2,048 rows at a time, which for such rows is the whole row group. */
const long = { bytesMin: 4096, factor: 4 };

/** The decoded sizes of rows. */
export interface RowSizes {
  readonly totalBytes: number;
  /** By the number of the row. Only called if the total is large. */
  eachRow(): Float64Array;
}

/** The bytes of the values in some rows of a column. A null has the size of a value if that size is fixed. */
function bytesIn({ offsets, values, children, length }: PackedColumn, from: number, to: number): number {
  const start = offsets ? offsets[from]! : from;
  const end = offsets ? offsets[to]! : to;
  if (start === end) return 0;
  if (values) return (end - start) * (offsets ? 1 : values.byteLength / length);
  let bytes = 0;
  for (const child of children) bytes += bytesIn(child, start, end);
  return bytes;
}

/** Adds a column's bytes to each row's size. For speed, strings and empty lists bypass `bytesIn`. */
function addBytes(sizes: Float64Array, column: PackedColumn): void {
  const { offsets, values } = column;
  for (let row = 0; row < sizes.length; row++) {
    const length = offsets ? offsets[row + 1]! - offsets[row]! : 1;
    if (offsets && values) sizes[row]! += length;
    else if (length > 0) sizes[row]! += bytesIn(column, row, row + 1);
  }
}

/** Counts strings, bytes and nested values. The number of rows limits the other columns, and shared ones are small. */
export function sizesOfRows({ rows, data, shared }: PackedRows): RowSizes {
  const columns = data
    .slice(0, shared?.firstColumn)
    .filter(({ offsets, children, nullCount }) => nullCount < rows && (offsets || children.length > 0));
  return {
    totalBytes: columns.reduce((sum, column) => sum + bytesIn(column, 0, rows), 0),
    eachRow() {
      const sizes = new Float64Array(rows);
      for (const column of columns) addBytes(sizes, column);
      return sizes;
    },
  };
}

/** Divides rows into parts of similar weight. A part exceeds the limit only if it is a single row. */
function cutByWeight(rows: Int32Array, weights: Float64Array): Int32Array[] {
  const total = rows.reduce((sum, row) => sum + weights[row]!, 0);
  if (total <= bytesMax) return [rows];
  const even = total / Math.ceil(total / bytesMax);
  const parts: Int32Array[] = [];
  let from = 0;
  let weight = 0;
  for (const [i, row] of rows.entries()) {
    if (i > from && (weight >= even || weight + weights[row]! > bytesMax)) {
      parts.push(rows.subarray(from, i));
      from = i;
      weight = 0;
    }
    weight += weights[row]!;
  }
  return [...parts, rows.subarray(from)];
}

/**
 * Returns a function that divides the rows of a file into row groups.
 * @param rowsMax replaces the default limits of rows and bytes
 */
export function rowGroupCutter(sizes: RowSizes, rowsMax?: number): (rows: Int32Array) => Int32Array[] {
  const mayBeLarge = rowsMax === undefined && sizes.totalBytes * long.factor > bytesMax;
  const weights = mayBeLarge && sizes.eachRow().map((bytes) => (bytes < long.bytesMin ? bytes : bytes * long.factor));
  return (rows) => {
    const count = Math.ceil(rows.length / (rowsMax ?? rowsMaxDefault));
    const size = Math.ceil(rows.length / count);
    const groups = Array.from({ length: count }, (_, i) => rows.subarray(i * size, (i + 1) * size));
    return weights ? groups.flatMap((group) => cutByWeight(group, weights)) : groups;
  };
}
