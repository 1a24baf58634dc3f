import type { QuerierConfig } from '../config.ts';
import type { ScanContext } from '../row-groups/scan-tables.ts';

/** The parts of the querier that serve queries of metrics. */
export interface MetricContext extends ScanContext {
  readonly config: QuerierConfig;
}
