/** The definition of TraceQL: a slow, small and exact interpreter. Tests compare engines with it. */
export { evaluateMetrics } from './metrics.ts';
export { resourceSpansOf } from './otlp-json.ts';
export type { Attributes, PlainSpan, PlainTrace } from './plain-trace.ts';
export { quantileErrorMax } from './quantile.ts';
export { pickOne, type Random, randomTrace, seededRandom } from './random.ts';
export { RandomQueries } from './random-query.ts';
export { sampleTrace } from './sample-trace.ts';
export { evaluateSearch, type FoundTrace } from './search.ts';
export { showSeries } from './show-series.ts';
