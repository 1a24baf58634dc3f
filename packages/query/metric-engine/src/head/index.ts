export { batchOf } from './definitions.ts';
export type { Generation, HeadTable } from './generation.ts';
export { decodeHeadParts, encodeHeadParts, type HeadPart } from './head-parts.ts';
export { readHead } from './head-reading.ts';
export { hourOf } from './hours.ts';
export { OpenGeneration } from './open-generation.ts';
export { PackedGeneration } from './packed-generation.ts';
export { SeriesTable } from './series-table.ts';
export { type SortedRows, sortedRows } from './sorted-rows.ts';
