export { mergeSideFiles, type SideFilesPart } from './merge.ts';
export {
  openTraceFilter,
  type TraceFilter,
  type TraceMatch,
  traceFilterKind,
  traceFingerprint,
} from './trace-filter.ts';
