// The functions on which @signaldb/columns is built: reading pages of column chunks, and converting Arrow columns to
// such pages.

export type { PageMemory } from './decode/decompress.ts';
export { decodeDelta } from './decode/delta.ts';
export { decodeHybrid, unpack } from './decode/hybrid.ts';
export { type ListLevel, type SchemaLeaf, schemaLeaves } from './decode/leaves.ts';
export { PageBytes } from './decode/page-bytes.ts';
export { levelsMax, type PageAhead, PageReader, type StoredPages } from './decode/page-reader.ts';
export { type DataPage, encodingOf, isCoded, isFlat } from './decode/pages.ts';
export { ScratchInts } from './decode/scratch.ts';
export { hasCodedStretches, Stretches } from './decode/stretches.ts';
export { decompressZstdFrame } from './decode/zstd.ts';
export { columnsOfArrow } from './encode/arrow-columns.ts';
export { packBatches } from './encode/pack.ts';
export { createShredder, type LeafValues } from './encode/shred.ts';
export { putPlain, Scratch } from './encode/values.ts';
export { chunkStart } from './files/concat.ts';
export { getBit } from './format/bits.ts';
export { type ColumnChunks, type ScannedRowGroup, scannedFooterType } from './format/column-chunks.ts';
export { type LeafType as StoredLeafType, leafColumns, schemaElements } from './format/column-tree.ts';
export { fileFields } from './format/file-fields.ts';
export { type ByteReader, errorInFile, ParquetError, readFooter } from './format/footer.ts';
export { type FooterPlaces, readFooterPlaces, readRowGroupAt, readSchemaAt } from './format/footer-places.ts';
export {
  type ColumnMetaData,
  ConvertedType,
  Encoding,
  type PageLocation,
  PhysicalType,
  type SchemaElement,
} from './format/format.ts';
export { isLess } from './format/longs.ts';
export { parseOffsetIndex } from './format/offset-index.ts';
export { ThriftError } from './format/thrift.ts';
