export { labelNameOf } from '@signaldb/tables/otlp-names';
export { countSeries } from './cardinality.ts';
export { pointDelayMsMax } from './exemplars.ts';
export { type Listing, listMetadata, listUnlabelledMetadata } from './lists.ts';
export { contextMs } from './merge/times.ts';
export { DamagedSegment } from './roll-up/segment.ts';
export { appliesToSegments } from './roll-up/select-rows.ts';
export { metricTables } from './rows/metric.ts';
export type { HeadRequest } from './select/head-request.ts';
export {
  type GroupChoice,
  type HeadAnswer,
  type MetricStore,
  type PointGroup,
  pointGroupOf,
  type StoredSegment,
  type Times,
} from './select/point-groups.ts';
export { readSeriesDirectory, type SeriesDirectory, type SeriesIndexFile } from './series-index/index-file.ts';
export {
  exemplarsOfTenants,
  labelNamesOfTenants,
  labelValuesOfTenants,
  seriesOfTenants,
  sourceOfTenants,
  type TenantStores,
} from './several-tenants.ts';
