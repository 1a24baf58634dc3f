export { listExemplars, pointDelayMsMax } from './exemplars.ts';
export { type Listing, listLabelNames, listLabelValues, listMetadata, listSeries } from './lists.ts';
export { contextMs } from './merge/times.ts';
export { metricTables } from './rows/metric.ts';
export { labelNameOf } from './rows/otlp-names.ts';
export { type MetricStore, type PointGroup, pointGroupOf, type Times } from './select/point-groups.ts';
export { openSeriesIndex } from './series-index/index-file.ts';
export { seriesSourceOf } from './series-source.ts';
