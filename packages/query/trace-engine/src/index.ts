export { valueCountsKind } from './compare/values-format.ts';
export {
  evaluateMetrics,
  type MetricsOptions,
  type MetricsResult,
} from './evaluate-metrics.ts';
export { type ReadTraceOptions, readTrace, type TraceRows } from './read-trace.ts';
export { columnsOfMetrics, columnsOfSearch, spanNodes } from './run/paths.ts';
export type { SpansOfTenant } from './run/pipeline-run.ts';
export { PlacesOfTenants } from './run/places-of-tenants.ts';
export { type SpanGroup, spanGroup } from './run/span-group.ts';
export { TraceLimit } from './run/trace-limit.ts';
export { TooManyTracesError, type TracePlaces } from './run/trace-places.ts';
export { type AnyValueJson, anyValueOf, scalarValueOf } from './search/any-value.ts';
export type { FoundSpan, FoundSpanset, FoundTrace, KeyValueJson } from './search/describe-traces.ts';
export { type SearchOptions, type SearchResult, searchTraces } from './search/search-traces.ts';
export { type Summaries, summarizedRowsMin } from './summary/format.ts';
export { openSummary, summaryKind } from './summary/read-summary.ts';
export { type AttributePlace, attributeNames, type FieldValue, fieldValues } from './tags.ts';
