// For code on the encoder's thread. It doesn't load Apache Arrow, because that would take longer than encoding a file.

export { encodePacked, type FileRows, type GroupedRows } from './encode/encode.ts';
export { dropUnusedInts } from './encode/int-pool.ts';
export type { PackedColumn, PackedRows } from './encode/pack.ts';
export { serveEncoder } from './encode/serve-encoder.ts';
export { columnNamed } from './encode/sort.ts';
export { blockingReader } from './files/disk-file.ts';
export { getBit } from './format/bits.ts';
export { type ColumnNode, leafTypes } from './format/column-tree.ts';
export { ParquetError } from './format/footer.ts';
export { isLess, longAt } from './format/longs.ts';
export { type RegroupOptions, regroupFiles } from './sort-files/regroup-files.ts';
export { type SortFilesOptions, sortFiles } from './sort-files/sort-files.ts';
