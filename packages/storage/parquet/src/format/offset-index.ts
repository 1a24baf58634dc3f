// Offset indexes tell which rows each data page contains
// (https://github.com/apache/parquet-format/blob/master/PageIndex.md). They are between the last row group and the
// footer.
import { type ByteReader, ParquetError } from './footer.ts';
import { type ColumnChunk, offsetIndexType, type PageLocation, type RowGroup } from './format.ts';
import { readThrift, ThriftError } from './thrift.ts';

/** The position of a chunk's offset index, or undefined if it has none. */
function offsetIndexRange(chunk: ColumnChunk): { readonly start: number; readonly end: number } | undefined {
  const { offset_index_offset: start, offset_index_length: length } = chunk;
  return start !== undefined && length !== undefined && start > 0 && length > 0
    ? { start, end: start + length }
    : undefined;
}

/** Reads an offset index. Throws ParquetError unless its pages follow one another. */
export function parseOffsetIndex(bytes: Uint8Array): readonly PageLocation[] {
  let pages: readonly PageLocation[] | undefined;
  try {
    pages = readThrift(offsetIndexType, bytes).value.page_locations;
  } catch (error) {
    if (!(error instanceof ThriftError)) throw error;
  }
  let [end, row] = [0, -1];
  for (const page of pages ?? []) {
    if (!(page.offset >= end && page.compressed_page_size > 0 && page.first_row_index > row)) pages = undefined;
    [end, row] = [page.offset + page.compressed_page_size, page.first_row_index];
  }
  if (pages?.[0]?.first_row_index !== 0) throw new ParquetError('an offset index is damaged');
  return pages;
}

/** The largest part of a file that is read to get its offset indexes. */
const indexBytesMax = 64 << 20;

/** The pages of all chunks of a file, by row group and column. Undefined for chunks without an offset index. */
export async function readOffsetIndexes(
  reader: ByteReader,
  rowGroups: readonly RowGroup[],
): Promise<(readonly PageLocation[] | undefined)[][]> {
  const ranges = rowGroups.map(({ columns }) => columns.map(offsetIndexRange));
  const known = ranges.flat().filter((range) => range !== undefined);
  const start = known.reduce((least, range) => Math.min(least, range.start), reader.size);
  const end = known.reduce((greatest, range) => Math.max(greatest, range.end), start);
  if (end > reader.size) throw new ParquetError('an offset index reaches beyond the file');
  // Some writers put the indexes elsewhere. The file is then read as if it had none.
  if (end === start || end - start > indexBytesMax) return ranges.map((columns) => columns.map(() => undefined));
  const bytes = await reader.read(start, end);
  return ranges.map((columns) =>
    columns.map((range) => range && parseOffsetIndex(bytes.subarray(range.start - start, range.end - start))),
  );
}
