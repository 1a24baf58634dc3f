export { encodePart, type Numbers, Part, type PartInput, type StoredValue } from './part.ts';
export {
  type Block,
  type BlockInput,
  mergeSummaries,
  openLocalSummary,
  openSummary,
  requiredPart,
  type Summary,
  writeLargeSummary,
  writeSummary,
} from './summary-file.ts';
