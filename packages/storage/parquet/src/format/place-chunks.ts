// Places the column chunks of a new file one after another, and encodes what follows them: offset indexes and the footer.

import { crc32 } from 'node:zlib';
import { type ColumnNode, leafColumns, schemaElements } from './column-tree.ts';
import { createdBy } from './doubtful-bounds.ts';
import { encodeFileChecksums, fileChecksumBytes } from './file-checksums.ts';
import { fileHeader, tailBytes, writeFooter } from './footer.ts';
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

/** A new file consists of `fileHeader`, the bytes of all chunks in order, and its tail. */
export interface PlacedChunks {
  readonly footer: FileMetaData;
  readonly size: number;
  /** @param checksum the CRC-32 of all bytes before the tail */
  tail(checksum: number): Uint8Array[];
}

/** Continues a CRC-32. Empty parts are skipped, because zlib starts again for one that has no memory. */
export const checksumOf = (parts: readonly Uint8Array[], before = 0): number =>
  parts.reduce((checksum, part) => (part.length > 0 ? crc32(part, checksum) : checksum), before);

/** Lays out a file with these row groups. */
export function placeChunks(
  nodes: readonly ColumnNode[],
  rowGroups: readonly { readonly rows: number; readonly chunks: readonly LooseChunk[] }[],
): PlacedChunks {
  const indexes: Uint8Array[] = [];
  let offset = fileHeader.length;
  let size =
    offset +
    sumOf(
      rowGroups.flatMap(({ chunks }) => chunks),
      'total_compressed_size',
    );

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
    indexes.push(index);
    size += index.length;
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
  const end = writeFooter(footer);
  function tail(checksum: number): Uint8Array[] {
    const checksums = { content: checksumOf(indexes, checksum), footer: crc32(end.subarray(0, -tailBytes)) };
    return [...indexes, encodeFileChecksums(checksums), end];
  }
  return { footer, tail, size: size + fileChecksumBytes + end.length };
}

const sumOf = (chunks: readonly LooseChunk[], size: 'total_compressed_size' | 'total_uncompressed_size'): number =>
  chunks.reduce((sum, { metaData }) => sum + metaData[size], 0);
