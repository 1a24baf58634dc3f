export { type Cells, expandCells, numberCells, type RowCells, sumByCell } from './cells.ts';
export type { Numbers, Part, PartInput, StoredValue } from './part.ts';
export {
  type Block,
  type BlockInput,
  mergeSummaries,
  openSummary,
  type Summary,
  writeSummary,
} from './summary-file.ts';
