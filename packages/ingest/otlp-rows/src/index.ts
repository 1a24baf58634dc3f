export {
  type AppendResult,
  createSignalAppender,
  type RequestEncoding,
  type SealedBatch,
  type SignalAppender,
} from './appender.ts';
export { Baseline, floodFactor } from './baseline.ts';
export { ConformError, conformBatch } from './conform/conform-batch.ts';
export { planColumns } from './conform/plan-columns.ts';
export type { SeriesSource } from './decode/point-table.ts';
export { type Cells, cellsOf } from './encode/cells.ts';
export { itemsOf, type ResourceItems, type SelectedRows } from './encode/groups.ts';
export { encodeLogs, encodeTraces, spansByOrigin } from './encode/items.ts';
export { encodeMetrics } from './encode/metrics.ts';
export { FairShares } from './numbering/fair-shares.ts';
export { liveSeconds, SeriesRegistry, type SeriesSession } from './numbering/series-registry.ts';
export { namespaceKey, SeriesShares } from './numbering/series-shares.ts';
export { histogramSeriesMax } from './numbering/whole-histograms.ts';
export { type RemoteWriteEncoding, remoteWritePayload } from './remote-write/payload.ts';
export { countInvalidItems } from './remote-write/remote-write-decoder.ts';
export { type DividedSeries, divideSeries, seriesParts } from './series/divide-series.ts';
export { dropRows, type RowFilter } from './series/drop-rows.ts';
export { hasDeltas } from './series/has-deltas.ts';
export {
  labelsOfExcess,
  type RequestNamespace,
  type RequestSeries,
  readScopes,
  readSeries,
  readStreams,
  type SampledSeries,
  withoutExcess,
} from './series/request-series.ts';
export { type LabelPairs, type SampledResource, sampleResources, streamHashes } from './series/series-walk.ts';
