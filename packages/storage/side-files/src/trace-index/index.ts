export { mergeSideFiles, type SideFilesPart } from './merge.ts';
export { openTraceFilter, type TraceFilter, type TraceMatch, traceFingerprint } from './trace-filter.ts';
