// Places the column chunks of a new file one after another, and encodes what follows them: offset indexes and the footer.
import { type ColumnNode, leafColumns, schemaElements } from './column-tree.ts';
import { createdBy } from './doubtful-bounds.ts';
import { fileHeader, writeFooter } from './footer.ts';
import {
  type ColumnChunk,
  type ColumnMetaData,
  type FileMetaData,
  offsetIndexType,
  type PageLocation,
} from './format.ts';
import { writeThrift } from './thrift.ts';

/** A column chunk that has no position in the new file yet. */
export interface LooseChunk {
  readonly metaData: ColumnMetaData;
  /** The positions of the data pages if there are several. */
  readonly pages?: readonly PageLocation[] | undefined;
  /** The position of its first byte, in terms of the offsets in `metaData` and `pages`. Default 0. */
  readonly start?: number;
}

/** The file consists of `fileHeader`, the bytes of all chunks in order, and `tail`. */
export function placeChunks(
  nodes: readonly ColumnNode[],
  rowGroups: readonly { readonly rows: number; readonly chunks: readonly LooseChunk[] }[],
): { readonly footer: FileMetaData; readonly tail: readonly Uint8Array[]; readonly size: number } {
  const tail: Uint8Array[] = [];
  let offset = fileHeader.length;
  let size =
    offset +
    sumOf(
      rowGroups.flatMap(({ chunks }) => chunks),
      'total_compressed_size',
    );
  const append = (bytes: Uint8Array) => {
    tail.push(bytes);
    size += bytes.length;
  };

  function place({ metaData, pages, start = 0 }: LooseChunk): ColumnChunk {
    const distance = offset - start;
    offset += metaData.total_compressed_size;
    const { data_page_offset: data, dictionary_page_offset: dictionary } = metaData;
    const moved = {
      ...metaData,
      data_page_offset: data + distance,
      ...(dictionary !== undefined && { dictionary_page_offset: dictionary + distance }),
    };
    if (!pages) return { file_offset: 0, meta_data: moved };
    const locations = pages.map((page) => ({ ...page, offset: page.offset + distance }));
    const index = writeThrift(offsetIndexType, { page_locations: locations });
    append(index);
    return {
      file_offset: 0,
      meta_data: moved,
      offset_index_offset: size - index.length,
      offset_index_length: index.length,
    };
  }

  const placed = rowGroups.map(({ rows, chunks }, ordinal) => {
    const start = offset;
    return {
      columns: chunks.map(place),
      total_byte_size: sumOf(chunks, 'total_uncompressed_size'),
      num_rows: rows,
      file_offset: start,
      total_compressed_size: offset - start,
      ...(ordinal <= 32_767 && { ordinal }),
    };
  });
  const footer = {
    version: 2,
    schema: schemaElements(nodes),
    num_rows: rowGroups.reduce((sum, { rows }) => sum + rows, 0),
    row_groups: placed,
    created_by: createdBy,
    column_orders: leafColumns(nodes).map(() => ({ TYPE_ORDER: {} })),
  };
  append(writeFooter(footer));
  return { footer, tail, size };
}

const sumOf = (chunks: readonly LooseChunk[], size: 'total_compressed_size' | 'total_uncompressed_size'): number =>
  chunks.reduce((sum, { metaData }) => sum + metaData[size], 0);
