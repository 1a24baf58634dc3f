export { mergeSideFiles, type SideFilesPart } from './merge-side-files.ts';
export { openTraceFilter, type TraceFilter, type TraceMatch, traceFingerprint } from './trace-filter.ts';
