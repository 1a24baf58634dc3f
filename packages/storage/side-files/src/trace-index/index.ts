export {
  mergeTraceFilters,
  openTraceFilter,
  type TraceFilter,
  type TraceMatch,
  traceFilterKind,
  traceFingerprint,
} from './trace-filter.ts';
