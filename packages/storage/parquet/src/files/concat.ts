// Joins the row groups of several files into one. Their bytes are copied unchanged, and only the footer is new.
import { nullChunk } from '../encode/column-chunk.ts';
import { type ColumnNode, type LeafColumn, leafColumns, schemaElements } from '../format/column-tree.ts';
import { createdBy, isUpperBoundDoubtful, mayHideNaN, withoutUpperBound } from '../format/doubtful-bounds.ts';
import { type ByteReader, fileHeader, ParquetError, readFooter, writeFooter } from '../format/footer.ts';
import {
  type ColumnChunk,
  type FileMetaData,
  type PageLocation,
  PhysicalType,
  Repetition,
  type SchemaElement,
} from '../format/format.ts';
import { type IndexedRowGroup, movedPages, readOffsetIndexes, writeOffsetIndexes } from '../format/offset-index.ts';

export interface ConcatPart {
  readonly reader: ByteReader;
  readonly footer: FileMetaData;
  /** By row group and column. Without them, the new file has no offset indexes for the chunks of this part. */
  readonly pages?: readonly (readonly (readonly PageLocation[] | undefined)[])[];
}

/** Reads the metadata that `concatFiles` needs. Throws ParquetError. */
export async function readConcatPart(reader: ByteReader): Promise<ConcatPart> {
  const footer = await readFooter(reader);
  return { reader, footer, pages: await readOffsetIndexes(reader, footer.row_groups) };
}

/** A joined file whose bytes haven't been read yet. */
export interface ConcatenatedFile {
  readonly footer: FileMetaData;
  readonly size: number;
  /** For each part, the number of its first row group in the new file. */
  readonly firstRowGroups: readonly number[];
  /** The file's bytes in order. Only one row group is in memory at a time. */
  bytes(): AsyncIterable<Uint8Array>;
}

/** A range of a part, or new bytes. */
type Piece =
  | { readonly part: number; readonly start: number; readonly end: number }
  | { readonly made: readonly Uint8Array[] };

interface PartLeaf {
  readonly index: number;
  readonly shape: string;
  readonly element: SchemaElement;
}

/**
 * Plans a file with the row groups of all parts, in order. Its columns are `columns`, with their Iceberg field ids.
 * Columns are matched by name, and are null if a part lacks them. Throws ParquetError if the data would have to be
 * encoded again: a part has an additional column, a column with another type or nesting than in the other parts, or
 * lacks a nested field. If the table has widened a type (int to long, float to double), the stored type is kept,
 * provided that all parts have the same.
 * @param rename gives the columns the names that they get in the new file
 */
export function concatFiles(
  parts: readonly ConcatPart[],
  columns: readonly ColumnNode[],
  rename = (same: readonly ColumnNode[]) => same,
): ConcatenatedFile {
  const known = parts.map(({ footer }) => leavesOf(footer));
  const stored = asStored(columns, known);
  const leaves = leafColumns(stored);
  checkNothingLost(known, leaves, columns);
  const renamed = rename(stored);
  const newLeaves = leafColumns(renamed);
  let offset = fileHeader.length;
  const pieces: Piece[] = [{ made: [fileHeader] }];
  const rowGroups: IndexedRowGroup[] = [];
  const firstRowGroups: number[] = [];
  parts.forEach(({ footer, pages }, part) => {
    firstRowGroups.push(rowGroups.length);
    const places = leaves.map((leaf) => known[part]!.get(keyOf(leaf.path)));
    footer.row_groups.forEach((group, ordinal) => {
      const start = offset;
      const chunks = newLeaves.map((leaf, i) => {
        const place = places[i];
        if (!place) return addMade(leaf, group.num_rows);
        const chunk = group.columns[place.index]!;
        const own = pages?.[ordinal]?.[place.index];
        const moved = offset - chunkStart(chunk.meta_data);
        return { ...addCopied(part, place.element, chunk, leaf), ...(own && { pages: movedPages(own, moved) }) };
      });
      rowGroups.push({
        columns: chunks,
        total_byte_size: chunks.reduce((sum, c) => sum + c.meta_data.total_uncompressed_size, 0),
        num_rows: group.num_rows,
        file_offset: start,
        total_compressed_size: offset - start,
        ...(rowGroups.length <= 32_767 && { ordinal: rowGroups.length }),
      });
    });
  });

  function addMade(leaf: LeafColumn, rows: number): ColumnChunk {
    const { parts: made, metaData } = nullChunk(leaf, rows);
    pieces.push({ made });
    const at = offset;
    offset += metaData.total_compressed_size;
    return { file_offset: 0, meta_data: { ...metaData, data_page_offset: at + metaData.data_page_offset } };
  }

  function addCopied(
    part: number,
    element: SchemaElement,
    { meta_data: m }: ColumnChunk,
    leaf: LeafColumn,
  ): ColumnChunk {
    const start = chunkStart(m);
    const moved = offset - start;
    pieces.push({ part, start, end: start + m.total_compressed_size });
    offset += m.total_compressed_size;
    // Bloom filters and similar structures are outside the chunk and aren't copied, so offsets to them are removed.
    const { bloom_filter_offset: _a, bloom_filter_length: _b, index_page_offset: _c, statistics, ...kept } = m;
    const writer = parts[part]!.footer.created_by;
    const isDoubtful = mayHideNaN(writer, element) || isUpperBoundDoubtful(writer, element, statistics);
    return {
      file_offset: 0,
      meta_data: {
        ...kept,
        path_in_schema: leaf.path,
        ...(statistics && { statistics: isDoubtful ? withoutUpperBound(statistics) : statistics }),
        data_page_offset: m.data_page_offset + moved,
        ...(hasDictionary(m) && { dictionary_page_offset: m.dictionary_page_offset! + moved }),
      },
    };
  }

  const indexes = writeOffsetIndexes(rowGroups, offset);
  pieces.push({ made: indexes.parts });
  const footer: FileMetaData = {
    version: 2,
    schema: schemaElements(renamed),
    num_rows: rowGroups.reduce((sum, group) => sum + group.num_rows, 0),
    row_groups: indexes.rowGroups,
    created_by: createdBy,
    column_orders: leaves.map(() => ({ TYPE_ORDER: {} })),
  };
  const tail = writeFooter(footer);
  pieces.push({ made: [tail] });
  const size = indexes.parts.reduce((sum, { length }) => sum + length, offset + tail.length);
  return { footer, size, firstRowGroups, bytes: () => read(parts, merged(pieces)) };
}

const hasDictionary = (m: ColumnChunk['meta_data']): boolean =>
  m.dictionary_page_offset !== undefined && m.dictionary_page_offset > 0;

/** The position of a chunk's first page. */
export const chunkStart = (m: ColumnChunk['meta_data']): number =>
  hasDictionary(m) ? Math.min(m.dictionary_page_offset!, m.data_page_offset) : m.data_page_offset;

const keyOf = (path: readonly string[]): string => path.join('\u0000');

/**
 * The leaves of a file by path, with the positions of their chunks and the properties that must be equal to join
 * chunks.
 */
function leavesOf(footer: FileMetaData): Map<string, PartLeaf> {
  const leaves = new Map<string, PartLeaf>();
  let next = 1;
  const visit = (path: readonly string[], shape: string) => {
    const element = footer.schema[next++];
    if (!element) throw new ParquetError('the schema of a part is incomplete');
    const own = [...path, element.name];
    const ownShape = `${shape}${element.repetition_type ?? Repetition.REQUIRED}`;
    if (element.num_children) for (let i = 0; i < element.num_children; i++) visit(own, ownShape);
    else leaves.set(keyOf(own), { index: leaves.size, shape: ownShape, element });
  };
  for (let i = 0; i < (footer.schema[0]!.num_children ?? 0); i++) visit([], '');
  return leaves;
}

/** The columns with the types that the parts actually have. */
function asStored(columns: readonly ColumnNode[], parts: readonly ReadonlyMap<string, PartLeaf>[]): ColumnNode[] {
  const shapes = new Map(leafShapes(columns));
  const retype = (node: ColumnNode, path: readonly string[], repeated: readonly string[]): ColumnNode => {
    if (node.kind !== 'leaf') {
      const names = { struct: [], list: ['list'], map: ['key_value'], leaf: [] }[node.kind];
      return {
        ...node,
        children: node.children.map((child) => retype(child, [...path, ...names, child.name], repeated)),
      };
    }
    const key = keyOf(path);
    const found = parts.flatMap((part) => part.get(key) ?? []);
    for (const { element, shape } of found) {
      if (shape !== shapes.get(key))
        throw new ParquetError(`column ${path.join('.')} is nested or required in another way in one of the files`);
      if (element.type !== found[0]!.element.type || element.type_length !== found[0]!.element.type_length)
        throw new ParquetError(`column ${path.join('.')} has two types`);
    }
    const stored = found[0]?.element;
    if (!stored || (stored.type === node.leaf!.physical && stored.type_length === node.leaf!.typeLength)) return node;
    const widened =
      (stored.type === PhysicalType.INT32 && node.leaf!.physical === PhysicalType.INT64) ||
      (stored.type === PhysicalType.FLOAT && node.leaf!.physical === PhysicalType.DOUBLE);
    const isDecimal = node.leaf!.logical?.DECIMAL !== undefined && stored.scale === node.leaf!.scale;
    if (!isDecimal && (!widened || node.leaf!.logical))
      throw new ParquetError(`column ${path.join('.')} is stored with another type than the table has`);
    const { type: physical, type_length, converted_type, logicalType, scale, precision } = stored;
    return {
      ...node,
      leaf: {
        physical: physical!,
        ...(type_length !== undefined && { typeLength: type_length }),
        ...(converted_type !== undefined && { converted: converted_type }),
        ...(logicalType !== undefined && { logical: logicalType }),
        ...(scale !== undefined && { scale }),
        ...(precision !== undefined && { precision }),
      },
    };
  };
  return columns.map((node) => retype(node, [node.name], []));
}

/** The nesting of the leaves in a file with these columns. */
function leafShapes(columns: readonly ColumnNode[]): [string, string][] {
  const schema = schemaElements(columns);
  return [...leavesOf({ version: 2, num_rows: 0, row_groups: [], schema })].map(([key, { shape }]) => [key, shape]);
}

function checkNothingLost(
  parts: readonly ReadonlyMap<string, PartLeaf>[],
  leaves: readonly LeafColumn[],
  columns: readonly ColumnNode[],
): void {
  const wanted = new Map(leaves.map((leaf) => [keyOf(leaf.path), leaf]));
  const nested = columns
    .filter((node) => node.kind !== 'leaf')
    .map((node) => leaves.filter((leaf) => leaf.path[0] === node.name));
  for (const part of parts) {
    for (const key of part.keys())
      if (!wanted.has(key))
        throw new ParquetError(`column ${key.split('\u0000').join('.')} of a file is not in the table`);
    for (const own of nested) {
      const found = own.filter((leaf) => part.has(keyOf(leaf.path))).length;
      if (found > 0 && found < own.length)
        throw new ParquetError(`a file lacks a field within column ${own[0]!.path[0]}`);
    }
  }
}

/** Merges adjacent pieces. */
function merged(pieces: readonly Piece[]): Piece[] {
  const result: Piece[] = [];
  for (const piece of pieces) {
    const last = result.at(-1);
    if (last && 'part' in last && 'part' in piece && last.part === piece.part && last.end === piece.start)
      result[result.length - 1] = { ...last, end: piece.end };
    else result.push(piece);
  }
  return result;
}

async function* read(parts: readonly ConcatPart[], pieces: readonly Piece[]): AsyncIterable<Uint8Array> {
  for (const piece of pieces) {
    if ('made' in piece) yield* piece.made;
    else yield await parts[piece.part]!.reader.read(piece.start, piece.end);
  }
}
