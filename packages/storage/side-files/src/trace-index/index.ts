export {
  encodeRoot,
  type FileIds,
  fileIdsOf,
  type IndexRoot,
  indexIdOf,
  indexObjectOf,
  parseRoot,
  rootNameOf,
  type Segment,
  traceIndexProperty,
} from './index-root.ts';
export { openRangedFilter, type RangedTraceFilter } from './ranged-filter.ts';
export {
  entriesOfSegment,
  entrySource,
  findHashInSegment,
  findInSegment,
  type IndexedFile,
  readIndexedFiles,
  type SegmentInput,
  segmentFilesMax,
  sizeOfSegment,
  writeSegment,
} from './segment.ts';
export {
  mergeTraceFilters,
  openTraceFilter,
  type TraceFilter,
  type TraceMatch,
  traceFilterKind,
  traceFingerprint,
} from './trace-filter.ts';
export { hashesOfFile, withoutRepeats } from './trace-hashes.ts';
