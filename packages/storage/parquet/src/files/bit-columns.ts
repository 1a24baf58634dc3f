// Adds boolean columns to an existing file whose values can be changed later, because they are neither compressed nor
// in the statistics.
import { copyBits } from '../format/bits.ts';
import { isOwnWriter } from '../format/doubtful-bounds.ts';
import { writeFooter } from '../format/footer.ts';
import {
  Codec,
  type ColumnChunk,
  Encoding,
  type FileMetaData,
  type PageHeader,
  PageType,
  PhysicalType,
  pageHeaderType,
  Repetition,
  type RowGroup,
  type SchemaElement,
} from '../format/format.ts';
import { writeThrift } from '../format/thrift.ts';

/** Bytes for a position of a file. */
export interface PlacedBytes {
  readonly offset: number;
  readonly bytes: Uint8Array;
}

const bytesOf = (rows: number): number => Math.ceil(rows / 8);

/** Whether a column can be one of {@link addBitColumns}. Columns of tables have field ids or allow nulls. */
export const isBitColumn = ({ type, repetition_type: repetition, field_id: id }: SchemaElement): boolean =>
  type === PhysicalType.BOOLEAN && repetition === Repetition.REQUIRED && id === undefined;

/**
 * The bytes that add required boolean columns to a file when they are appended to it: their values, which are all
 * false, and a new footer. Undefined if another program wrote the file, because its footer may have more than is known
 * here.
 * @param size the file's size
 */
export function addBitColumns(footer: FileMetaData, size: number, names: readonly string[]): Uint8Array[] | undefined {
  if (!isOwnWriter(footer.created_by)) return undefined;
  const parts: Uint8Array[] = [];
  let offset = size;
  const addChunk = (name: string, rows: number): ColumnChunk => {
    const header = pageHeader(rows);
    const bytes = header.length + bytesOf(rows);
    parts.push(header, new Uint8Array(bytesOf(rows)));
    offset += bytes;
    return {
      file_offset: 0,
      meta_data: {
        type: PhysicalType.BOOLEAN,
        encodings: [Encoding.PLAIN],
        path_in_schema: [name],
        codec: Codec.UNCOMPRESSED,
        num_values: rows,
        total_uncompressed_size: bytes,
        total_compressed_size: bytes,
        data_page_offset: offset - bytes,
      },
    };
  };
  const rowGroups = footer.row_groups.map((group): RowGroup => {
    const added = names.map((name) => addChunk(name, group.num_rows));
    return { ...group, columns: [...group.columns, ...added] };
  });
  const [root, ...elements] = footer.schema;
  const added = names.map((name) => ({
    type: PhysicalType.BOOLEAN,
    repetition_type: Repetition.REQUIRED,
    name,
  }));
  const { column_orders: orders } = footer;
  parts.push(
    writeFooter({
      ...footer,
      schema: [{ ...root!, num_children: (root!.num_children ?? 0) + names.length }, ...elements, ...added],
      row_groups: rowGroups,
      ...(orders && { column_orders: [...orders, ...names.map(() => ({ TYPE_ORDER: {} }))] }),
    }),
  );
  return parts;
}

function pageHeader(rows: number): Uint8Array {
  const header: PageHeader = {
    type: PageType.DATA_PAGE,
    uncompressed_page_size: bytesOf(rows),
    compressed_page_size: bytesOf(rows),
    data_page_header: {
      num_values: rows,
      encoding: Encoding.PLAIN,
      definition_level_encoding: Encoding.RLE,
      repetition_level_encoding: Encoding.RLE,
    },
  };
  return writeThrift(pageHeaderType, header);
}

/**
 * The bytes that give a column of {@link addBitColumns} other values. Undefined if the file doesn't have the column.
 * @param bits one bit for each row of the file, the lowest bit of a byte first
 */
export function bitColumnValues(footer: FileMetaData, name: string, bits: Uint8Array): PlacedBytes[] | undefined {
  const values: PlacedBytes[] = [];
  let row = 0;
  for (const { columns, num_rows: rows } of footer.row_groups) {
    const chunk = columns.findLast(({ meta_data: { path_in_schema: path } }) => path.length === 1 && path[0] === name);
    if (chunk === undefined) return undefined;
    const { data_page_offset: start, total_compressed_size: size } = chunk.meta_data;
    const bytes = new Uint8Array(bytesOf(rows));
    copyBits(bytes, 0, bits, row, rows);
    values.push({ offset: start + size - bytes.length, bytes });
    row += rows;
  }
  return values;
}
