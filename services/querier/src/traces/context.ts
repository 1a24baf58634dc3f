import type { QuerierConfig } from '../config.ts';
import type { ScanContext } from '../row-groups/scan-tables.ts';
import type { SpanGroups } from './span-groups.ts';

/** The parts of the querier that answer queries of traces. */
export interface QueryContext extends ScanContext {
  readonly config: QuerierConfig;
  readonly spans: SpanGroups;
}
