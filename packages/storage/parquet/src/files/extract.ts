// An extract is a Parquet file with some columns and row groups of another one. Their chunks are copied unchanged.
import { nullChunk } from '../encode/column-chunk.ts';
import { type ColumnNode, leafColumns, leafTypes } from '../format/column-tree.ts';
import { type FileField, fileFields } from '../format/file-fields.ts';
import {
  type ByteReader,
  fileHeader,
  orBrokenFooter,
  ParquetError,
  readFooterBytes,
  writeFooter,
} from '../format/footer.ts';
import {
  type ColumnChunk,
  type FileMetaData,
  footerSchemaType,
  footerTypeOf,
  type SchemaElement,
} from '../format/format.ts';
import { checksumOf, placeChunks } from '../format/place-chunks.ts';
import { readThrift } from '../format/thrift.ts';
import { chunkStart } from './concat.ts';

/** The metadata of some columns of a file, with their positions in that file. */
export interface SelectedFooter {
  readonly footer: FileMetaData;
  /** The encoded size of the whole footer. */
  readonly footerBytes: number;
}

/** The extract consists of `head`, these ranges of the original, and `tail`. */
export interface ExtractLayout {
  readonly head: Uint8Array;
  readonly ranges: readonly { readonly start: number; readonly end: number }[];
  readonly tail: Uint8Array;
}

type Select = (columns: readonly FileField[]) => ReadonlySet<string>;

/** The elements of the selected columns, and for each leaf of the file whether it is in one of them. */
function selectSchema(all: readonly SchemaElement[], select: Select): { schema: SchemaElement[]; leaves: boolean[] } {
  const columns = fileFields(all);
  const names = select(columns);
  const isKept = new Map(columns.map(({ element, name }) => [element, names.has(name)]));
  const schema: SchemaElement[] = [{ ...all[0]!, num_children: columns.filter(({ name }) => names.has(name)).length }];
  const leaves: boolean[] = [];
  let keeps = false;
  for (const element of all.slice(1)) {
    keeps = isKept.get(element) ?? keeps;
    if (keeps) schema.push(element);
    if (!element.num_children) leaves.push(keeps);
  }
  return { schema, leaves };
}

/**
 * Reads the metadata of the top-level columns whose names `select` returns. That of the others isn't decoded.
 * @throws ParquetError
 */
export async function readSelectedFooter(file: ByteReader, select: Select): Promise<SelectedFooter> {
  // A fixed guess would be many times the size of a small file's footer and columns.
  const guessBytes = Math.min(256 << 10, Math.max(4096, Math.ceil(file.size / 512)));
  const { bytes, start } = await readFooterBytes(file, guessBytes);
  const all = orBrokenFooter(() => readThrift(footerSchemaType, bytes).value.schema);
  const { schema, leaves } = selectSchema(all ?? [], select);
  const read = orBrokenFooter(() => readThrift(footerTypeOf(leaves), bytes).value);
  const count = leaves.filter(Boolean).length;
  const isInFile = ({ meta_data: chunk }: ColumnChunk): boolean =>
    chunk?.total_compressed_size >= 0 &&
    chunkStart(chunk) >= 0 &&
    chunkStart(chunk) + chunk.total_compressed_size <= start;
  if (!read.row_groups?.every(({ columns }) => columns?.length === count && columns.every(isInFile)))
    throw new ParquetError('broken footer: a column chunk is missing, or lies beyond the file');
  const orders = read.column_orders && { column_orders: read.column_orders.filter((_, i) => leaves[i]) };
  return { footer: { ...read, ...orders, schema }, footerBytes: bytes.length };
}

/** A file needs a column, so one that only has a number of rows gets a column of nulls. */
function layOutRows({ row_groups: groups }: FileMetaData): ExtractLayout {
  const columns: ColumnNode[] = [{ name: 'nulls', kind: 'leaf', children: [], leaf: leafTypes.boolean }];
  const made = groups.map(({ num_rows: rows }) => ({ rows, chunks: [nullChunk(leafColumns(columns)[0]!, rows)] }));
  const parts = made.flatMap(({ chunks }) => chunks[0]!.parts);
  const tail = placeChunks(columns, made).tail(checksumOf([fileHeader, ...parts]));
  return { head: fileHeader, ranges: [], tail: Buffer.concat([...parts, ...tail]) };
}

/** Lays out a file with the chunks that a footer lists. It has no page indexes and no Bloom filters. */
export function layOutExtract(footer: FileMetaData): ExtractLayout {
  if (footer.schema.length === 1) return layOutRows(footer);
  const ranges: { start: number; end: number }[] = [];
  let offset = fileHeader.length;
  function place({ meta_data: chunk }: ColumnChunk): ColumnChunk {
    const { bloom_filter_offset, bloom_filter_length, index_page_offset, dictionary_page_offset, ...kept } = chunk;
    const start = chunkStart(chunk);
    const distance = offset - start;
    ranges.push({ start, end: start + chunk.total_compressed_size });
    offset += chunk.total_compressed_size;
    const dictionary = dictionary_page_offset === start && { dictionary_page_offset: start + distance };
    return {
      file_offset: 0,
      meta_data: { ...kept, ...dictionary, data_page_offset: chunk.data_page_offset + distance },
    };
  }
  const groups = footer.row_groups.map(({ num_rows, columns }) => ({
    num_rows,
    columns: columns.map(place),
    total_byte_size: columns.reduce((sum, { meta_data }) => sum + meta_data.total_uncompressed_size, 0),
  }));
  const rows = groups.reduce((sum, { num_rows }) => sum + num_rows, 0);
  return { head: fileHeader, ranges, tail: writeFooter({ ...footer, num_rows: rows, row_groups: groups }) };
}
