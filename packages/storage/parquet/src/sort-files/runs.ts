// The rows of files as sequences that can be read piece by piece.

import { schemaLeaves } from '../decode/leaves.ts';
import type { RowSizes } from '../encode/row-groups.ts';
import { chunkStart, readConcatPart } from '../files/concat.ts';
import { type ColumnNode, type LeafColumn, leafColumns } from '../format/column-tree.ts';
import { type ByteReader, ParquetError } from '../format/footer.ts';
import { Encoding, type FileMetaData, type PageLocation, PhysicalType } from '../format/format.ts';

/** What is kept of the metadata of a column chunk. */
export interface StoredChunk {
  readonly start: number;
  readonly end: number;
  readonly codec: number;
  /** Its size before compression. */
  readonly rawBytes: number;
  /** Only for leaves in lists, whose page headers don't say how many rows a page has. */
  readonly pages: readonly PageLocation[] | undefined;
  /** Whether the whole column is null in all rows. Undefined if only decoding tells null lists from empty ones. */
  isNull: boolean | undefined;
}

export interface StoredGroup {
  readonly file: ByteReader;
  readonly rows: number;
  /** By the field id of the leaf. */
  readonly chunks: ReadonlyMap<number, StoredChunk>;
  /** The memory that sorting takes for a row. */
  readonly rowBytes: number;
  /** The average size of a row before compression. */
  readonly rawRowBytes: number;
}

/** Consecutive rows of a row group. */
export interface Piece {
  readonly group: StoredGroup;
  readonly from: number;
  readonly to: number;
}

/** A sequence of rows. */
export type Run = readonly Piece[];

export const rowsOf = (run: Run): number => run.reduce((sum, { from, to }) => sum + to - from, 0);

export const memoryOf = (run: Run): number =>
  run.reduce((sum, { group, from, to }) => sum + (to - from) * group.rowBytes, 0);

/** Estimates the size of each row from the uncompressed size of its row group. */
export function sizesOfRun(run: Run): RowSizes {
  return {
    totalBytes: run.reduce((sum, { group, from, to }) => sum + (to - from) * group.rawRowBytes, 0),
    eachRow() {
      const sizes = new Float64Array(rowsOf(run));
      let start = 0;
      for (const { group, from, to } of run) {
        sizes.fill(group.rawRowBytes, start, start + to - from);
        start += to - from;
      }
      return sizes;
    },
  };
}

/** Divides a run after a number of rows. */
export function splitRun(run: Run, rows: number): [head: Run, rest: Run] {
  let left = rows;
  for (const [i, piece] of run.entries()) {
    const at = piece.from + left;
    left -= piece.to - piece.from;
    if (left >= 0) continue;
    const head = at > piece.from ? [{ ...piece, to: at }] : [];
    return [
      [...run.slice(0, i), ...head],
      [{ ...piece, from: at }, ...run.slice(i + 1)],
    ];
  }
  return [run, []];
}

/** How many of the first rows fit into some memory; at least one. */
export function rowsWithin(run: Run, bytes: number): number {
  let rows = 0;
  let left = bytes;
  for (const { group, from, to } of run) {
    const fitting = Math.min(to - from, Math.floor(left / group.rowBytes));
    rows += fitting;
    left -= fitting * group.rowBytes;
    if (fitting < to - from) break;
  }
  return Math.max(1, rows);
}

/** The arrays of sorting and encoding, for each row or element of a list in the largest column. */
const bytesPerValue = 56;
/** The labels that a step keeps between sorting and encoding. */
export const keptBytesPerRow = 16;

/** Opens a file as a run. Throws ParquetError if `whyNotSortable` has a reason. */
export async function openRun(file: ByteReader, columns: readonly ColumnNode[]): Promise<Run> {
  const { footer, pages } = await readConcatPart(file);
  const reason = whyNotSortable(footer, columns);
  if (reason !== undefined) throw new ParquetError(`a file can't be sorted: ${reason}`);
  const leaves = schemaLeaves(footer.schema);
  return footer.row_groups.flatMap(({ num_rows: rows, total_byte_size: rawBytes, columns: stored }, g) => {
    const chunks = new Map<number, StoredChunk>();
    let bytes = 0;
    for (const [i, { element, maxDefinition, maxRepetition }] of leaves.entries()) {
      const { meta_data: meta } = stored[i]!;
      const start = chunkStart(meta);
      const hasNoValues = meta.statistics?.null_count === meta.num_values;
      chunks.set(element.field_id!, {
        start,
        end: start + meta.total_compressed_size,
        codec: meta.codec,
        rawBytes: meta.total_uncompressed_size,
        pages: maxRepetition > 0 ? pages?.[g]?.[i] : undefined,
        isNull: hasNoValues && maxDefinition > 1 ? undefined : hasNoValues,
      });
      bytes = Math.max(bytes, meta.num_values * bytesPerValue + meta.total_uncompressed_size);
    }
    const sizes = { rowBytes: Math.ceil(bytes / rows) + keptBytesPerRow, rawRowBytes: rawBytes / rows };
    return rows === 0 ? [] : [{ group: { file, rows, chunks, ...sizes }, from: 0, to: rows }];
  });
}

const encodings: readonly number[] = [Encoding.PLAIN, Encoding.RLE, Encoding.RLE_DICTIONARY];

/**
 * Why `sortFiles` can't copy the values of a file of this package into these columns, or undefined if it can. Leaves
 * are matched by field id; those that `columns` lacks are left out.
 */
export function whyNotSortable(footer: FileMetaData, columns: readonly ColumnNode[]): string | undefined {
  const stored = new Map(schemaLeaves(footer.schema).map((leaf) => [leaf.element.field_id, leaf]));
  if (stored.has(undefined)) return 'a column has no field id';
  const isStored = ({ node }: LeafColumn) => stored.has(node.fieldId);
  for (const column of columns) {
    const leaves = leafColumns([column]);
    if (!leaves.some(isStored)) continue;
    for (const { node, maxDefinition, maxRepetition } of leaves) {
      const own = stored.get(node.fieldId);
      const { physical } = node.leaf!;
      const isAlike =
        own?.element.type === physical && own.maxDefinition === maxDefinition && own.maxRepetition === maxRepetition;
      if (!isAlike) return `the column ${column.name} is stored with another type than the table has`;
      if (physical === PhysicalType.FIXED_LEN_BYTE_ARRAY) return `the column ${column.name} has fixed binary values`;
    }
  }
  return hasOtherEncodings(footer) ? 'a column has an unsupported encoding' : undefined;
}

/** Whether a file has encodings that this package doesn't write, such as the delta encodings of its first version. */
export const hasOtherEncodings = ({ row_groups: groups }: FileMetaData): boolean =>
  groups.some(({ columns }) =>
    columns.some(({ meta_data: meta }) => meta.encodings.some((one) => !encodings.includes(one))),
  );
