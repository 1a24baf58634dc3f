export {
  type AppendResult,
  createSignalAppender,
  type RequestEncoding,
  type SealedBatch,
  type SignalAppender,
} from './appender.ts';
export { ConformError, conformBatch } from './conform/conform-batch.ts';
export { planColumns } from './conform/plan-columns.ts';
export type { SeriesSource } from './decode/point-table.ts';
export { encodeLogs, encodeTraces } from './encode/items.ts';
export { encodeMetrics } from './encode/metrics.ts';
export { FairShares } from './numbering/fair-shares.ts';
export { NamespaceShares } from './numbering/namespace-shares.ts';
export { liveSeconds, SeriesRegistry, type SeriesSession } from './numbering/series-registry.ts';
export { type RemoteWriteEncoding, remoteWritePayload } from './remote-write/payload.ts';
export { type DividedSeries, divideSeries, seriesParts } from './series/divide-series.ts';
export { hasDeltas } from './series/has-deltas.ts';
export {
  labelsOfExcess,
  type RequestNamespace,
  type RequestSeries,
  readScopes,
  readSeries,
  readStreams,
  withoutExcess,
} from './series/request-series.ts';
export type { LabelPairs } from './series/series-walk.ts';
