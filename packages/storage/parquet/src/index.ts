export { columnsOfArrow } from './encode/arrow-columns.ts';
export type { EncodedFile, EncodeOptions, SideFiles } from './encode/encode.ts';
export { createEncoder, type Encoder, type EncoderOptions, type SideFileBuilder } from './encode/encoder.ts';
export {
  columnsOfIceberg,
  fileNameOf,
  type IcebergFieldJson,
  type IcebergTypeJson,
  withFileNames,
} from './encode/iceberg-columns.ts';
export type { RowOrder } from './encode/sort.ts';
export { addBitColumns, bitColumnValues, isBitColumn, type PlacedBytes } from './files/bit-columns.ts';
export { type ConcatenatedFile, type ConcatPart, concatFiles, readConcatPart } from './files/concat.ts';
export { openDiskFile, readFileFooter } from './files/disk-file.ts';
export { type DataFileMetrics, dataFileMetrics } from './files/file-metrics.ts';
export { selectColumns } from './files/select-columns.ts';
export { type ColumnNode, type LeafColumn, type LeafType, leafColumns } from './format/column-tree.ts';
export { isUpperBoundDoubtful } from './format/doubtful-bounds.ts';
export { type FileField, fileFields } from './format/file-fields.ts';
export { type ByteReader, bytesReader, ParquetError, readFooter, writeFooter } from './format/footer.ts';
export type {
  ColumnChunk,
  ColumnMetaData,
  FileMetaData,
  RowGroup,
  SchemaElement,
  Statistics,
} from './format/format.ts';
export { hasOtherEncodings, whyNotSortable } from './sort-files/runs.ts';
